/** The rule on changes that have begun and not ended. */
import { visibleIn } from '../../reading.js';
import { isCritical, openAmong, toReport } from '../../run/open-work.js';
import { finishHint, unfinishedText } from '../../run/open-work-text.js';
import { msg } from '../../text/index.js';
import { problem } from '../problems.js';
import { adoptingHosts } from './adopted.js';
import { isRecoveryOvertaken } from './hosts.js';
import { rule, wholeCluster } from './rule.js';

export const OPEN_WORK_RULE = rule({
  subject: msg`unfinished changes`,
  codes: ['work-unfinished', 'run-unfinished'],
  over: wholeCluster,
  // Several hosts have each record, and the rules on hosts report those that cannot be read.
  needs: () => ({}),
  check: (_, { place }, cluster) => {
    const copies = cluster.evidence.survey.hosts.flatMap(({ health }) => visibleIn(health)?.work ?? []);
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
