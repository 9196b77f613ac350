/** Long computations that can be interrupted, because input reaches the window through the main process. Pure. */

/** A computation that yields where other work may run. */
export type Steps<T> = Generator<void, T, void>;

/** Runs all steps without a pause. */
export function atOnce<T>(steps: Steps<T>): T {
  for (;;) {
    const step = steps.next();
    if (step.done) return step.value;
  }
}

const ITEMS_PER_STEP = 250;

/** Like `map`, with a step for every few items. */
export function* mapSteps<T, U>(items: readonly T[], map: (item: T) => U): Steps<U[]> {
  const all: U[] = [];
  for (let at = 0; at < items.length; at += ITEMS_PER_STEP) {
    all.push(...items.slice(at, at + ITEMS_PER_STEP).map((item) => map(item)));
    yield;
  }
  return all;
}
