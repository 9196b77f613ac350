/** Determines whether a cluster is deployed, consistently for its cards, its hosts, the top bar and the inspector. Pure. */
import { hasLostData } from './server-sets.js';
import type { LiveNode, LiveProblemCode, LiveState } from './types.js';

/** `unseen`: not checked yet, or no response; `absent`: checked, and nothing is deployed; `present`: at least part of it is deployed. */
export type Presence = 'unseen' | 'absent' | 'present';

/** The latest observation of a cluster. */
export interface LastObservation {
  readonly liveState: LiveState | null;
  /** Result of the last check, plan or removal; used until a live state is available. */
  readonly hostPresence: Presence;
}

function seenOf({ status, container }: Pick<LiveNode, 'status' | 'container'>): Presence {
  if (status !== 'none' && status !== 'missing' && status !== 'unreachable') return 'present';
  // Docker cannot be queried.
  if (container === null) return 'unseen';
  return container === 'missing' ? 'absent' : 'present';
}

/**
 * Returns whether a node of the document is deployed. @param node absent: the node was added to the document later, so it is not in the
 * live state and not deployed
 */
export function nodePresence(
  { liveState, hostPresence }: LastObservation,
  node: Pick<LiveNode, 'status' | 'container'> | undefined,
): Presence {
  if (liveState === null) return hostPresence;
  return node === undefined ? 'absent' : seenOf(node);
}

/** Returns whether the cluster is deployed. */
export function clusterPresence({ liveState, hostPresence }: LastObservation): Presence {
  if (liveState?.connection !== undefined && liveState.datacenters.length > 0) return 'present';
  if (hasLostData(liveState?.problems ?? [])) return 'present';
  const nodes = (liveState?.datacenters ?? []).flatMap((datacenter) =>
    datacenter.nodes.filter(({ inTopology }) => inTopology).map(seenOf),
  );
  if (nodes.length === 0) return hostPresence;
  if (nodes.includes('present')) return 'present';
  return nodes.every((presence) => presence === 'absent') ? 'absent' : 'unseen';
}

/** Reachability of a host; `noDocker`: the host responds but its Docker Engine does not. */
export type HostReach = 'reachable' | 'unreachable' | 'noDocker';

/**
 * Returns a host's reachability in the live view; undefined if it has not been queried yet or is not watched. @param node its node's name
 */
export function hostReach(
  { problems, datacenters }: LiveState,
  host: string,
  node: string | undefined,
): HostReach | undefined {
  const has = (code: LiveProblemCode): boolean =>
    problems.some((one) => one.code === code && one.host === host);
  if (has('host-unreachable')) return 'unreachable';
  if (has('docker-unavailable')) return 'noDocker';
  const isListed = datacenters.some(({ nodes }) =>
    nodes.some(({ name, container }) => name === node && container !== null),
  );
  return isListed ? 'reachable' : undefined;
}

/** Returns whether Consul has ever reported its members; if not, a stale live state has no earlier data to show. */
export const hasMembers = ({ datacenters }: LiveState): boolean =>
  datacenters.some(({ nodes }) => nodes.some(({ status }) => status !== 'none' && status !== 'unreachable'));
