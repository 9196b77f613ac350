/** Chooses the steps of `--matrix`, which runs every operation with every disturbance that applies to it. Pure. */
import type { SeededRandom } from './random.js';
import { OPERATIONS, type Operation, type Shape, START } from './shape.js';
import { appliesTo, DISTURBANCES, type Disturbance, excludes, type Step, shapeAfterStep } from './steps.js';

export type Combination = `${Operation}+${Disturbance}`;

export const combinationOf = (operation: Operation, disturbance: Disturbance): Combination =>
  `${operation}+${disturbance}`;

export const combinationsOf = (operations: readonly Operation[]): Combination[] =>
  operations.flatMap((operation) =>
    DISTURBANCES.filter((one) => appliesTo(one, operation)).map((one) => combinationOf(operation, one)),
  );

export interface MatrixCoverage {
  readonly passed: ReadonlySet<Combination>;
  readonly failed: ReadonlySet<Combination>;
  /** Part of a step that failed for an unknown reason. Each runs alone next. */
  readonly suspected: ReadonlySet<Combination>;
}

/** Dealt to the shards in turn, so the slow ones are spread. Operations that undo each other stay together. */
const GROUPS: readonly (readonly Operation[])[] = [
  ['add-server', 'remove-server'],
  ['add-client', 'remove-client'],
  ['restore-wiped'],
  ['migrate'],
  ['change-role'],
  ['recover'],
  ['expire-certificates'],
  ['replace-host'],
  ['acl-reset'],
  ['reconfigure', 'restart-all'],
  ['rotate'],
  ['restore-older'],
];

/** Returns the operations of a shard such as `1/2`. @throws Error if that is not a shard */
export function readShard(text: string): Operation[] {
  const [index = 0, count = 0] = /^(\d+)\/(\d+)$/.exec(text)?.slice(1).map(Number) ?? [];
  if (index < 1 || index > count || count > GROUPS.length)
    throw new Error(`--shard takes a part such as 1/2, of at most ${GROUPS.length} parts.`);
  return GROUPS.filter((_, place) => place % count === index - 1).flat();
}

/** Returns the steps that cover the open combinations of an operation, each with as many disturbances as it can carry. */
function openSteps(operation: Operation, { passed, failed, suspected }: MatrixCoverage): Step[] {
  const alone: Disturbance[][] = [];
  const shared: Disturbance[][] = [];
  for (const disturbance of DISTURBANCES) {
    const combination = combinationOf(operation, disturbance);
    if (!appliesTo(disturbance, operation) || passed.has(combination) || failed.has(combination)) continue;
    const group = shared.find((others) => !others.some((other) => excludes(disturbance, other)));
    if (suspected.has(combination)) alone.push([disturbance]);
    else if (group === undefined) shared.push([disturbance]);
    else group.push(disturbance);
  }
  return [...shared, ...alone].map((disturbances) => ({ operation, disturbances }));
}

/** Fewer nodes count more than additional ones: with two servers or no client, most operations are simpler or impossible. */
function distanceFromStart({ servers, clients }: Shape): number {
  const distance = (difference: number): number => (difference < 0 ? -2 * difference : difference);
  return distance(servers - START.servers) + distance(clients - START.clients);
}

/** Returns the step that leaves the cluster most like a new one; undefined if none is possible. */
function best(shape: Shape, steps: readonly Step[]): Step | undefined {
  const possible = steps.flatMap((step) => {
    const next = shapeAfterStep(shape, step);
    return next === null ? [] : [{ step, distance: distanceFromStart(next) }];
  });
  return possible.toSorted((a, b) => a.distance - b.distance)[0]?.step;
}

/**
 * Returns the next step: one with open combinations, else an undisturbed operation on the shortest way to one. Ties are broken randomly.
 * @returns undefined if every combination of these operations has passed or failed
 */
export function nextMatrixStep(
  shape: Shape,
  operations: readonly Operation[],
  coverage: MatrixCoverage,
  dice: SeededRandom,
): Step | undefined {
  const open = dice.shuffled(operations).flatMap((operation) => openSteps(operation, coverage));
  const routes: { shape: Shape; first?: Step }[] = [{ shape }];
  for (const route of routes) {
    const arrived = best(route.shape, open);
    if (arrived !== undefined) return route.first ?? arrived;
    for (const operation of OPERATIONS) {
      const step = { operation, disturbances: [] };
      const next = shapeAfterStep(route.shape, step);
      const isNext = (one: { shape: Shape }): boolean =>
        one.shape.servers === next?.servers && one.shape.clients === next.clients;
      if (next !== null && !routes.some(isNext)) routes.push({ shape: next, first: route.first ?? step });
    }
  }
  return undefined;
}
