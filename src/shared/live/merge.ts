/** Merges the views of several servers into one. */
import { deepEqual } from 'fast-equals';
import { areSplit } from '../probes/raft.js';
import { type Reading, visibleIn } from '../reading.js';
import { isMessage } from '../text/index.js';
import {
  answers,
  type DatacenterEvidence,
  isPending,
  lastKnown,
  PENDING,
  type ServerView,
} from './evidence.js';
import type { ObservedMember, ObservedRaft } from './observations.js';
import { placeOf, serverAt } from './server-place.js';

/** Returns the place of the leader that a server reports: empty if it knows none, or does not respond. */
export const leaderIn = ({ leader }: ServerView): string => serverAt(visibleIn(leader) ?? '');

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
  const answering = servers.filter(answers);
  if (answering.length === 0) return null;
  const named = new Map<string, { votes: number; since: number; confirmed: boolean }>();
  for (const view of answering) {
    const address = leaderIn(view);
    if (address === '') continue;
    const entry = named.get(address) ?? { votes: 0, since: 0, confirmed: false };
    named.set(address, {
      votes: entry.votes + 1,
      since: Math.max(entry.since, view.leaderSince),
      confirmed: entry.confirmed || addressFor(view.node) === address,
    });
  }
  const disputed = named.size > 1;
  const noticed = answering.some((view) => leaderIn(view) === '');
  const asked = (address: string): boolean =>
    servers.some((view) => !isPending(view.leader) && addressFor(view.node) === address);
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

/** Returns the leaders of separate Raft clusters (split brain), as after `-bootstrap` on two servers; empty if there is only one cluster. */
export function rivalLeaders(
  seen: DatacenterEvidence,
  members: readonly ObservedMember[],
  addressFor: (node: string) => string | undefined,
): readonly string[] {
  const peersIn = (raft: ObservedRaft | null | undefined): string[] =>
    raft?.servers.map(({ address }) => serverAt(address)) ?? [];
  const leaders = seen.servers
    .filter((view) => leaderIn(view) === addressFor(view.node))
    .map((view) => ({ node: view.node, leader: leaderIn(view), peers: peersIn(lastKnown(view.raft)) }));
  if (leaders.some((one) => leaders.some((other) => areSplit(one, other))))
    return leaders.map(({ node }) => node);
  // One view is enough for these: a leader never adds a second server that has bootstrapped itself.
  const bootstrapped = members.filter(({ bootstrap, status }) => bootstrap && status === 'alive');
  const peers = peersIn(mergedRaft(seen));
  return bootstrapped.length > 1 &&
    peers.length > 0 &&
    bootstrapped.some((one) => !peers.includes(placeOf(one)))
    ? bootstrapped.map(({ name }) => name)
    : [];
}

/** Returns whether a leader is the most recently reported one: it is new and has not been queried since its election. */
function isNewLeader(
  entry: { readonly since: number },
  named: ReadonlyMap<string, { readonly since: number }>,
): boolean {
  return named.size > 1 && [...named.values()].every((other) => other === entry || other.since < entry.since);
}

/** Returns the views to use: those of answering servers with a leader if there are any, else of answering servers, else all. */
function trusted(datacenter: DatacenterEvidence): readonly ServerView[] {
  const answering = datacenter.servers.filter(answers);
  const led = answering.filter((view) => leaderIn(view) !== '');
  return led.length > 0 ? led : answering.length > 0 ? answering : datacenter.servers;
}

/** Returns the members of the LAN pool; if views differ, the latest change wins. null: no server has reported members yet. */
export function mergedMembers(datacenter: DatacenterEvidence): ObservedMember[] | null {
  const views = trusted(datacenter).filter((view) => lastKnown(view.members) !== undefined);
  const known =
    views.length > 0 ? views : datacenter.servers.filter((view) => lastKnown(view.members) !== undefined);
  if (known.length === 0) return null;
  const merged = new Map<string, ObservedMember & { readonly since: number }>();
  for (const view of known)
    for (const member of lastKnown(view.members) ?? []) {
      const other = merged.get(member.name);
      if (other === undefined || other.since < member.since) merged.set(member.name, member);
    }
  return [...merged.values()]
    .sort((a, b) => (a.name < b.name ? -1 : a.name > b.name ? 1 : 0))
    .map(({ since: _since, ...member }) => member);
}

/** Returns the newest Raft configuration; null: this Consul cannot report it, or no server has yet. */
export function mergedRaft(datacenter: DatacenterEvidence): ObservedRaft | null {
  const newest = (views: readonly ServerView[], read: typeof lastKnown): ObservedRaft | undefined =>
    views
      .flatMap(({ raft }) => read(raft) ?? [])
      .filter(({ servers }) => servers.length > 0)
      .sort((a, b) => b.index - a.index)[0];
  return newest(trusted(datacenter), visibleIn) ?? newest(datacenter.servers, lastKnown) ?? null;
}

/** Returns the most complete reading that any trusted server has given. */
export function bestReading<T>(
  datacenter: DatacenterEvidence,
  of: (view: ServerView) => Reading<T>,
): Reading<T> {
  const all = trusted(datacenter).map(of);
  return (
    all.find(({ state }) => state === 'complete') ??
    all.find(({ state }) => state === 'partial') ??
    all.find((one) => !isPending(one)) ??
    PENDING
  );
}

/**
 * Returns `after` with all parts that equal those of `before` taken from `before`: unchanged parts keep their identity, so that views need
 * not redraw them. Returns `before` itself if nothing changed. For plain JSON data.
 */
export function reuse<T>(before: unknown, after: T): T {
  if (deepEqual(before, after)) return before as T;
  // A plain copy of a message would never equal the next one, which has a class.
  if (isMessage(after)) return after;
  if (typeof before !== 'object' || typeof after !== 'object' || before === null || after === null)
    return after;
  if (Array.isArray(after)) {
    if (!Array.isArray(before)) return after;
    return after.map((item: unknown, index) => reuse(before[index], item)) as T;
  }
  if (Array.isArray(before)) return after;
  return Object.fromEntries(
    Object.entries(after).map(([key, value]) => [key, reuse((before as Fields)[key], value)]),
  ) as T;
}

type Fields = Readonly<Record<string, unknown>>;
