/** Temporary permission for the Consul UI or the key browser to make changes, granted by the user. */

/** Limited, so that write access ends even if the user forgets about it. */
export const CHANGES_MS = 15 * 60_000;

export class Changes {
  #until: number | null = null;
  #timer: NodeJS.Timeout | undefined;

  /** @param onEnd called when the time has expired */
  constructor(readonly onEnd: () => void) {}

  /**
   * Returns the end of the permission in milliseconds since the epoch; null: not allowed. Compares with the clock, because the timer does
   * not run while the computer sleeps.
   */
  get until(): number | null {
    return this.#until !== null && Date.now() < this.#until ? this.#until : null;
  }

  allow(): void {
    this.forbid();
    this.#until = Date.now() + CHANGES_MS;
    this.#timer = setTimeout(() => {
      this.forbid();
      this.onEnd();
    }, CHANGES_MS);
  }

  forbid(): void {
    clearTimeout(this.#timer);
    this.#until = null;
  }
}
