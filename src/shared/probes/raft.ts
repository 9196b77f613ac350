/** What the servers' answers about Raft mean. `status`, the plan, the gate and doctor share these definitions. Pure. */

/** Number of log entries that a caught-up server may lag behind: autopilot's default for MaxTrailingLogs. */
export const MAX_TRAILING_LOGS = 250;

/** What a server reports about its Raft cluster. Both fields must write addresses in the same form. */
export interface RaftView {
  /** Empty or absent if it reports none. */
  readonly leader?: string | undefined;
  /** Empty or absent if they are unknown, or if the server has no data. */
  readonly peers?: readonly string[] | undefined;
}

/**
 * Returns whether two servers belong to separate Raft clusters: they have no peer in common, or they follow different leaders and neither
 * lists the leader of the other. A former leader that still reports itself lists its successor, so an election is not a split. If the peers
 * of only one server are known, that list decides.
 */
export function areSplit(a: RaftView, b: RaftView): boolean {
  const lists = ({ peers = [] }: RaftView, addresses: readonly string[] = []): boolean | undefined =>
    peers.length === 0 || addresses.length === 0 ? undefined : addresses.some((one) => peers.includes(one));
  if (lists(a, b.peers) === false) return true;
  if (!a.leader || !b.leader || a.leader === b.leader) return false;
  const known = [lists(a, [b.leader]), lists(b, [a.leader])];
  return known.includes(false) && !known.includes(true);
}
