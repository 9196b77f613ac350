/** Chooses the next operation so that ordered pairs that have not passed yet are covered soon. Pure. */
import type { SeededRandom } from './random.js';
import { type Operation, type Shape, shapeAfter } from './shape.js';

export type Pair = `${Operation} > ${Operation}`;

export const pairOf = (first: Operation, second: Operation): Pair => `${first} > ${second}`;

/** Pairs that end in one of these come first: they are the ones that can lose data. */
export const URGENT: readonly Operation[] = ['migrate', 'restore-older', 'restore-wiped', 'recover'];

export interface Coverage {
  readonly passed: ReadonlySet<Pair>;
  /** Pairs that failed on the current code. They come last, so that one bug does not use up a run. */
  readonly failed: ReadonlySet<Pair>;
}

export interface Position {
  readonly shape: Shape;
  /** null on a new cluster. */
  readonly last: Operation | null;
}

/** On the way to a wanted pair, steps that cover a new pair are preferred. A failure costs a new cluster. */
const COST = { new: 1, passed: 3, failed: 30 };

function costOf(pair: Pair | null, { passed, failed }: Coverage): number {
  if (pair === null) return COST.passed;
  if (failed.has(pair)) return COST.failed;
  return passed.has(pair) ? COST.passed : COST.new;
}

interface Route extends Position {
  readonly first: Operation | null;
  readonly cost: number;
  readonly arrived: boolean;
}

/** Returns the first operation of the cheapest route that ends with a wanted pair (Dijkstra); null if there is no such route. */
function firstStep(
  from: Position,
  operations: readonly Operation[],
  coverage: Coverage,
  wanted: (pair: Pair, second: Operation) => boolean,
): Operation | null {
  const open: Route[] = [{ ...from, first: null, cost: 0, arrived: false }];
  const seen = new Set<string>();
  for (let route = open.shift(); route !== undefined; route = open.shift()) {
    if (route.arrived) return route.first;
    const key = `${route.shape.servers} ${route.shape.clients} ${route.last}`;
    if (seen.has(key)) continue;
    seen.add(key);
    for (const operation of operations) {
      const shape = shapeAfter(route.shape, operation);
      if (shape === null) continue;
      const pair = route.last === null ? null : pairOf(route.last, operation);
      open.push({
        shape,
        last: operation,
        first: route.first ?? operation,
        cost: route.cost + costOf(pair, coverage),
        arrived: pair !== null && wanted(pair, operation),
      });
    }
    open.sort((a, b) => a.cost - b.cost);
  }
  return null;
}

/**
 * Returns the next operation: a step towards an urgent pair that has not passed, else towards another new pair, else towards one that
 * failed, else any possible one. Ties are broken randomly.
 * @throws Error if none of the allowed operations is possible
 */
export function nextOperation(
  from: Position,
  allowed: readonly Operation[],
  coverage: Coverage,
  dice: SeededRandom,
): Operation {
  const operations = dice.shuffled(allowed);
  const open = (pair: Pair): boolean => !coverage.passed.has(pair);
  const untried = (pair: Pair): boolean => open(pair) && !coverage.failed.has(pair);
  return (
    firstStep(from, operations, coverage, (pair, second) => untried(pair) && URGENT.includes(second)) ??
    firstStep(from, operations, coverage, untried) ??
    firstStep(from, operations, coverage, open) ??
    dice.pick(operations.filter((operation) => shapeAfter(from.shape, operation) !== null))
  );
}
