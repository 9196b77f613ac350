/**
 * Peer lists that an interrupted recovery has left. A server that starts with one ignores the other voters, so it can elect itself and
 * overwrite their newer writes.
 */
import { asNode, type Message, msg, suggest } from '../../text/index.js';
import { placedHosts } from '../../topology/index.js';
import type { Topology } from '../../topology/types.js';
import type { PlanBuilder } from '../builder.js';
import type { Facts, GoneServer, ReachableFacts } from '../facts.js';
import { findAgentContainer } from '../host/containers.js';
import { serverSide } from '../server-side.js';

/** What a host shows of recoveries. */
export interface RecoveryTraces {
  readonly gone: readonly GoneServer[];
  readonly hasList: boolean;
  readonly runs: boolean;
}

/**
 * Returns the servers that were declared lost in a recovery which has not taken effect: it is the latest on a host with an unread list, and
 * no server that took part in it runs. Their data is not outdated.
 */
export function pendingGone(hosts: readonly RecoveryTraces[]): readonly GoneServer[] {
  const started = hosts.flatMap(({ gone, hasList, runs }) => (runs && !hasList ? gone : []));
  return hosts
    .filter(({ hasList }) => hasList)
    .flatMap(({ gone }) => gone.filter(({ since }) => gone.every((other) => other.since <= since)))
    .filter(({ id }) => !started.some((one) => one.id === id));
}

/** Returns the traces on the reachable hosts that have a record of the cluster. Only the servers' hosts can declare a server lost. */
export function tracesIn(topology: Topology, facts: Facts): (RecoveryTraces & { found: ReachableFacts })[] {
  const believed = serverSide(topology, facts);
  return Object.values(facts).flatMap((found) =>
    found.reachable && found.workdir.state?.clusterId === topology.id
      ? {
          found,
          gone: believed.has(found.host) ? (found.workdir.state.gone ?? []) : [],
          hasList: found.containers.some(({ hasPeerList }) => hasPeerList),
          runs: findAgentContainer(found.containers) !== undefined,
        }
      : [],
  );
}

export const hasUnreadList = (server: string): Message =>
  msg`${asNode(server)} has the peer list of an unfinished recovery (raft/peers.json), and could overwrite the other servers’ data if it starts, for example after a reboot`;

export const FINISH_OR_ABANDON = msg`Finish the recovery${suggest('recover')}. If the lost servers are back, abandon it instead${suggest('abandon-recovery')}.`;

export const ABANDON_HINT = msg`Abandon the recovery to keep the current data and start the stopped servers${suggest('abandon-recovery')}.`;

/** Returns the hosts of nodes that have an unread list. */
export const hostsWithList = (topology: Topology, facts: Facts): ReachableFacts[] =>
  tracesIn(topology, facts).flatMap(({ found, hasList }) =>
    hasList && placedHosts(topology).has(found.host) ? found : [],
  );

/** Blocks a plan while a server has an unread list. @param affects whether the plan may start the server on a host */
export function reportPeerLists(
  builder: PlanBuilder,
  topology: Topology,
  facts: Facts,
  affects: (host: string) => boolean = () => true,
): void {
  const traces = tracesIn(topology, facts);
  const isLed = (host: string): boolean => {
    const own = topology.datacenters.find(({ nodes }) => nodes.some((node) => node.host === host));
    return traces.some(({ found: { agent } }) => agent?.leader && agent.datacenter === own?.name);
  };
  for (const { host, workdir } of hostsWithList(topology, facts))
    if (affects(host))
      builder.issue({
        severity: 'blocker',
        code: 'recovery-unfinished',
        host,
        message: hasUnreadList(workdir.state?.node ?? host),
        hint: isLed(host) ? ABANDON_HINT : FINISH_OR_ABANDON,
      });
}
