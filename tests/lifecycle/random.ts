/** Random choices that a seed determines. */
import { createHash } from 'node:crypto';

/** The same parts always give the same series of choices. */
export class SeededRandom {
  readonly #seed: string;
  #throws = 0;

  constructor(...parts: readonly (string | number)[]) {
    this.#seed = parts.join(' ');
  }

  /** Returns a whole number from 0 to `limit` − 1. */
  below(limit: number): number {
    this.#throws += 1;
    return createHash('sha256').update(`${this.#seed} ${this.#throws}`).digest().readUInt32BE(0) % limit;
  }

  coin(): boolean {
    return this.below(2) === 0;
  }

  /** @throws Error if there is nothing to choose from */
  pick<T>(items: readonly T[]): T {
    const item = items[this.below(items.length)];
    if (item === undefined) throw new Error('there is nothing to choose from');
    return item;
  }

  shuffled<T>(items: readonly T[]): T[] {
    const rest = [...items];
    return items.flatMap(() => rest.splice(this.below(rest.length), 1));
  }
}
