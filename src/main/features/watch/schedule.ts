/** Decides when the background watch looks again: at each heartbeat, when a change has had its time to settle, or soon after a container has failed. */
import { pause, stopIfAborted } from '../../lib/wait.js';
import { FailureAlarm } from './failure-alarm.js';

export const HEARTBEAT_MS = 5000;
/** After an exit, the registrar records it, and Docker restarts the container or removes it. */
const AFTER_EXIT_MS = 1000;
/** A timer can end a little early. */
const MARGIN_MS = 20;

export class Schedule {
  #woken = new AbortController();
  readonly alarm = new FailureAlarm(() => this.#woken.abort());
  /** A check after the alarm can come before the registrar's record, so a second one follows. */
  #owedChecks = 0;
  #last = { began: Number.NEGATIVE_INFINITY, ended: Number.NEGATIVE_INFINITY, holdsMs: 0 };

  /** @param restMs the shortest time between two full checks */
  constructor(private readonly restMs: number) {}

  /** Returns whether a full check is due now. @param hasCause something suggests a change */
  isDue(hasCause: boolean): boolean {
    if (this.alarm.hasRung) this.#owedChecks = 2;
    this.alarm.reset();
    const { ended, holdsMs } = this.#last;
    return performance.now() - ended >= (hasCause || this.#owedChecks > 0 ? this.restMs : holdsMs);
  }

  checked(began: number, holdsMs: number): void {
    this.#owedChecks = Math.max(0, this.#owedChecks - 1);
    this.#last = { began, ended: performance.now(), holdsMs };
  }

  /** @throws RaftyardError cancelled */
  async wait(isSettling: boolean, context: { readonly signal?: AbortSignal | undefined }): Promise<void> {
    const until = (time: number): Promise<void> => {
      const earliest = Math.max(time, this.#last.ended + this.restMs);
      return pause(Math.max(0, Math.min(HEARTBEAT_MS, earliest - performance.now())) + MARGIN_MS, context);
    };
    // The time runs from the start of a check, so that a distant cluster is not told late by the length of two.
    if (isSettling) return await until(this.#last.began + HEARTBEAT_MS);
    this.#woken = new AbortController();
    const wake = (): void => this.#woken.abort();
    context.signal?.addEventListener('abort', wake, { once: true });
    if (!this.alarm.hasRung && !context.signal?.aborted)
      await pause(HEARTBEAT_MS, { signal: this.#woken.signal }).catch(() => undefined);
    context.signal?.removeEventListener('abort', wake);
    stopIfAborted(context);
    if (this.alarm.hasRung) await until(performance.now() + AFTER_EXIT_MS);
  }
}
