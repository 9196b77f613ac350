/** The containers of the hosts that are on screen. All components share one poll, which reads only those hosts. */
import { useEffect } from 'react';
import { create } from 'zustand';
import { useShallow } from 'zustand/shallow';
import { knownCrashesAt, type SeenContainers } from '../../shared/capabilities/registrar/live/crashes.js';
import type { Listing } from '../../shared/capabilities/registrar/live/host-workloads.js';
import { groupBy } from '../../shared/group-by.js';
import { isNewNode } from '../../shared/live/deployed.js';
import type { LiveNode } from '../../shared/live/types.js';
import { allNodes } from '../../shared/topology/index.js';
import { call, listen } from '../lib/ipc.js';
import { onNewClusterId } from './cluster-id.js';
import { can } from './connection.js';
import { useDocument } from './document.js';
import { useLive } from './live.js';
import { isInView, useTabs } from './tabs.js';

/** The watch reports changes of containers. This poll finds what it cannot see, such as a changed firewall rule. */
const POLL_MS = 60_000;
/** Nothing reports that a read which has failed would now succeed. */
const RETRY_MS = 10_000;
/** A read inspects every container of a host, so unchanged hosts are read less often if there are many. */
const POLL_PER_HOST_MS = 250;
/** While the user pans, hosts come into view one after another. */
const SETTLE_MS = 300;
/** A flapping check must not cause reads back to back. */
const REST_MS = 1500;

interface Listings {
  /** The current answers of the hosts on screen. */
  readonly listings: ReadonlyMap<string, Listing>;
  /** What each host listed when it last could be read. It outlasts a failed read, and a visit to another page. */
  readonly lastRead: ReadonlyMap<string, SeenContainers>;
}

export const useListings = create<Listings>(() => ({ listings: new Map(), lastRead: new Map() }));

const forgetLastRead = (): void => useListings.setState({ lastRead: new Map() });
onNewClusterId(forgetLastRead);
useDocument.subscribe(({ key }, before) => key !== before.key && forgetLastRead());

/** The number of components that want each host. */
const users = new Map<string, number>();
/** `sweep` makes all hosts due. */
const isScheduled = { read: false, sweep: false, retry: false };
let reading: 'no' | 'yes' | 'outdated' = 'no';
let endedAt = Number.NEGATIVE_INFINITY;
/** The facts of each host when its last read began. A host is read if they have changed, or are absent. */
const factsAtRead = new Map<string, string>();
/** Changes whenever the listings are dropped, so that an answer from before is dropped too. */
let generation = 0;
let unfollow: (() => void) | undefined;

/** Returns the node of each wanted host that is deployed. */
function wantedNodes(): Map<string, LiveNode> {
  const { watching, liveState } = useLive.getState();
  const topology = useDocument.getState().valid?.topology;
  if (!watching || liveState === null || topology === undefined || !can('containers')) return new Map();
  const live = new Map(liveState.datacenters.flatMap(({ nodes }) => nodes.map((one) => [one.name, one])));
  return new Map(
    allNodes(topology).flatMap(({ host, node: { name } }) => {
      const node = users.has(host.name) ? live.get(name) : undefined;
      const isPending = node?.status === 'none' && node.container === null;
      return node === undefined || isPending || isNewNode(node) ? [] : [[host.name, node] as const];
    }),
  );
}

/** Returns what the live state says about each of these hosts. When it changes, the host's containers probably have. */
function liveFacts(nodes: ReadonlyMap<string, LiveNode>): Map<string, string> {
  const { services = [], problems = [] } = useLive.getState().liveState ?? {};
  const names = new Set([...nodes.values()].map(({ name }) => name));
  const instances = services.flatMap((service) => service.instances.filter(({ node }) => names.has(node)));
  const instancesOn = groupBy(instances, ({ node }) => node);
  const problemsOn = groupBy(problems, ({ host = '' }) => host);
  const factsOf = (host: string, { name, status, container }: LiveNode) => [
    [name, status, container],
    instancesOn
      .get(name)
      ?.map(({ id, maintenance, checks }) => [id, maintenance, checks.map((check) => check.status)]),
    problemsOn.get(host)?.map((problem) => [problem.code, problem.container]),
  ];
  return new Map([...nodes].map(([host, node]) => [host, JSON.stringify(factsOf(host, node))]));
}

/** Keeps only the listings of these hosts. One that has not changed keeps its identity, so that its components do not render again. */
function store(hosts: readonly string[], read: ReadonlyMap<string, Listing> = new Map()): void {
  const before = useListings.getState();
  const lastRead = new Map(before.lastRead);
  const listings = new Map<string, Listing>();
  for (const host of hosts) {
    const [now, old] = [read.get(host), before.listings.get(host)];
    const isUnchanged = now === undefined || JSON.stringify(old) === JSON.stringify(now);
    const listing = isUnchanged ? old : now;
    if (listing !== undefined) listings.set(host, listing);
    if (typeof listing === 'object') lastRead.set(host, listing);
  }
  // A host that is on screen, but is left out of a running watch, is no longer deployed.
  const { watching, liveState } = useLive.getState();
  if (watching && liveState !== null) {
    const deployed = wantedNodes();
    for (const host of users.keys()) if (!deployed.has(host)) lastRead.delete(host);
  }
  for (const host of factsAtRead.keys()) if (!listings.has(host)) factsAtRead.delete(host);
  useListings.setState({ listings, lastRead });
}

