/** The rule on datacenters that have lost their data. */

import { MANAGEMENT_TOKEN } from '../../desired/index.js';
import type { HostFolder } from '../../plan/lost-data/choice.js';
import { lossHint, lossText, unrestoredHint, unrestoredText } from '../../plan/lost-data/text.js';
import { indexOf, lossOf, type ServerData, unrestoredSnapshots } from '../../plan/lost-data/verdict.js';
import { openAmong } from '../../plan/open-work/rules.js';
import { visibleIn } from '../../reading.js';
import { msg } from '../../text/index.js';
import { addressOf, sameAddress } from '../../values/index.js';
import type { DatacenterEvidence, Evidence, PlannedNode } from '../evidence.js';
import { leaderIn } from '../merge.js';
import { problem } from '../problems.js';
import type { HostSurvey } from '../survey.js';
import { eachDatacenter, hostsWithRole, rule } from './rule.js';

function dataOf(
  { survey }: Evidence,
  { name: datacenter, servers, planned }: DatacenterEvidence,
  { name }: PlannedNode,
  host: HostSurvey | undefined,
): ServerData {
  const view = servers.find(({ node }) => node === name);
  const leader = view === undefined ? '' : leaderIn(view);
  const self = view && visibleIn(view.self);
  const data = host?.data && visibleIn(host.data);
  const isOwn = leader !== '' && planned?.some(({ address }) => sameAddress(address, addressOf(leader)));
  if (leader !== '' && self !== undefined) return isOwn ? { index: self.stats?.lastIndex, id: self.id } : {};
  // Hosts are surveyed less often than agents, so a server with a leader may have data by now.
  if (leader === '' && data?.isEmpty) return { isEmpty: true };
  const rejected = visibleIn(survey.rejectedTokens)?.find(
    (one) => one.token === MANAGEMENT_TOKEN && one.datacenter === datacenter,
  );
  return {
    rejectingId: rejected && host?.savesDaily ? data?.nodeId : undefined,
    tokenlessLeader: rejected?.tokenless && isOwn ? leader : undefined,
  };
}

function folderOf(host: HostSurvey | undefined): HostFolder[] {
  const folder = host && ((host.data && visibleIn(host.data)?.folder) ?? visibleIn(host.health)?.folder);
  return host === undefined || folder === undefined ? [] : [{ ...folder, host: host.host }];
}

/** Other hosts are believed only if the servers' hosts have no record, as when the document moves all servers. */
function mayBeElsewhereOrDestroyed(evidence: Evidence): boolean {
  const servers = hostsWithRole(evidence, 'server');
  const all = evidence.survey.hosts.flatMap(({ host, health }) =>
    health.state === 'complete' ? { host, ...health.value } : [],
  );
  const ofServers = all.filter(({ host }) => servers.has(host));
  const believed = ofServers.some(({ datacenter }) => datacenter !== undefined) ? ofServers : all;
  return (
    believed.some(({ serversMoved }) => serversMoved) ||
    openAmong(believed.flatMap(({ work = [] }) => work)).some(({ operation }) => operation === 'destroy')
  );
}

/** A snapshot is dated before Consul takes it. */
const SAVING_MS = 2000;

export const LOST_DATA_RULE = rule({
  subject: msg`the servers’ data`,
  codes: ['data-lost', 'not-restored'],
  over: eachDatacenter,
  // The rules on hosts report what cannot be read, and an unread server proves no loss.
  needs: (_, { evidence }) => (evidence.offers.agents ? {} : undefined),
  check: (_, { seen, place }, { evidence }) => {
    const { hosts, toRestore = [] } = evidence.survey;
    if (mayBeElsewhereOrDestroyed(evidence)) return [];
    const records = hosts.flatMap(({ health }) => visibleIn(health) ?? []);
    const nodes = (seen.planned ?? []).filter(({ role }) => role === 'server');
    const hostOf = (node: PlannedNode) => hosts.find(({ host }) => host === node.host);
    const servers = nodes.map((node) => dataOf(evidence, seen, node, hostOf(node)));
    const folders = nodes.flatMap((node) => folderOf(hostOf(node)));
    const hasRun =
      records.some(({ datacenter }) => datacenter === seen.name) ||
      folders.some(({ archives, left }) => archives.length > 0 && !left);
    const own = records.filter(({ datacenter }) => datacenter === seen.name);
    // A snapshot that was saved after the servers were read is ahead of them without any loss.
    const readAt = Math.min(...seen.servers.flatMap(({ self }) => (visibleIn(self) ? self.at : [])));
    const copies = {
      folders,
      here: toRestore.filter(
        ({ datacenter, takenAt }) => datacenter === seen.name && Date.parse(takenAt) + SAVING_MS <= readAt,
      ),
      lineage: [...own, ...records].find(({ lineage }) => lineage !== undefined)?.lineage,
      restores: own.flatMap(({ restoredAt }) => restoredAt ?? []),
    };
    const found = lossOf(servers, copies, hasRun);
    if (found !== undefined) {
      const lost = { datacenter: seen.name, ...found };
      return [problem('data-lost', place, lossText(lost), lossHint(lost))];
    }
    const spared = indexOf(servers) === undefined ? [] : unrestoredSnapshots(servers, copies);
    if (spared.length === 0) return [];
    return [problem('not-restored', place, unrestoredText(seen.name, spared), unrestoredHint(spared))];
  },
});
