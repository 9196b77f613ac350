/** A part of the program that is loaded on first use. Calls that wait for it run in their original order. */
export class OnDemand<T> {
  readonly #load: () => Promise<T>;
  #loading: Promise<T> | undefined;
  #current: T | undefined;

  constructor(load: () => Promise<T>) {
    this.#load = load;
  }

  /** undefined until it is loaded. */
  get current(): T | undefined {
    return this.#current;
  }

  /** Loads the part if necessary, and works with it. */
  use<R>(work: (part: T) => R | Promise<R>): Promise<R> {
    this.#loading ??= this.#load().then((part) => {
      this.#current = part;
      return part;
    });
    return this.#loading.then(work);
  }

  /** Runs `work` only if the part is loaded or loading; an unused part has nothing to clean up. */
  ifLoaded(work: (part: T) => void): void {
    if (this.#current !== undefined) work(this.#current);
    else void this.#loading?.then(work);
  }
}
