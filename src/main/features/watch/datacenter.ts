/** Watches one datacenter: polls all servers for the leader and two for details, and reads one with blocking queries. */

import { setMaxListeners } from 'node:events';
import { RaftyardError } from '../../../shared/errors.js';
import type { ObservedDatacenter, ServerView } from '../../../shared/live/index.js';
import { msg } from '../../../shared/text/index.js';
import { addressOf, canonicalAddress } from '../../../shared/values/index.js';
import { readFrom, type Update } from './reader.js';
import { ServerWatch, type WatchedServer } from './server.js';

/** Further servers are polled less often. */
const QUICK_SERVERS = 5;
const QUICK_MS = 150;
const SLOW_MS = 1000;
/** Poll interval for a server that is about to notice that its leader is gone. */
const HURRIED_MS = 10;
/**
 * Longer than leader failure detection with Consul's default timing. An unresponsive leader that is still reported after this time is cut
 * off only from this computer.
 */
const HURRY_FOR_MS = 15_000;
const DETAILED_SERVERS = 2;

export interface DatacenterHooks {
  seen(): ObservedDatacenter;
  update(change: (datacenter: ObservedDatacenter) => ObservedDatacenter, material: boolean): void;
  /** A server started or stopped answering. */
  reachabilityChanged(node: string): void;
}

/** Elections are faster; a server without a leader for longer is partitioned. */
const ELECTION_MS = 3000;

/**
 * Returns the server to read from: the current one while it responds (and has a leader, if others have had one for a while); else
 * preferably a follower, because the leader is the most likely to fail. null if none responds.
 * @param now milliseconds since the epoch
 */
export function chooseReader(
  servers: readonly ServerView[],
  current: string | null,
  now: number,
): string | null {
  const present = servers.find((view) => view.node === current && view.answering === true);
  if (present !== undefined && present.leader === '' && now - present.leaderSince < ELECTION_MS)
    return current;
  const answering = servers.filter((view) => view.answering === true);
  const led = answering.filter((view) => view.leader !== '');
  const good = led.length > 0 ? led : answering;
  if (good.some((view) => view.node === current)) return current;
  const follower = good.find((view) => (view.stats?.lastContactMs ?? 0) > 0);
  return (follower ?? good[0])?.node ?? null;
}

/**
 * Returns the pause before a server is polled for its leader again. A failed leader stops responding before the others notice; only then
 * are they polled rapidly.
 * @param addresses of the servers, by node
 * @param now milliseconds since the epoch
 */
export function leaderPollMs(
  servers: readonly ServerView[],
  node: string,
  addresses: ReadonlyMap<string, string>,
  now: number,
): number {
  const quick = servers.filter((view) => view.answering === true).slice(0, QUICK_SERVERS);
  const asked = quick.find((view) => view.node === node);
  if (asked === undefined) return SLOW_MS;
  const leader = servers.find((view) => addresses.get(view.node) === addressOf(asked.leader));
  return leader?.answering === false && now - (leader.answeredAt ?? 0) < HURRY_FOR_MS ? HURRIED_MS : QUICK_MS;
}

/** Watches the servers of one datacenter, and reads nodes and checks from one of them. */
export class DatacenterWatch {
  readonly #watches: readonly ServerWatch[];
  #signal: AbortSignal = AbortSignal.abort();
  #reader: AbortController | null = null;
  #reading: Promise<void> = Promise.resolve();

  constructor(
    readonly servers: readonly WatchedServer[],
    readonly hooks: DatacenterHooks,
  ) {
    const addresses = new Map(servers.map(({ node, link }) => [node, canonicalAddress(link.host.advertise)]));
    this.#watches = servers.map((server) => {
      const view = (): ServerView => this.#view(server.node);
      return new ServerWatch(server, {
        view,
        update: (change, material) =>
          hooks.update(
            (seen) => ({
              ...seen,
              servers: seen.servers.map((entry) => (entry.node === server.node ? change(entry) : entry)),
            }),
            material,
          ),
        asked: (event) => this.#asked(server.node, event),
        interval: () => leaderPollMs(hooks.seen().servers, server.node, addresses, Date.now()),
      });
    });
  }

  /** Polls until the signal aborts. */
  async run(signal: AbortSignal): Promise<void> {
    this.#signal = signal;
    await Promise.all(this.#watches.map((watch) => watch.run(signal)));
    this.#stopReading();
    await this.#reading;
  }

  /** Polls a node immediately, because its agent may have started or stopped. */
  kick(node: string): void {
    this.#watches.find((watch) => watch.server.node === node)?.kick();
  }

  /** Returns the server that the datacenter is read from, with the datacenter's name; undefined if none answers. */
  reader(): { readonly name: string; readonly server: WatchedServer } | undefined {
    const { name, readingFrom } = this.hooks.seen();
    const server = this.servers.find((entry) => entry.node === readingFrom);
    return server === undefined ? undefined : { name, server };
  }

  #view(node: string): ServerView {
    const view = this.hooks.seen().servers.find((entry) => entry.node === node);
    if (view === undefined) throw new RaftyardError('internal', msg`no node ${node} in the document`);
    return view;
  }

  #asked(node: string, event: boolean): void {
    if (this.#signal.aborted) return;
    const { servers, readingFrom } = this.hooks.seen();
    const reader = chooseReader(servers, readingFrom, Date.now());
    if (!event && reader === readingFrom) return;
    this.hooks.reachabilityChanged(node);
    const detailed = servers
      .filter((view) => view.answering === true)
      .sort((a, b) => Number(b.node === reader) - Number(a.node === reader))
      .slice(0, DETAILED_SERVERS)
      .map((view) => view.node);
    for (const watch of this.#watches) {
      watch.detailed = detailed.includes(watch.server.node);
      watch.kick();
    }
    if (reader === readingFrom && this.#reader !== null) return;
    this.#stopReading();
    if (reader !== readingFrom) this.hooks.update((seen) => ({ ...seen, readingFrom: reader }), true);
    const server = this.servers.find((entry) => entry.node === reader);
    if (server !== undefined) this.#read(server);
  }

  #read(server: WatchedServer): void {
    const own = new AbortController();
    setMaxListeners(0, own.signal);
    this.#reader = own;
    const update: Update = (change) => {
      if (!own.signal.aborted) this.hooks.update(change, true);
    };
    const before = this.#reading;
    this.#reading = Promise.all([before, readFrom(server, update, own.signal)]).then(() => undefined);
  }

  #stopReading(): void {
    this.#reader?.abort();
    this.#reader = null;
  }
}
