/** Merges the views of several servers into one. */
import type { ObservedDatacenter, ObservedMember, ObservedRaft, ServerView } from './observations.js';
import { serverAt } from './server-place.js';

/**
 * Returns the leader's address according to the responding servers; empty if there is none. A leader that responds and reports itself is
 * confirmed; one that does not respond counts as gone once another server has noticed. If two report themselves (a partitioned old leader
 * does so briefly), the one with more followers wins, then the most recently reported one.
 *
 * @returns null if no server responds.
 */
export function mergedLeader(
  servers: readonly ServerView[],
  addressFor: (node: string) => string | undefined,
): string | null {
  const answering = servers.filter((view) => view.answering === true);
  if (answering.length === 0) return null;
  const named = new Map<string, { votes: number; since: number; confirmed: boolean }>();
  for (const view of answering) {
    const address = serverAt(view.leader);
    if (address === '') continue;
    const entry = named.get(address) ?? { votes: 0, since: 0, confirmed: false };
    named.set(address, {
      votes: entry.votes + 1,
      since: Math.max(entry.since, view.leaderSince),
      confirmed: entry.confirmed || addressFor(view.node) === address,
    });
  }
  const disputed = named.size > 1;
  const noticed = answering.some((view) => view.leader === '');
  const asked = (address: string): boolean =>
    servers.some((view) => view.answering !== null && addressFor(view.node) === address);
  const candidates = [...named].filter(
    // Accept a leader that is not queried directly if other servers report it.
    ([address, entry]) =>
      entry.confirmed || !asked(address) || (!noticed && !disputed) || isNewLeader(entry, named),
  );
  candidates.sort(
    ([, a], [, b]) => Number(b.confirmed) - Number(a.confirmed) || b.votes - a.votes || b.since - a.since,
  );
  return candidates[0]?.[0] ?? '';
}

/**
 * Returns the leaders of separate Raft clusters (split brain), as after `-bootstrap` on two servers; empty if there is only one cluster. An
 * old leader that still reports itself is excluded, because its successor is in its Raft configuration.
 */
export function rivalLeaders(
  servers: readonly ServerView[],
  addressFor: (node: string) => string | undefined,
): readonly string[] {
  const leaders = servers.filter(
    ({ answering, leader, node }) => answering === true && serverAt(leader) === addressFor(node),
  );
  // undefined: the configuration is not read from every server.
  const has = ({ raft }: ServerView, { leader }: ServerView): boolean | undefined =>
    raft?.servers.length ? raft.servers.some(({ address }) => address === leader) : undefined;
  const isSplit = leaders.some((one) =>
    leaders.some((other) => one !== other && has(one, other) === false && has(other, one) !== true),
  );
  return isSplit ? leaders.map(({ node }) => node) : [];
}

/** Returns whether all responding servers report the same leader, or all report none. */
export const isAgreed = (servers: readonly ServerView[]): boolean =>
  new Set(servers.filter(({ answering }) => answering === true).map(({ leader }) => serverAt(leader)))
    .size === 1;

/** Returns whether a leader is the most recently reported one: it is new and has not been queried since its election. */
function isNewLeader(
  entry: { readonly since: number },
  named: ReadonlyMap<string, { readonly since: number }>,
): boolean {
  return named.size > 1 && [...named.values()].every((other) => other === entry || other.since < entry.since);
}

/** Returns the views to use: those of answering servers with a leader if there are any, else of answering servers, else all. */
function trusted(datacenter: ObservedDatacenter): readonly ServerView[] {
  const answering = datacenter.servers.filter((view) => view.answering === true);
  const led = answering.filter((view) => view.leader !== '');
  return led.length > 0 ? led : answering.length > 0 ? answering : datacenter.servers;
}

/** Returns the members of the LAN pool; if views differ, the latest change wins. null: no server has reported members yet. */
export function mergedMembers(datacenter: ObservedDatacenter): ObservedMember[] | null {
  const views = trusted(datacenter).filter((view) => view.members !== null);
  const known = views.length > 0 ? views : datacenter.servers.filter((view) => view.members !== null);
  if (known.length === 0) return null;
  const merged = new Map<string, ObservedMember & { readonly since: number }>();
  for (const view of known)
    for (const member of view.members ?? []) {
      const other = merged.get(member.name);
      if (other === undefined || other.since < member.since) merged.set(member.name, member);
    }
  return [...merged.values()]
    .sort((a, b) => (a.name < b.name ? -1 : a.name > b.name ? 1 : 0))
    .map(({ since: _since, ...member }) => member);
}

/** Returns the newest Raft configuration; null: this Consul cannot report it, or no server has yet. */
export function mergedRaft(datacenter: ObservedDatacenter): ObservedRaft | null {
  let newest: ObservedRaft | null = null;
  for (const { raft } of trusted(datacenter))
    if (raft !== null && raft !== undefined && raft.servers.length > 0)
      if (newest === null || raft.index > newest.index) newest = raft;
  if (newest !== null) return newest;
  const any = datacenter.servers.find((view) => (view.raft?.servers.length ?? 0) > 0)?.raft;
  return any ?? null;
}

/**
 * Returns `after` with all parts that equal those of `before` taken from `before`: unchanged parts keep their identity, so that views need
 * not redraw them. Returns `before` itself if nothing changed. For plain JSON data.
 */
export function reuse<T>(before: unknown, after: T): T {
  if (Object.is(before, after)) return after;
  if (typeof before !== 'object' || typeof after !== 'object' || before === null || after === null)
    return after;
  if (Array.isArray(after)) {
    if (!Array.isArray(before)) return after;
    const items: unknown[] = after.map((item: unknown, index) => reuse(before[index], item));
    const same = before.length === items.length && items.every((item, index) => item === before[index]);
    return (same ? before : items) as T;
  }
  if (Array.isArray(before)) return after;
  const old = before as Readonly<Record<string, unknown>>;
  const entries = Object.entries(after).map(([key, value]): [string, unknown] => [
    key,
    reuse(old[key], value),
  ]);
  const same =
    Object.keys(old).length === entries.length &&
    entries.every(([key, value]) => Object.hasOwn(old, key) && Object.is(old[key], value));
  return (same ? before : Object.fromEntries(entries)) as T;
}
