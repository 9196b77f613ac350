/** Whether a datacenter has a leader, and if not, whether it ever had one: without a leader no agent is stopped. */

import { CLUSTER_LABEL } from '../../desired/labels.js';
import type { DesiredNode } from '../../desired/types.js';
import { commandLine } from '../../shell/quote.js';
import { msg } from '../../text/index.js';
import type { PlanBuilder } from '../builder.js';
import type { ContainerFacts, Facts, ReachableFacts } from '../facts.js';
import { existingContainer, isOurs } from '../host/compare.js';
import type { Leadership, NodeWork } from '../host/work.js';
import { datacenterOfContainer, runsServer } from '../server-data.js';
import { retiredContainer } from './taken-back.js';

/** Returns the servers of a datacenter that Raftyard created on hosts which no longer have a node of it. @param nodes of one datacenter */
export function formerServers(
  nodes: readonly DesiredNode[],
  facts: Facts,
): readonly { readonly facts: ReachableFacts; readonly container: ContainerFacts }[] {
  const [first] = nodes;
  const hosts = new Set(nodes.map(({ host }) => host));
  return Object.values(facts).flatMap((found) => {
    if (!found.reachable || hosts.has(found.host)) return [];
    const container = found.containers.find(
      (one) =>
        one.labels[CLUSTER_LABEL] === first?.clusterId &&
        runsServer(one) &&
        datacenterOfContainer(one) === first?.datacenter,
    );
    return container === undefined ? [] : [{ facts: found, container }];
  });
}

/** Returns a datacenter's state. @param nodes of one datacenter */
export function leadershipOf(nodes: readonly DesiredNode[], facts: Facts): Leadership {
  const seen = nodes.flatMap((node) => {
    const found = facts[node.host];
    return found?.reachable === true ? [{ node, found }] : [];
  });
  if (seen.some(({ found }) => (found.agent?.leader ?? '') !== '')) return 'led';
  const bootstrapped = seen.some(({ node, found }) => {
    if (found.agent !== undefined) return found.agent.peers.length > 0;
    const existing = existingContainer(node, found);
    // Assume that an unresponsive server with unreadable data has data to preserve.
    return (
      node.role === 'server' &&
      existing !== undefined &&
      retiredContainer(node, nodes, facts) === undefined &&
      !(isOurs(existing, node) && existing.hasRaftData === false)
    );
  });
  if (bootstrapped) return 'leaderless';
  // The data may be on servers that the document no longer has.
  const former = formerServers(nodes, facts).flatMap(({ facts: found, container }) =>
    container.hasRaftData === false ? [] : [found.agent],
  );
  if (former.some((agent) => (agent?.leader ?? '') !== '')) return 'led';
  return former.some((agent) => agent === undefined || agent.peers.length > 0) ? 'leaderless' : 'new';
}

/** Returns whether a datacenter has lost its leader, so that no agent may be stopped. */
export const isLeaderless = ({ leadership }: { readonly leadership: Leadership }): boolean =>
  leadership === 'leaderless';

/** Issue code for agents that a plan does not recreate because their datacenter has no leader. */
export const NO_LEADER = 'no-leader';

/**
 * Reports the changes that are deferred in a datacenter without a leader.
 * @param restarts restarts of all agents are deferred too
 * @param alone nothing else is planned, so there is nothing to apply
 */
export function addLeaderlessIssues(
  builder: PlanBuilder,
  { name, works }: { readonly name: string; readonly works: readonly NodeWork[] },
  {
    restarts,
    alone,
    cluster,
  }: { readonly restarts: boolean; readonly alone: boolean; readonly cluster: string },
): void {
  const severity = alone ? 'blocker' : 'warning';
  const held = works.flatMap(({ node, held: why }) => (why === undefined ? [] : [node.node]));
  if (held.length > 0)
    builder.issue({
      severity,
      code: NO_LEADER,
      message: msg`${name} has no leader, or none of its agents responds, so Raftyard only brings agents back there. Remaining: recreate ${held}`,
      hint: msg`Restore its servers, then apply again. If they cannot recover without this change, confirm with the cluster name: ${commandLine(['raftyard', 'apply', '--without-leader', cluster])} recreates them one at a time, without checking that they are safe to stop.`,
    });
  if (restarts)
    builder.issue({
      severity,
      code: 'restarts-wait',
      message: msg`${name} has no leader, or none of its agents responds, so Raftyard only brings agents back there. Remaining: change the secrets of all agents`,
      hint: msg`Restore its servers, and apply again.`,
    });
}
