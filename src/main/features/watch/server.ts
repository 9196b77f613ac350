/** Polls one server for data that cannot block: its leader often, members and Raft configuration only if selected. */
import { answers, lastKnown, PENDING } from '../../../shared/live/evidence.js';
import type { Reading } from '../../../shared/reading.js';
import type { Observer, Source } from '../../engine/observe/observer.js';
import { askLeader, noteLeader, noteSelf, readMembership } from '../../engine/observe/servers.js';
import { backoffMs, Poller } from './poller.js';

/** Only failures faster than this are retried immediately, because they may be transient. */
const HICCUP_MS = 500;
export const BACKOFF = { longestBackoffMs: 2000 };
const IDLE_MS = 10_000;
/** The responses of a large cluster are large. */
const MS_PER_MEMBER = 2;

/** A server of the document is polled quickly, and soon given up for another. An address is the only way, and others may share it. */
export const paceOf = ({ role }: Source) =>
  role === 'server'
    ? { timeoutMs: 1500, leaderMs: 0, detailsMs: 200, statsMs: 2000 }
    : { timeoutMs: 10_000, leaderMs: 1000, detailsMs: 1000, statsMs: 10_000 };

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

  async #askLeader(signal: AbortSignal): Promise<number> {
    const { observer, source } = this;
    const { timeoutMs, leaderMs } = paceOf(source);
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
    return Math.max(
      leaderMs,
      this.#failures === 0 ? this.hooks.interval() : backoffMs(this.#failures, BACKOFF.longestBackoffMs),
    );
  }

  async #askDetails(signal: AbortSignal): Promise<number> {
    const { observer, source } = this;
    if (!this.detailed) {
      // Its earlier answers must not pass for current ones.
      observer.setView(source, { members: PENDING, raft: PENDING });
      return IDLE_MS;
    }
    const { state } = await readMembership(observer, source, signal);
    const count = lastKnown(observer.view(source).members)?.length ?? 0;
    return Math.max(paceOf(source).detailsMs + count * MS_PER_MEMBER, state === 'complete' ? 0 : 1000);
  }

  async #askStats(signal: AbortSignal): Promise<number> {
    const { observer, source } = this;
    await noteSelf(observer, source, await observer.read(source, signal, (api) => api.self()), signal);
    return paceOf(source).statsMs;
  }
}
