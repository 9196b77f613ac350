/** The rule on changes that have begun and not ended. */

import { credibleCopies } from '../../plan/open-work/claims.js';
import { isCritical, openAmong, toReport } from '../../plan/open-work/rules.js';
import { finishHint, unfinishedText } from '../../plan/open-work/text.js';
import { type Reading, visibleIn } from '../../reading.js';
import { msg } from '../../text/index.js';
import { problem } from '../problems.js';
import { adoptingHosts } from './adopted.js';
import { isRecoveryOvertaken } from './hosts.js';
import { type Cluster, hostsWithRole, nodesByHost, rule, wholeCluster } from './rule.js';

/** Returns a failed reading if no server's host of a managed cluster could be read. Each has the records, so one is enough. */
function unreadRecords(cluster: Cluster): Record<string, Reading<unknown>> {
  const servers = cluster.evidence.survey.hosts.filter(
    ({ host }) => nodesByHost(cluster).get(host)?.node?.role === 'server',
  );
  const isRead = servers.some(({ health, work }) => (work ?? health).state === 'complete');
  const work = servers.find((one) => one.work !== undefined)?.work;
  return work && !isRead && cluster.evidence.offers.agents ? { work } : {};
}

export const OPEN_WORK_RULE = rule({
  subject: msg`unfinished changes`,
  codes: ['work-unfinished', 'run-unfinished'],
  over: wholeCluster,
  essential: () => msg`the hosts’ records of unfinished changes cannot be read`,
  needs: (_, cluster) => unreadRecords(cluster),
  check: (_, { place }, cluster) => {
    const hosts = cluster.evidence.survey.hosts.map(({ host, health, work }) => ({
      host,
      node: nodesByHost(cluster).get(host)?.node?.name,
      work: (work ? visibleIn(work) : visibleIn(health)?.work) ?? [],
    }));
    const copies = credibleCopies(hosts, hostsWithRole(cluster.evidence, 'server'));
    const isAdoptionReported = adoptingHosts(cluster).length > 0;
    return toReport(openAmong(copies))
      .filter(({ operation }) => !(isAdoptionReported && operation.startsWith('adoption')))
      .map((work) =>
        problem(
          isCritical(work.operation) ? 'work-unfinished' : 'run-unfinished',
          place,
          unfinishedText(work),
          finishHint(
            work.operation === 'recovery' && isRecoveryOvertaken(cluster)
              ? { ...work, arguments: ['--abandon'] }
              : work,
          ),
        ),
      );
  },
});
