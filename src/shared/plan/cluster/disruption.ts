/** Datacenters that lost servers have left without a working leader by returning. See docs/design/recovery.md. */

import { hostOf } from '../../topology/index.js';
import type { Topology } from '../../topology/types.js';
import { addressOf, sameAddress } from '../../values/index.js';
import type { AgentFacts, Facts } from '../facts.js';
import { type FoundServer, serversOn } from '../server-data.js';
import { serverSide } from '../server-side.js';
import { excludedServers } from './gone.js';

export interface Disruption {
  readonly datacenter: string;
  readonly returned: readonly FoundServer[];
  /** The servers that the datacenter continues with. */
  readonly current: readonly FoundServer[];
  /** Current servers that follow a lost one or list it as a voter, and so may have loaded its snapshot. */
  readonly reverted: readonly FoundServer[];
  /** Those among them that may also load it after a restart. */
  readonly mixed: readonly FoundServer[];
}

const isReplicating = ({ leader, raft, diverged }: AgentFacts): boolean =>
  leader !== '' && !raft?.stalled && diverged === undefined;

function disruptionOf(
  topology: Topology,
  servers: readonly FoundServer[],
  lost: ReadonlySet<string>,
): Omit<Disruption, 'datacenter'> | undefined {
  const returned = servers.filter((one) => one.returned);
  const current = servers.filter((one) => !one.returned && one.container !== undefined);
  const agents = current.flatMap(({ agent }) => agent ?? []);
  const isAt = ({ host }: FoundServer, peer = ''): boolean =>
    sameAddress(addressOf(peer), hostOf(topology, host).advertise);
  const isReturned = (peer = ''): boolean => returned.some((one) => isAt(one, peer));
  const reverted = current.filter(
    ({ agent }) =>
      agent !== undefined &&
      (agent.raft?.mixed ||
        [agent.leader, ...agent.peers].some(isReturned) ||
        agent.raft?.voters.some(({ id }) => lost.has(id))),
  );
  // If both sets have elected a leader in the same term, followers accept both, and no term shows whose snapshot they have.
  const leader = current.find((one) => isAt(one, one.agent?.leader) && !reverted.includes(one));
  const hasTwoLeaders =
    leader !== undefined &&
    reverted.some(
      ({ agent }) =>
        !agent?.raft && (isReturned(agent?.leader) || !agent?.peers.some((peer) => isAt(leader, peer))),
    );
  if (hasTwoLeaders) return { returned, current, reverted, mixed: reverted };
  if (agents.length === 0 || agents.some(isReplicating)) return undefined;
  // An unfinished recovery also explains why there is no leader.
  if (
    reverted.length === 0 &&
    (returned.length === 0 || current.some(({ container }) => container?.hasPeerList))
  )
    return undefined;
  const proven = reverted.filter(({ agent }) => agent?.raft?.mixed || agent?.diverged === 'mixed');
  // The same snapshot can reach the other reverted servers at any moment.
  const mixed = proven.length > 0 && reverted.length < agents.length ? reverted : proven;
  return { returned, current, reverted, mixed };
}

/** Returns the datacenters that have returned or reverted servers, and no leader from which all can replicate. */
export function disruptionsOf(topology: Topology, facts: Facts): readonly Disruption[] {
  const lost = new Set(excludedServers(topology, facts).map(({ id }) => id));
  if (lost.size === 0) return [];
  const believed = serverSide(topology, facts);
  const all = serversOn(topology, facts).filter(({ host, returned }) => returned || believed.has(host));
  return topology.datacenters.flatMap(({ name: datacenter }) => {
    const found = disruptionOf(
      topology,
      all.filter((one) => one.datacenter === datacenter),
      lost,
    );
    return found === undefined ? [] : { datacenter, ...found };
  });
}
