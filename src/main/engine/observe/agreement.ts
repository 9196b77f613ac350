/** Compares each server's copy of the catalog, from which it answers DNS, with the leader's. All throw only when canceled. */
import { lastKnown, PENDING } from '../../../shared/live/evidence.js';
import { leaderIn, mergedRaft } from '../../../shared/live/merge.js';
import { lacks } from '../../../shared/live/sight.js';
import type { CatalogComparison } from '../../../shared/live/survey.js';
import { complete, gapOf, type Reading, unavailable, visibleIn } from '../../../shared/reading.js';
import {
  type CatalogCopy,
  type CatalogEntries,
  type Consistency,
  entriesOf,
  isSameCopy,
} from '../../consul/catalog-copy.js';
import { attempt } from '../../consul/reading.js';
import { pause } from '../../lib/wait.js';
import { readAutopilotReport } from '../../probes/raft.js';
import { FORWARDED, responding } from './datacenter.js';
import type { Source } from './observer.js';
import type { Round } from './round.js';

/** Reading all of a catalog with more checks than this from every server would slow `status` by more than a tenth. */
const WHOLE_UP_TO = 200;
/** A follower applies a change within about 100 ms, so the pauses begin short, and double. */
const AGAIN = { withinMs: 5000, firstMs: 25, longestMs: 500 };
const MAX_NAMES = 100;

interface Difference {
  readonly name: string;
  readonly own: string | undefined;
}

type Differences = ReadonlyMap<string, Difference>;

/**
 * Returns the entries in which a server's copy differs from the leader's.
 * @param before keeps only those that differed then too, and that the server has not changed since: it is receiving the others
 */
export function differences(own: CatalogEntries, leader: CatalogEntries, before?: Differences): Differences {
  const found = new Map<string, Difference>();
  for (const entries of before ? [before] : [own, leader])
    entries.forEach(({ name }, key) => {
      const state = own.get(key)?.state;
      const isKept = before === undefined || before.get(key)?.own === state;
      if (isKept && state !== leader.get(key)?.state) found.set(key, { name, own: state });
    });
  return found;
}

async function readCopy(
  { observer, signal }: Round,
  source: Source,
  consistency: Consistency,
  isWhole: boolean,
): Promise<Reading<CatalogCopy>> {
  const read = await observer.read(
    source,
    signal,
    (api) => (isWhole ? api.wholeCatalog(consistency) : api.catalogOutline(consistency)),
    FORWARDED,
  );
  // A server that lacks the token lacks the leader's data. In a federation, it may only have cached the rejection of a new one.
  const lacksToken =
    consistency === 'stale' &&
    gapOf(read)?.answer === 'unknown-token' &&
    observer.evidence.datacenters.length === 1;
  return lacksToken ? complete([]) : read;
}

/** Returns the length of each server's log, as autopilot saw it at most two seconds ago; none if the token may not read that. */
async function readLogs({ observer, signal }: Round, source: Source) {
  if (lacks(observer.datacenter(source.datacenter), 'operator:read')) return [];
  return visibleIn(await observer.read(source, signal, readAutopilotReport, FORWARDED)) ?? [];
}

interface Pair {
  readonly server: Source;
  /** Empty if the server is whichever one a client or a load balancer chooses. */
  readonly name: string;
  /** The way to the leader. */
  readonly leader: Source;
}

/** Returns whether a server has yet to apply the leader's log up to an index, as after its restart or a restore. */
async function isBehind(round: Round, { server, name, leader }: Pair, index: number): Promise<boolean> {
  const self = visibleIn(await round.observer.read(server, round.signal, (api) => api.self()));
  if (name !== '' && self?.raft) return self.raft.appliedIndex < index;
  const logs = await readLogs(round, leader);
  return logs.some((one) => [one.name, ''].includes(name) && one.lastIndex < index);
}

