/** The containers of the hosts that are on screen. All components share one poll, which reads only those hosts. */
import { useEffect } from 'react';
import { create } from 'zustand';
import { useShallow } from 'zustand/shallow';
import type { HostContainers } from '../../shared/capabilities/registrar/live/containers.js';
import { isNewNode } from '../../shared/live/deployed.js';
import type { LiveNode } from '../../shared/live/types.js';
import { allNodes } from '../../shared/topology/index.js';
import { call } from '../lib/ipc.js';
import { can } from './connection.js';
import { useDocument } from './document.js';
import { useLive } from './live.js';
import { isInView, useTabs } from './tabs.js';

export type Listing = HostContainers | 'failed';

const POLL_MS = 10_000;
/** While the user pans, hosts come into view one after another. */
const SETTLE_MS = 300;
/** A flapping check must not cause reads back to back. */
const REST_MS = 1500;

export const useListings = create<{ readonly listings: ReadonlyMap<string, Listing> }>(() => ({
  listings: new Map(),
}));

/** The number of components that want each host. */
const users = new Map<string, number>();
let timer: ReturnType<typeof setTimeout> | undefined;
let reading: 'no' | 'yes' | 'outdated' = 'no';
let last = { endedAt: Number.NEGATIVE_INFINITY, facts: '' };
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

/** Returns what the live state says about the wanted hosts. When it changes, their containers probably have. */
function liveFacts(nodes = wantedNodes()): string {
  const { services = [], problems = [] } = useLive.getState().liveState ?? {};
  const names = new Set([...nodes.values()].map(({ name }) => name));
  return JSON.stringify([
    [...nodes.values()].map(({ name, status, container }) => [name, status, container]),
    services.flatMap(({ instances }) =>
      instances.flatMap(({ node, id, checks, maintenance }) =>
        names.has(node) ? [[node, id, maintenance, checks.map(({ status }) => status)]] : [],
      ),
    ),
    problems.flatMap(({ host = '', code, container }) => (nodes.has(host) ? [[host, code, container]] : [])),
  ]);
}

/** Replaces all listings. One that has not changed keeps its identity, so that its components do not render again. */
function store(hosts: Iterable<string>, read: readonly HostContainers[]): void {
  const before = useListings.getState().listings;
  const found = new Map(read.map((one) => [one.host, one]));
  const listings = [...hosts].map((host): [string, Listing] => {
    const [now, old] = [found.get(host), before.get(host)];
    if (now === undefined || now.registrar === 'unknown') return [host, 'failed'];
    return [host, old !== undefined && JSON.stringify(old) === JSON.stringify(now) ? old : now];
  });
  useListings.setState({ listings: new Map(listings) });
}

function readIn(ms: number): void {
  clearTimeout(timer);
  timer = setTimeout(() => void poll(), ms);
}

async function poll(): Promise<void> {
  if (users.size === 0) {
    unfollow?.();
    unfollow = undefined;
    return store([], []);
  }
  if (!isInView()) return;
  const [nodes, began] = [wantedNodes(), generation];
  // The live view already knows that Docker cannot be queried on the others.
  const hosts = [...nodes].flatMap(([host, { container }]) => (container === null ? [] : host));
  last = { ...last, facts: liveFacts(nodes) };
  reading = 'yes';
  const answer = hosts.length === 0 ? null : await call('live:containers', { hosts }).catch(() => null);
  if (began === generation) store(nodes.keys(), answer?.hosts ?? []);
  last = { ...last, endedAt: performance.now() };
  readIn(reading === 'yes' ? POLL_MS : SETTLE_MS);
  reading = 'no';
}

/** Reads the wanted hosts soon, because their containers have changed. */
export function refreshHostContainers(): void {
  if (reading === 'no') readIn(Math.max(SETTLE_MS, last.endedAt + REST_MS - performance.now()));
  else reading = 'outdated';
}

/** Follows what decides when to read. Returns the function that ends this. */
function follow(): () => void {
  const stopLive = useLive.subscribe(({ watching, liveState }, before) => {
    if (liveState === before.liveState && watching === before.watching) return;
    if (!watching || liveState === null) {
      generation += 1;
      store([], []);
    }
    if (users.size === 0 || !isInView()) return;
    const facts = liveFacts();
    if (facts === last.facts) return;
    last = { ...last, facts };
    refreshHostContainers();
  });
  let wasInView = isInView();
  const onVisibility = (): void => {
    if (isInView() && !wasInView) refreshHostContainers();
    wasInView = isInView();
  };
  const stopTabs = useTabs.subscribe(onVisibility);
  document.addEventListener('visibilitychange', onVisibility);
  return () => {
    stopLive();
    stopTabs();
    document.removeEventListener('visibilitychange', onVisibility);
  };
}

/** Includes a host in the poll. Returns the function that ends this. */
export function wantContainers(host: string): () => void {
  unfollow ??= follow();
  const isNew = !users.has(host);
  users.set(host, (users.get(host) ?? 0) + 1);
  if (isNew && !useListings.getState().listings.has(host)) refreshHostContainers();
  return () => {
    const others = (users.get(host) ?? 1) - 1;
    if (others === 0) users.delete(host);
    else users.set(host, others);
  };
}

/** Returns the containers of a host, or `failed` if they cannot be read; undefined if they are not wanted, not deployed or not read yet. */
export function useHostContainers(host: string | undefined, wanted: boolean): Listing | undefined {
  const name = wanted ? host : undefined;
  useEffect(() => (name === undefined ? undefined : wantContainers(name)), [name]);
  return useListings(({ listings }) => (name === undefined ? undefined : listings.get(name)));
}

/** Like {@link useHostContainers}, for several hosts. The result lacks those that are not read. */
export function useContainersOf(hosts: readonly string[]): ReadonlyMap<string, Listing> {
  useEffect(() => {
    const ends = hosts.map(wantContainers);
    return () => {
      for (const end of ends) end();
    };
  }, [hosts]);
  return useListings(
    useShallow(({ listings }) => new Map([...listings].filter(([host]) => hosts.includes(host)))),
  );
}
