/** Watches one datacenter: polls all servers for the leader and two for details, and reads one with blocking queries. */

import { answers, failureOf, lastKnown, PENDING, type ServerView } from '../../../shared/live/evidence.js';
import { leaderIn } from '../../../shared/live/merge.js';
import { visibleIn } from '../../../shared/reading.js';
import { addressOf, canonicalAddress } from '../../../shared/values/index.js';
import { readAutopilot, readPermissions, selectReader } from '../../engine/observe/datacenter.js';
import type { Observer, Source } from '../../engine/observe/observer.js';
import { CALM, Pace, pausesOf } from './pace.js';
import { Poller } from './poller.js';
import { readFrom } from './reader.js';
import { BACKOFF, ServerWatch } from './server.js';

/** Further servers are polled less often. */
const QUICK_SERVERS = 5;
const RETRY_MS = 150;
/** Poll interval for a server that is about to notice that its leader is gone. */
const HURRIED_MS = 10;
/**
 * Longer than leader failure detection with Consul's default timing. An unresponsive leader that is still reported after this time is cut
 * off only from this computer.
 */
const HURRY_FOR_MS = 15_000;
const DETAILED_SERVERS = 2;
const PERMISSIONS_MS = 10_000;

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
  const present = servers.find((view) => view.node === current && answers(view));
  if (present !== undefined && leaderIn(present) === '' && now - present.leaderSince < ELECTION_MS)
    return current;
  const answering = servers.filter(answers);
  const led = answering.filter((view) => leaderIn(view) !== '');
  const good = led.length > 0 ? led : answering;
  if (good.some((view) => view.node === current)) return current;
  const follower = good.find((view) => (lastKnown(view.self)?.stats?.lastContactMs ?? 0) > 0);
  return (follower ?? good[0])?.node ?? null;
}

/**
 * Returns the pause before a server is polled for its leader again. A failed leader stops responding before the others notice; only then
 * are they polled rapidly.
 * @param addresses of the servers, by node
 * @param now milliseconds since the epoch
 * @param usualMs the pause of the current pace
 */
export function leaderPollMs(
  servers: readonly ServerView[],
  node: string,
  addresses: ReadonlyMap<string, string>,
  now: number,
  usualMs: number,
): number {
  const quick = servers.filter(answers).slice(0, QUICK_SERVERS);
  const asked = quick.find((view) => view.node === node);
  if (asked === undefined) return CALM.leaderMs;
  const leader = servers.find((view) => addresses.get(view.node) === addressOf(leaderIn(asked)));
  return leader && failureOf(leader.leader) && now - (leader.answeredAt ?? 0) < HURRY_FOR_MS
    ? HURRIED_MS
    : usualMs;
}

/** Watches the servers of one datacenter, and reads nodes and checks from one of them. */
export class DatacenterWatch {
  readonly #watches: readonly ServerWatch[];
  readonly #pace = new Pace(() => {
    for (const watch of this.#watches) watch.kickAll();
    this.#autopilotPoller?.kick();
  });
  #autopilotPoller: Poller | undefined;
  #reader: AbortController | null = null;
  #reading: Promise<unknown> = Promise.resolve();

  /**
   * @param onReachability called when a server starts or stops answering
   * @param expectsEvents returns whether a change or a lab is running
   */
  constructor(
    readonly observer: Observer,
    readonly name: string,
    readonly onReachability: (node: string) => void,
    readonly expectsEvents: () => boolean,
  ) {
    const sources = observer.servers(name);
    const addresses = new Map(sources.map(({ node, link }) => [node, canonicalAddress(link.host.advertise)]));
    this.#watches = sources.map(
      (source) =>
        new ServerWatch(observer, source, this.#pace, {
          asked: (event) => this.#asked(source.node, event),
          interval: () => {
            const { leaderMs } = pausesOf(source, this.#pace.isQuick);
            return leaderPollMs(
              observer.datacenter(name).servers,
              source.node,
              addresses,
              Date.now(),
              leaderMs,
            );
          },
        }),
    );
  }

  /** Polls until the signal aborts. */
  async run(signal: AbortSignal): Promise<void> {
    const stop = (): void => this.#reader?.abort();
    signal.addEventListener('abort', stop, { once: true });
    await Promise.all(this.#watches.map((watch) => watch.run(signal)));
    stop();
    await this.#reading;
  }

  /** Polls a node immediately, because its agent may have started or stopped. */
  kick(node: string): void {
    this.#pace.quicken();
    this.#watches.find(({ source }) => source.node === node)?.kick();
  }

  #asked(node: string, event: boolean): void {
    if (event || this.expectsEvents()) this.#pace.quicken();
    const { servers, readingFrom } = this.observer.datacenter(this.name);
    const reader = chooseReader(servers, readingFrom, Date.now());
    if (!event && reader === readingFrom) return;
    this.onReachability(node);
    const rank = (view: ServerView): number => (view.node === reader ? 0 : leaderIn(view) === '' ? 2 : 1);
    const detailed = servers
      .filter(answers)
      .sort((a, b) => rank(a) - rank(b))
      .slice(0, DETAILED_SERVERS);
    for (const watch of this.#watches) {
      watch.detailed = detailed.some((view) => view.node === watch.source.node);
      watch.kick();
    }
    if (reader === readingFrom) return;
    selectReader(this.observer, this.name, reader);
    this.#read(this.#watches.find(({ source }) => source.node === reader)?.source);
  }

  #read(source: Source | undefined): void {
    this.#reader?.abort();
    if (source === undefined) return;
    this.#reader = new AbortController();
    const { signal } = this.#reader;
    this.#autopilotPoller = this.#autopilot(source);
    const polls = [
      readFrom(this.observer, source, signal, () => this.#pace.quicken()),
      this.#permissions(source).run(signal),
      this.#autopilotPoller.run(signal),
    ];
    this.#reading = Promise.all([this.#reading, ...polls]).then(() => undefined);
  }

  /** Reads the lists again when the token's policies have changed, which ends no blocking query. */
  #permissions(source: Source): Poller {
    const { observer, name } = this;
    let failed = false;
    let filtered = false;
    return new Poller(async (signal) => {
      const permissions = await readPermissions(
        observer,
        source,
        await observer.read(source, signal, (api) => api.self()),
        signal,
      );
      // One failure is normal when a server restarts.
      failed = !failed && permissions.state !== 'complete';
      if (failed) return RETRY_MS;
      const { permissions: before, checks } = observer.datacenter(name);
      observer.set(name, { permissions });
      const [old, now] = [lastKnown(before), visibleIn(permissions)];
      if ((old && now && old.join() !== now.join()) || (filtered && checks.state === 'complete')) {
        observer.set(name, { checks: PENDING, instances: PENDING });
        this.#read(source);
      }
      filtered = checks.state === 'partial';
      return now?.includes('operator:read') ? PERMISSIONS_MS : pausesOf(source, true).statsMs;
    }, BACKOFF);
  }

  /** A busy server misses autopilot's threshold now and then, so its verdict counts when it is repeated. */
  #autopilot(source: Source): Poller {
    let wasGood = true;
    return new Poller(async (signal) => {
      const autopilot = await readAutopilot(this.observer, source, signal);
      const isGood = visibleIn(autopilot)?.length === 0;
      if (isGood || !wasGood) this.observer.set(this.name, { autopilot });
      const needsRepeat = wasGood && !isGood;
      wasGood = isGood;
      return pausesOf(source, this.#pace.isQuick || needsRepeat).statsMs;
    }, BACKOFF);
  }
}