async function readHosts(
  due: readonly string[],
  nodes: ReadonlyMap<string, LiveNode>,
): Promise<Map<string, Listing>> {
  const { liveState } = useLive.getState();
  // The live view already knows that Docker cannot be queried on the others.
  const hosts = due.filter((host) => nodes.get(host)?.container !== null);
  const answer = hosts.length === 0 ? null : await call('live:containers', { hosts }).catch(() => null);
  const listings = new Map<string, Listing>(due.map((host) => [host, 'failed']));
  for (const listing of answer?.hosts ?? [])
    if (listing.registrar !== 'unknown' && liveState !== null)
      listings.set(listing.host, { ...listing, knownCrashes: knownCrashesAt(liveState, listing) });
  return listings;
}

async function poll(): Promise<void> {
  if (users.size === 0) {
    unfollow?.();
    unfollow = undefined;
    return store([]);
  }
  if (!isInView()) return;
  const [nodes, began] = [wantedNodes(), generation];
  const due = new Map([...liveFacts(nodes)].filter(([host, facts]) => factsAtRead.get(host) !== facts));
  for (const [host, facts] of due) factsAtRead.set(host, facts);
  reading = 'yes';
  const read = await readHosts([...due.keys()], nodes);
  if (began === generation) store([...nodes.keys()], read);
  else factsAtRead.clear();
  endedAt = performance.now();
  const isOutdated = reading !== 'yes';
  reading = 'no';
  if (isOutdated) readSoon();
  if (!isScheduled.sweep) setTimeout(readAll, Math.max(POLL_MS, nodes.size * POLL_PER_HOST_MS));
  isScheduled.sweep = true;
  if (isScheduled.retry || incompleteHosts().length === 0) return;
  isScheduled.retry = true;
  setTimeout(readIncomplete, RETRY_MS);
}

const incompleteHosts = (): string[] =>
  [...useListings.getState().listings].flatMap(([host, listing]) =>
    listing === 'failed' || listing.problem !== undefined ? host : [],
  );

function readIncomplete(): void {
  isScheduled.retry = false;
  for (const host of incompleteHosts()) refreshHostContainers(host);
}

function readIn(ms: number): void {
  if (reading !== 'no') {
    reading = 'outdated';
    return;
  }
  // Changes in quick succession must not postpone the read.
  if (isScheduled.read) return;
  isScheduled.read = true;
  setTimeout(() => {
    isScheduled.read = false;
    void poll();
  }, ms);
}

const readSoon = (): void => readIn(Math.max(SETTLE_MS, endedAt + REST_MS - performance.now()));

function readAll(): void {
  isScheduled.sweep = false;
  factsAtRead.clear();
  readIn(0);
}

/** Reads a host soon, or else all wanted hosts, because their containers have changed. */
export function refreshHostContainers(host?: string): void {
  if (host === undefined) factsAtRead.clear();
  else factsAtRead.delete(host);
  readSoon();
}

/** Follows what decides when to read. Returns the function that ends this. */
function follow(): () => void {
  let facts = '';
  const stopLive = useLive.subscribe(({ watching, liveState }, before) => {
    if (liveState === before.liveState && watching === before.watching) return;
    if (!watching || liveState === null) {
      generation += 1;
      store([]);
    }
    if (users.size === 0 || !isInView()) return;
    const now = JSON.stringify([...liveFacts(wantedNodes())]);
    if (now !== facts) readSoon();
    facts = now;
  });
  let wasInView = isInView();
  const onVisibility = (): void => {
    if (isInView() && !wasInView) refreshHostContainers();
    wasInView = isInView();
  };
  const stopChanges = listen('live:containers-changed', ({ host }) => refreshHostContainers(host));
  const stopTabs = useTabs.subscribe(onVisibility);
  document.addEventListener('visibilitychange', onVisibility);
  return () => {
    stopLive();
    stopChanges();
    stopTabs();
    document.removeEventListener('visibilitychange', onVisibility);
  };
}

/** Includes a host in the poll. Returns the function that ends this. */
export function wantContainers(host: string): () => void {
  unfollow ??= follow();
  const isNew = !users.has(host);
  users.set(host, (users.get(host) ?? 0) + 1);
  if (isNew && !useListings.getState().listings.has(host)) readSoon();
  return () => {
    const others = (users.get(host) ?? 1) - 1;
    if (others > 0) {
      users.set(host, others);
      return;
    }
    users.delete(host);
    // Its listing is no longer renewed, so it must not count as current.
    readSoon();
  };
}

/** Returns a host's current answer, or its last one while it is being read again. */
export const shownListing = (
  { listings, lastRead }: Listings,
  host: string,
  watching: boolean,
): Listing | undefined => listings.get(host) ?? (watching ? lastRead.get(host) : undefined);

/** Returns the containers of a host, or `failed` if they cannot be read; undefined if they are not wanted, not deployed or not read yet. */
export function useHostContainers(host: string | undefined, wanted: boolean): Listing | undefined {
  const name = wanted ? host : undefined;
  useEffect(() => (name === undefined ? undefined : wantContainers(name)), [name]);
  const watching = useLive((state) => state.watching);
  return useListings((state) => (name === undefined ? undefined : shownListing(state, name, watching)));
}

/** Like {@link useHostContainers}, for several hosts. The result lacks those that are not read. */
export function useContainersOf(hosts: readonly string[]): ReadonlyMap<string, Listing> {
  useEffect(() => {
    const ends = hosts.map(wantContainers);
    return () => {
      for (const end of ends) end();
    };
  }, [hosts]);
  const watching = useLive((state) => state.watching);
  return useListings(
    useShallow((state) => {
      const shown = new Map<string, Listing>();
      for (const host of hosts) {
        const listing = shownListing(state, host, watching);
        if (listing !== undefined) shown.set(host, listing);
      }
      return shown;
    }),
  );
}
