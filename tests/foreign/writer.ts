/** The judge of an adoption: an application that was there before, with its own token. */
import { Application } from '../lifecycle/application.js';
import type { Machine } from '../lifecycle/machine.js';

export class Writer extends Application {
  #last = 0;
  #longest = 0;

  #endPause(): void {
    this.#longest = Math.max(this.#longest, Date.now() - this.#last);
    this.#last = Date.now();
  }

  override async write(machine: Machine): Promise<void> {
    await super.write(machine);
    this.#endPause();
  }

  /** Writes through these hosts during `work`. Returns the longest time in which no agent acknowledged a write, in milliseconds. */
  async pauseDuring(machines: readonly Machine[], work: () => Promise<unknown>): Promise<number> {
    [this.#last, this.#longest] = [Date.now(), 0];
    await this.writingWhile(
      () => machines,
      async () => {
        await work();
        this.#endPause();
      },
    );
    return this.#longest;
  }
}
