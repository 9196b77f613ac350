/** Which voters count toward quorum, now and after a loss. Pure. */
import { type Quorum, quorumOf } from '../values/index.js';
import type { LiveNode, LiveState } from './types.js';

/** What is known about a voter. A sign that was not read is undefined. */
export interface VoterSigns {
  /** Gossip, Docker or its own API shows that its agent does not run. */
  readonly down: boolean;
  /** Whether it reports a leader while the datacenter has one. Gossip and autopilot both miss a server whose Raft port is blocked. */
  readonly followsLeader: boolean | undefined;
  /** Whether autopilot, or its Raft index, shows that it is caught up. */
  readonly caughtUp: boolean | undefined;
  /** It is the leader, whose log is complete by definition. After an election, autopilot briefly calls even the leader unhealthy. */
  readonly leads: boolean;
}

/** Returns whether a voter counts toward quorum: for the failure tolerance, the Stop dialog and the gate. */
export const isWorkingVoter = ({ down, followsLeader, caughtUp, leads }: VoterSigns): boolean =>
  !down && followsLeader !== false && (leads || caughtUp !== false);

export interface QuorumForecast extends Quorum {
  /** Voters alive after the loss. */
  readonly aliveAfter: number;
  /** `at-risk`: writes continue, but losing one more voter stops them. `stopped`: no leader, no writes. */
  readonly writes: 'safe' | 'at-risk' | 'stopped';
  /** false if Consul cannot report voters, so that every server counts as one. */
  readonly exact: boolean;
}

const counts = (node: LiveNode, exact: boolean): boolean =>
  exact ? node.voter === true : node.role === 'server' && node.status !== 'left';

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
  const alive = found.nodes.filter(
    (node) => counts(node, exact) && node.status === 'alive' && !node.notWorking,
  );
  const now =
    found.quorum ?? quorumOf(found.nodes.filter((node) => counts(node, false)).length, alive.length);
  if (now.voters === 0) return null;
  const lost =
    typeof losing === 'number' ? losing : alive.filter((node) => losing.includes(node.name)).length;
  const aliveAfter = Math.max(0, now.alive - lost);
  const writes = aliveAfter < now.needed ? 'stopped' : aliveAfter === now.needed ? 'at-risk' : 'safe';
  // A single-server cluster cannot lose any voter; it is reported as at risk.
  return { ...now, aliveAfter, writes, exact };
}
