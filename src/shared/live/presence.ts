/** What is known of whether a cluster is there: one answer for its cards, its hosts, the top bar and the inspector. Pure. */
import type { LiveNode, LiveProblemCode, LiveSnapshot } from './types.js';

/** `unseen`: not looked at yet, or without an answer; `absent`: looked at, nothing of it is there; `present`: something is there. */
export type Presence = 'unseen' | 'absent' | 'present';

/** The last look at a cluster. */
export interface Look {
  readonly snapshot: LiveSnapshot | null;
  /** What the last check, plan or removal found, for as long as there is no snapshot. */
  readonly looked: Presence;
}

function seenOf({ status, container }: Pick<LiveNode, 'status' | 'container'>): Presence {
  if (status !== 'none' && status !== 'missing' && status !== 'unreachable') return 'present';
  // Docker cannot be asked.
  if (container === null) return 'unseen';
  return container === 'missing' ? 'absent' : 'present';
}

/** Returns what is known of a node of the document. @param node absent: the snapshot does not have it; it was drawn later, and runs nowhere */
export function nodePresence(
  { snapshot, looked }: Look,
  node: Pick<LiveNode, 'status' | 'container'> | undefined,
): Presence {
  if (snapshot === null) return looked;
  return node === undefined ? 'absent' : seenOf(node);
}

/** Returns what is known of the whole cluster. */
export function clusterPresence({ snapshot, looked }: Look): Presence {
  const nodes = (snapshot?.datacenters ?? []).flatMap((datacenter) =>
    datacenter.nodes.filter(({ inTopology }) => inTopology).map(seenOf),
  );
  if (nodes.length === 0) return looked;
  if (nodes.includes('present')) return 'present';
  return nodes.every((presence) => presence === 'absent') ? 'absent' : 'unseen';
}

/** How a host answers; `noDocker`: its Docker Engine does not. */
export type HostReach = 'reachable' | 'unreachable' | 'noDocker';

/** Returns how a host answers the live view; undefined if it was not asked yet, or is not watched. @param node its node's name */
export function hostReach(
  { problems, datacenters }: LiveSnapshot,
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

/** Returns whether Consul has ever said who its members are; if not, a stale snapshot has no earlier data to show. */
export const hasMembers = ({ datacenters }: LiveSnapshot): boolean =>
  datacenters.some(({ nodes }) => nodes.some(({ status }) => status !== 'none' && status !== 'unreachable'));
