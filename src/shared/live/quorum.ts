import { type Message, msg, suggest } from '../text/index.js';
import { type Quorum, quorumOf } from '../values/index.js';
import type { LiveDatacenter, LiveNode, LiveState } from './types.js';

/**
 * Returns the missing voters of a datacenter that has lost quorum, and the remedies, least invasive first; null if it has quorum or its
 * voters are unknown. Gossip takes seconds to mark an agent as failed, so an unreachable agent counts as missing immediately.
 * @param leader node name; null if there is none
 */
export function quorumLoss(
  { name, staleSince, raft, nodes }: LiveDatacenter,
  leader: string | null,
): Message | null {
  const voters = (raft ?? []).filter(({ voter }) => voter).map(({ node }) => node);
  if (leader !== null || staleSince !== null || voters.length === 0) return null;
  const missing = voters.filter(
    (voter) =>
      !nodes.some((node) => node.name === voter && node.status === 'alive' && node.reachable !== false),
  );
  const { alive, needed } = quorumOf(voters.length, voters.length - missing.length);
  if (alive >= needed) return null;
  return msg`${name} has lost quorum: ${alive} of ${voters.length} voters are alive, and Consul needs ${needed} for a leader. Missing: ${missing}. Start their hosts, and apply the document to start stopped agents${suggest('apply')}. Only if they are permanently lost: recover the remaining servers with their data${suggest('recover')}, or restore a snapshot into a new cluster`;
}

export interface QuorumForecast extends Quorum {
  /** Voters alive after the loss. */
  readonly aliveAfter: number;
  /** `at-risk`: writes continue, but losing one more voter stops them. `stopped`: no leader, no writes. */
  readonly writes: 'safe' | 'at-risk' | 'stopped';
  /** Whether writes work now and this loss stops them. */
  readonly stopsWrites: boolean;
  /** false if Consul cannot report voters, so that every server counts as one. */
  readonly exact: boolean;
}

const counts = (node: LiveNode, exact: boolean): boolean =>
  exact ? node.voter === true : node.role === 'server' && node.status !== 'left';

/** Returns the voters whose agent is alive according to Consul. */
function aliveVoters(datacenter: LiveDatacenter, exact: boolean): LiveNode[] {
  return datacenter.nodes.filter((node) => counts(node, exact) && node.status === 'alive');
}

/** Docker reports a stopped container immediately; gossip takes seconds to mark its agent as failed. */
const isStopped = ({ container }: LiveNode): boolean => container !== null && container !== 'running';

/**
 * Returns the quorum after losing some servers: '2 of 3 left: losing one more stops writes'.
 * @param losing number of alive voters, or node names (only alive voters among them count).
 * @returns null for a datacenter that is not in the live state or has no known server.
 */
export function quorumAfterLosing(
  liveState: LiveState,
  datacenter: string,
  losing: number | readonly string[],
): QuorumForecast | null {
  const found = liveState.datacenters.find((entry) => entry.name === datacenter);
  if (found === undefined) return null;
  const exact = found.quorum !== null;
  const alive = aliveVoters(found, exact);
  const now =
    found.quorum ?? quorumOf(found.nodes.filter((node) => counts(node, false)).length, alive.length);
  if (now.voters === 0) return null;
  const stopped = alive.filter(isStopped).length;
  const lost =
    typeof losing === 'number'
      ? losing
      : alive.filter((node) => losing.includes(node.name) && !isStopped(node)).length;
  const aliveAfter = Math.max(0, now.alive - stopped - lost);
  const writes = aliveAfter < now.needed ? 'stopped' : aliveAfter === now.needed ? 'at-risk' : 'safe';
  // A single-server cluster cannot lose any voter; it is reported as at risk.
  return {
    ...now,
    aliveAfter,
    writes,
    stopsWrites: now.alive - stopped >= now.needed && writes === 'stopped',
    exact,
  };
}
