/** A part of the program that is loaded at its first use. Work that has to wait for it begins in the order in which it came. */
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

  /** Works with the part only if it is loaded or on its way: there is nothing to end in one that nobody has used. */
  ifWanted(work: (part: T) => void): void {
    if (this.#current !== undefined) work(this.#current);
    else void this.#loading?.then(work);
  }
}
