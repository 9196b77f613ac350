/** Polls one server for data that cannot block: its leader often, members and Raft configuration only if selected. */
import { answers, failureOf, lastKnown, PENDING } from '../../../shared/live/evidence.js';
import type { Reading } from '../../../shared/reading.js';
import type { Observer, Source } from '../../engine/observe/observer.js';
import { askLeader, noteLeader, noteSelf, readMembership } from '../../engine/observe/servers.js';
import { type Pace, pausesOf } from './pace.js';
import { backoffMs, Poller } from './poller.js';

/** Only failures faster than this are retried immediately, because they may be transient. */
const HICCUP_MS = 500;
export const BACKOFF = { longestBackoffMs: 2000 };
const IDLE_MS = 10_000;
/** The responses of a large cluster are large. */
const MS_PER_MEMBER = 2;

/** A server of the document is soon given up for another. An address is the only way. */
const timeoutOf = ({ role }: Source): number => (role === 'server' ? 1500 : 10_000);

export interface ServerHooks {
  /** Called after each leader poll. @param event it started or stopped answering, or reports another leader */
  asked(event: boolean): void;
  /** Milliseconds between leader polls. */
  interval(): number;
}

export class ServerWatch {
  readonly #leader = new Poller((signal) => this.#askLeader(signal), BACKOFF);
  readonly #details = new Poller((signal) => this.#askDetails(signal), BACKOFF);
  readonly #stats = new Poller((signal) => this.#askStats(signal), BACKOFF);
  /** Whether members and Raft configuration are read from this server. */
  detailed = false;
  #failures = 0;

  constructor(
    readonly observer: Observer,
    readonly source: Source,
    readonly pace: Pace,
    readonly hooks: ServerHooks,
  ) {}

  async run(signal: AbortSignal): Promise<void> {
    await Promise.all([this.#leader.run(signal), this.#details.run(signal), this.#stats.run(signal)]);
  }

  /** Polls immediately after an event that this server may know of, or that may have restored it. */
  kick(): void {
    if (!answers(this.observer.view(this.source))) this.#leader.kick();
    this.#details.kick();
  }

  /** Ends every pause. */
  kickAll(): void {
    for (const poller of [this.#leader, this.#details, this.#stats]) poller.kick();
  }

  async #askLeader(signal: AbortSignal): Promise<number> {
    const { observer, source } = this;
    const timeoutMs = timeoutOf(source);
    const ask = (): Promise<Reading<string>> => askLeader(observer, source, signal, { timeoutMs });
    const began = performance.now();
    let leader = await ask();
    if (
      leader.state !== 'complete' &&
      answers(observer.view(source)) &&
      performance.now() - began < HICCUP_MS
    )
      leader = await ask();
    this.hooks.asked(noteLeader(observer, source, leader));
    this.#failures = leader.state === 'complete' ? 0 : this.#failures + 1;
    const pauseMs =
      this.#failures === 0 ? this.hooks.interval() : backoffMs(this.#failures, BACKOFF.longestBackoffMs);
    return source.role === 'server' ? pauseMs : Math.max(pauseMs, pausesOf(source, true).leaderMs);
  }

  async #askDetails(signal: AbortSignal): Promise<number> {
    const { observer, source } = this;
    if (!this.detailed) {
      // Its earlier answers must not pass for current ones.
      observer.setView(source, { members: PENDING, raft: PENDING });
      return IDLE_MS;
    }
    const reading = await readMembership(observer, source, signal);
    const count = lastKnown(observer.view(source).members)?.length ?? 0;
    const hasFailed = failureOf(reading)?.cause === 'failed';
    const { detailsMs } = pausesOf(source, this.pace.isQuick || hasFailed);
    return Math.max(detailsMs + count * MS_PER_MEMBER, reading.state === 'complete' ? 0 : 1000);
  }

  async #askStats(signal: AbortSignal): Promise<number> {
    const { observer, source } = this;
    await noteSelf(observer, source, await observer.read(source, signal, (api) => api.self()), signal);
    return pausesOf(source, this.pace.isQuick).statsMs;
  }
}