/** @param ofLeader the leader's copy, which all servers of the datacenter share at first */
async function compare(
  round: Round,
  pair: Pair,
  isWhole: boolean,
  ofLeader: Promise<Reading<CatalogCopy>>,
): Promise<CatalogComparison['differing']> {
  const began = performance.now();
  let differing: Differences | undefined;
  let index: number | undefined;
  for (let pauseMs = AGAIN.firstMs; ; pauseMs = Math.min(2 * pauseMs, AGAIN.longestMs)) {
    const waited = performance.now() - began;
    const isLast = differing !== undefined && waited >= AGAIN.withinMs;
    // By now, autopilot's report is newer than the difference.
    if (waited >= AGAIN.withinMs / 2)
      index ??= (await readLogs(round, pair.leader)).find((one) => one.leader)?.lastIndex ?? 0;
    // Before the last reading, because the server may catch up in between.
    const behind = isLast && (await isBehind(round, pair, index ?? 0));
    const [own, leader] = await Promise.all([
      readCopy(round, pair.server, 'stale', isWhole),
      differing === undefined ? ofLeader : readCopy(round, pair.leader, 'consistent', isWhole),
    ]);
    if (own.state === 'unavailable') return unavailable(own.gap);
    if (leader.state === 'unavailable') return unavailable(leader.gap);
    if (isSameCopy(visibleIn(own), visibleIn(leader))) return complete({ names: [] });
    const parsed = await attempt(Promise.all([entriesOf(visibleIn(own)), entriesOf(visibleIn(leader))]));
    if (parsed.state === 'unavailable') return unavailable(parsed.gap);
    // ACLs filter both copies alike.
    differing = differences(...visibleIn(parsed), differing);
    if (differing.size === 0) return complete({ names: [] });
    if (isLast) {
      const names = [...new Set([...differing.values()].map(({ name }) => name))].sort();
      return complete({ names: names.slice(0, MAX_NAMES), ...(behind && { behind }) });
    }
    await pause(pauseMs, { signal: round.signal });
  }
}

/** Returns a comparison for each server of a datacenter but its leader. */
export async function compareServers(round: Round, datacenter: string): Promise<CatalogComparison[]> {
  const { observer } = round;
  await round.ready;
  const seen = observer.datacenter(datacenter);
  const agent = lastKnown(observer.evidence.address?.agent ?? PENDING);
  const nameOf = ({ node, role }: Source): string =>
    role === 'server' ? node : (agent?.server && !agent.balanced && agent.name) || '';
  const peers = mergedRaft(seen)?.servers ?? [];
  if (peers.length === 1) return [];
  const led = responding(observer, datacenter).filter((source) => leaderIn(observer.view(source)) !== '');
  const [leader] = led;
  const isAgreed = new Set(led.map((source) => leaderIn(observer.view(source)))).size === 1;
  const isSmall = (visibleIn(seen.checks)?.length ?? Number.POSITIVE_INFINITY) <= WHOLE_UP_TO;
  const copies = new Map<boolean, Promise<Reading<CatalogCopy>>>();
  const differingAt = async (server: Source): Promise<CatalogComparison['differing']> => {
    // Other rules report a server without the common leader.
    if (leader === undefined || !isAgreed || !led.some(({ node }) => node === server.node)) return PENDING;
    const compareCopies = (isWhole: boolean) => {
      const ofLeader = copies.get(isWhole) ?? readCopy(round, leader, 'consistent', isWhole);
      copies.set(isWhole, ofLeader);
      return compare(round, { server, name: nameOf(server), leader }, isWhole, ofLeader);
    };
    const first = await compareCopies(isSmall);
    // A proxy, or the agent's own settings, may keep the request of the UI from Consul.
    return isSmall && gapOf(first)?.code === 'consul-api' ? await compareCopies(false) : first;
  };
  return await Promise.all(
    observer
      .servers(datacenter)
      .filter((server) => !peers.some(({ leader, node }) => leader && node === nameOf(server)))
      .map(async (server) => ({ datacenter, node: nameOf(server), differing: await differingAt(server) })),
  );
}
