/** Shares sshd's few sessions among all their users on one connection, in the order in which they ask. */

/**
 * - `command` ends by itself.
 * - `reusable` serves one request after another, and is closed between two if its session is needed.
 * - `relay` may need a command while it is open, which verifies its listener.
 * - `endless` follows events or a log, and is ended if nothing else would ever free a session.
 */
export type SessionUse = 'command' | 'reusable' | 'relay' | 'endless';

/** One of sshd's sessions, from before it is opened until sshd has freed it. */
export interface Slot {
  use: SessionUse;
  /** Closes the session if it can do without it now, and returns whether it did. */
  giveUp?: () => boolean;
}

interface Waiter {
  readonly use: SessionUse;
  readonly since: number;
  readonly settle: (outcome: Slot | undefined) => void;
}

const DEFAULT_MAX_SESSIONS = 10;
/** The last session is for the request whose answer shows that sshd has freed the closed ones. */
const DEFAULT_LIMIT = DEFAULT_MAX_SESSIONS - 1;
/** A lower limit is forgotten after this time, because a busy sshd can also refuse a session that it is about to have room for. */
const LOWER_LIMIT_MS = 10_000;
/** sshd frees a session only after it has handled everything that arrived with the close, including a request for the next one. */
const FREEING_MS = 50;
/** A busy sshd takes longer, so a closed session counts against its default until a later one has opened, or for this time. */
const SLOW_FREEING_MS = 2000;
/** How long running commands may hold up the queue before an idle session has to make room. */
const PATIENCE_MS = 1000;
const CHECK_MS = 100;
/** Longer than the default time limit of the commands that are ahead in the queue. */
const LONGEST_WAIT_MS = 60_000;

const isLasting = ({ use }: Pick<Slot, 'use'>): boolean => use === 'relay' || use === 'endless';

export class SessionBudget {
  readonly #slots = new Set<Slot>();
  readonly #maybeNotFreed = new Set<Slot>();
  readonly #waiters = new Set<Waiter>();
  #limit = DEFAULT_LIMIT;
  #forgetLimit: NodeJS.Timeout | undefined;
  #nextCheck: NodeJS.Timeout | undefined;
  #lastProgress = 0;

  /** The slots that are taken now. */
  get taken(): readonly Slot[] {
    return [...this.#slots];
  }

  /** The number of reusable sessions that leaves enough for commands. */
  get reusableShare(): number {
    return Math.max(1, Math.floor(this.#limit / 2));
  }

  /** Whether a reusable session should close instead of serving its next request. */
  get isStarving(): boolean {
    const next = [...this.#waiters].find(({ use }) => this.allows(use));
    if (next === undefined) return false;
    return !this.taken.some(({ use }) => use === 'command') || this.#hasLostPatience(next);
  }

  /** Returns whether this use has not reached its own limit. Lasting sessions leave a third of all to the others. */
  allows(use: SessionUse): boolean {
    const most = Math.max(1, Math.floor((this.#limit * 2) / 3));
    return !isLasting({ use }) || this.taken.filter(isLasting).length < most;
  }

  /** Returns a slot for a session that is opened ahead of need, if one is free and nobody waits. */
  takeUnwanted(): Slot | undefined {
    return this.#waiters.size === 0 && this.#hasRoom() ? this.#add('command') : undefined;
  }

  /** Waits for a slot; undefined if the signal aborts, or if none becomes free in time. */
  take(use: SessionUse, signal?: AbortSignal): Promise<Slot | undefined> {
    if (signal?.aborted === true) return Promise.resolve(undefined);
    return new Promise((resolve) => {
      const settle = (slot: Slot | undefined): void => {
        this.#waiters.delete(waiter);
        signal?.removeEventListener('abort', abort);
        resolve(slot);
      };
      const abort = (): void => settle(undefined);
      const waiter = { use, since: performance.now(), settle };
      signal?.addEventListener('abort', abort);
      this.#waiters.add(waiter);
      this.#serve();
    });
  }

  /** Frees the slot of a session that the host has closed, and then calls `freed`. */
  releaseSoon(slot: Slot, freed: () => void): void {
    slot.use = 'command';
    setTimeout(() => {
      this.#maybeNotFreed.add(slot);
      setTimeout(() => this.#maybeNotFreed.delete(slot), SLOW_FREEING_MS).unref();
      this.release(slot);
      freed();
    }, FREEING_MS).unref();
  }

  /** Returns the function to call when sshd has answered the request that is sent now. */
  noteRequest(): () => void {
    const closedBefore = [...this.#maybeNotFreed];
    return () => {
      for (const slot of closedBefore) this.#maybeNotFreed.delete(slot);
      this.#serve();
    };
  }

  release(slot: Slot): void {
    this.#slots.delete(slot);
    this.#serve();
  }

  /** Records that sshd refused a session while at most so many others were open. */
  lowerTo(open: number): void {
    this.#limit = Math.max(1, Math.min(this.#limit, open));
    clearTimeout(this.#forgetLimit);
    this.#forgetLimit = setTimeout(() => {
      this.#limit = DEFAULT_LIMIT;
    }, LOWER_LIMIT_MS).unref();
  }

  /** Ends all waits, because the connection is closed. */
  close(): void {
    for (const { settle } of this.#waiters) settle(undefined);
  }

  #hasRoom(): boolean {
    const { size } = this.#slots;
    return size < this.#limit && size + this.#maybeNotFreed.size < DEFAULT_MAX_SESSIONS;
  }

  #add(use: SessionUse): Slot {
    const slot = { use };
    this.#slots.add(slot);
    return slot;
  }

  #hasLostPatience({ since }: Waiter): boolean {
    return performance.now() - Math.max(since, this.#lastProgress) > PATIENCE_MS;
  }

  #serve(): void {
    for (const { use, since, settle } of this.#waiters) {
      if (this.#hasRoom() && this.allows(use)) {
        this.#lastProgress = performance.now();
        settle(this.#add(use));
      } else if (performance.now() - since > LONGEST_WAIT_MS) settle(undefined);
    }
    clearTimeout(this.#nextCheck);
    if (this.#waiters.size === 0) return;
    this.#nextCheck = setTimeout(() => this.#serve(), CHECK_MS);
    if (this.isStarving && this.#reclaim('reusable')) return;
    if ([...this.#waiters].some((waiter) => this.#isBlockedForever(waiter))) this.#reclaim('endless');
  }

  /** An endless stream never displaces another, or the two would take turns. */
  #isBlockedForever(waiter: Waiter): boolean {
    if (waiter.use === 'endless' || !this.#hasLostPatience(waiter)) return false;
    return this.allows(waiter.use)
      ? this.taken.every(isLasting)
      : !this.taken.some(({ use }) => use === 'relay');
  }

  /** Closes the newest session of this use that agrees. It then ends by itself, like a command. */
  #reclaim(use: SessionUse): boolean {
    const slot = this.taken.findLast((one) => one.use === use && one.giveUp?.() === true);
    if (slot === undefined) return false;
    slot.use = 'command';
    this.#lastProgress = performance.now();
    return true;
  }
}
