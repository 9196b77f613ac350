/** Servers that were declared lost in a quorum recovery. */

import { type Message, msg, suggest } from '../../text/index.js';
import type { Topology } from '../../topology/types.js';
import type { ContainerFacts, Facts, GoneServer, ReachableFacts } from '../facts.js';
import { findAgentContainer } from '../host/containers.js';
import { pendingGone, tracesIn } from './peer-lists.js';
import { splitsOf } from './split.js';

/** Returns the servers declared lost in this cluster's recoveries, as recorded on its servers' hosts. */
export function recordedGone(topology: Topology, facts: Facts): readonly GoneServer[] {
  const all = tracesIn(topology, facts).flatMap(({ gone }) => gone);
  return [...new Map(all.map((one) => [one.id, one])).values()];
}

/** Like {@link recordedGone}, without those of a recovery that has not taken effect. */
export function excludedServers(topology: Topology, facts: Facts): readonly GoneServer[] {
  const recorded = recordedGone(topology, facts);
  const pending = recorded.length === 0 ? [] : pendingGone(tracesIn(topology, facts));
  return recorded.filter(({ id }) => !pending.some((one) => one.id === id));
}

export interface Returned {
  readonly gone: GoneServer;
  readonly facts: ReachableFacts;
  readonly container: ContainerFacts;
}

/** Returns the servers that were declared lost but have reappeared with their old data. */
export function returnedServers(topology: Topology, facts: Facts): readonly Returned[] {
  const recorded = excludedServers(topology, facts);
  return Object.values(facts).flatMap((found) => {
    if (!found.reachable) return [];
    const { agent, containers } = found;
    return recorded.flatMap((gone): Returned[] => {
      const container =
        agent?.nodeId === gone.id
          ? findAgentContainer(containers)
          : containers.find(({ nodeId }) => nodeId === gone.id);
      return container === undefined ? [] : [{ gone, facts: found, container }];
    });
  });
}

/**
 * Returns the facts without the answers of returned servers, or of a second set of servers, on hosts that have no node: their leader and
 * members are not the cluster's.
 * @param placed names of the hosts that have a node
 */
export function withoutReturnedAgents(topology: Topology, facts: Facts, placed: ReadonlySet<string>): Facts {
  const outside = [
    ...returnedServers(topology, facts).map((one) => one.facts),
    ...splitsOf(topology.id, facts, placed).flatMap(({ others }) => others.map((one) => one.facts)),
  ];
  const silenced = outside.flatMap(({ agent: _agent, ...found }) =>
    placed.has(found.host) ? [] : [[found.host, found] as const],
  );
  return silenced.length === 0 ? facts : { ...facts, ...Object.fromEntries(silenced) };
}

/** Returns the message that a server must not continue with its old data. */
export const hasReturned = ({ node, since }: Pick<GoneServer, 'node' | 'since'>): Message =>
  msg`${node} was declared permanently lost in the recovery of ${since}, but is back with its old data: with other such servers, it can elect a second leader`;

/** Hint for a returned server. */
export const WIPE_HINT = msg`Run a recovery to delete its old data${suggest('wipe-returned')}, and restart no server before that. If no other server has data, the recovery continues with the old data instead. Then apply again.`;
