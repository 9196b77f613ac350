/** Completes the facts that depend on several hosts of a datacenter. */
import { desiredNodes, primaryDatacenter, READ_TOKEN } from '../../../shared/desired/index.js';
import { groupBy } from '../../../shared/group-by.js';
import { currentAddress } from '../../../shared/plan/cluster/addresses.js';
import { leadershipOf } from '../../../shared/plan/cluster/leadership.js';
import type { Facts, Unread } from '../../../shared/plan/facts.js';
import { existingContainer } from '../../../shared/plan/host/compare.js';
import { aclSeen, tokensSeen } from '../../../shared/plan/security/seen.js';
import type { Gap } from '../../../shared/reading.js';
import { msg } from '../../../shared/text/index.js';
import { allNodes, hostOf } from '../../../shared/topology/index.js';
import type { Host, Topology } from '../../../shared/topology/types.js';
import { addressOf, sameAddress } from '../../../shared/values/index.js';
import { withUnread } from './reads.js';

/** Returns the hosts in secondary datacenters whose agents deny a read token that the primary has. */
export const awaitingReplication = (topology: Topology, facts: Facts): readonly Host[] =>
  allNodes(topology).flatMap(({ host, datacenter }) => {
    const found = facts[host.name];
    const denied = found?.reachable === true && found.unread?.agent?.cause === 'denied';
    return denied &&
      datacenter.name !== primaryDatacenter(topology) &&
      tokensSeen(facts)?.tokens[READ_TOKEN]?.stored
      ? [host]
      : [];
  });

/**
 * Returns the hosts of the servers that were read on both sides of an election. Only the leader is asked for the members and for autopilot's
 * settings, so nobody was asked if the server that the others name did not yet know that it leads.
 */
export function readAcrossElection(topology: Topology, facts: Facts): readonly Host[] {
  const servers = desiredNodes(topology).flatMap((node) => {
    const found = facts[node.host];
    if (found?.reachable !== true || found.agent?.server !== true) return [];
    const address = currentAddress(node, existingContainer(node, found));
    return [{ host: node.host, datacenter: node.datacenter, leader: addressOf(found.agent.leader), address }];
  });
  return [...groupBy(servers, ({ datacenter }) => datacenter).values()].flatMap((all) => {
    const isTorn =
      !all.some(({ leader, address }) => sameAddress(leader, address)) &&
      all.some(({ leader }) => all.some(({ address }) => sameAddress(leader, address)));
    return isTorn ? all.map(({ host }) => hostOf(topology, host)) : [];
  });
}

/** Adds the gaps of reads that were not even tried, because no inspected agent is the leader. A new datacenter has nothing to read. */
export function withLeaderGaps(topology: Topology, facts: Facts): Facts {
  const reached = Object.values(facts).filter((found) => found.reachable);
  const completed = { ...facts };
  for (const [name, nodes] of groupBy(desiredNodes(topology), ({ datacenter }) => datacenter)) {
    const leadership = leadershipOf(nodes, facts);
    const servers = nodes.flatMap(({ role, host }) => (role === 'server' ? (facts[host] ?? []) : []));
    const server = servers.find((found) => found.reachable);
    if (leadership === 'new' || server === undefined) continue;
    const gap: Gap = {
      cause: 'failed',
      reason:
        leadership === 'led'
          ? msg`the leader of ${name} does not respond, or its host is not in the document`
          : msg`${name} has no leader, or none of its agents responds`,
    };
    const unread: Unread = {};
    if (!reached.some((one) => one.agent?.datacenter === name && (one.agent.members ?? one.unread?.members)))
      unread.members = gap;
    const hasTokens = topology.secure.acl && name === primaryDatacenter(topology);
    if (hasTokens && aclSeen(facts) === undefined && !reached.some((one) => one.unread?.tokens))
      unread.tokens = gap;
    completed[server.host] = withUnread(server, unread);
  }
  return completed;
}
