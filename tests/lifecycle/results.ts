/** The results file: one line of JSON for each operation. Lines are only appended, so several runs can share it. */
import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { z } from 'zod';
import { type Coverage, type Pair, pairOf, URGENT } from './generator.js';
import { type Combination, combinationOf, combinationsOf, type MatrixCoverage } from './matrix.js';
import { OPERATIONS } from './shape.js';
import { appliesTo, DISTURBANCES, type Disturbance } from './steps.js';

const resultSchema = z.object({
  at: z.string(),
  consul: z.string(),
  commit: z.string(),
  /** The operation before this one on the same cluster. */
  previous: z.enum(OPERATIONS).nullable(),
  operation: z.enum(OPERATIONS),
  /** Absent for an undisturbed operation. After a pass, only those that happened. */
  disturbances: z.array(z.enum(DISTURBANCES)).optional(),
  /** The disturbance during which it failed. */
  during: z.enum(DISTURBANCES).optional(),
  passed: z.boolean(),
  /** Duration of the operation and its verification. */
  seconds: z.number(),
  failure: z.string().optional(),
  replay: z.string().optional(),
});

export type Result = z.infer<typeof resultSchema>;

const killSchema = resultSchema
  .omit({ previous: true, operation: true, disturbances: true, during: true })
  .extend({
    /** A scenario of `--kills`. */
    scenario: z.string(),
    /** The kind of step after which its command was killed; null if it ran to its end. */
    after: z.string().nullable(),
    /** The kinds of step that the command ended. */
    kinds: z.array(z.string()),
    /** The commands that were advised afterwards, and succeeded. */
    followed: z.array(z.string()),
  });

export type KillResult = z.infer<typeof killSchema>;

export function appendResult(file: string, result: Result | KillResult): void {
  appendFileSync(file, `${JSON.stringify(result)}\n`);
}

/** Reads all results. Text after the last line feed is a line that another run is still writing. */
function readAll(file: string): (Result | KillResult)[] {
  if (!existsSync(file)) return [];
  const lines = readFileSync(file, 'utf8').split('\n').slice(0, -1);
  return lines.map((line) => resultSchema.or(killSchema).parse(JSON.parse(line)));
}

export const readResults = (file: string): Result[] => readAll(file).filter((one) => 'operation' in one);

export const readKills = (file: string): KillResult[] => readAll(file).filter((one) => 'scenario' in one);

/** Returns the pairs of one Consul version by their latest result: a pair that fails after it passed is open again. */
export function coverageOf(results: readonly Result[], consul: string, commit?: string): Coverage {
  const latest = new Map<Pair, Result>();
  for (const result of results)
    if (result.consul === consul && result.previous !== null && result.disturbances === undefined)
      latest.set(pairOf(result.previous, result.operation), result);
  const pairs = (wanted: (result: Result) => boolean): Set<Pair> =>
    new Set([...latest].flatMap(([pair, result]) => (wanted(result) ? [pair] : [])));
  return {
    passed: pairs(({ passed }) => passed),
    failed: pairs((result) => !result.passed && (commit === undefined || result.commit === commit)),
  };
}

/**
 * Returns the combinations of one Consul version by their latest result.
 * @param since earlier failures do not count, so a new run tries those combinations again (ISO 8601)
 */
export function matrixCoverageOf(results: readonly Result[], consul: string, since = ''): MatrixCoverage {
  const latest = new Map<Combination, keyof MatrixCoverage | 'open'>();
  for (const { operation, disturbances = [], during, passed, at, ...result } of results) {
    if (result.consul !== consul) continue;
    const failure = during !== undefined || disturbances.length === 1 ? 'failed' : 'suspected';
    for (const disturbance of during === undefined ? disturbances : [during])
      latest.set(combinationOf(operation, disturbance), passed ? 'passed' : at < since ? 'open' : failure);
  }
  const all = (wanted: keyof MatrixCoverage): Set<Combination> =>
    new Set([...latest].flatMap(([combination, state]) => (state === wanted ? [combination] : [])));
  return { passed: all('passed'), failed: all('failed'), suspected: all('suspected') };
}

/** Returns a table of the operations and disturbances of one Consul version. */
export function matrixReport(results: readonly Result[], consul: string): string[] {
  const { passed, failed, suspected } = matrixCoverageOf(results, consul);
  const mark = (combination: Combination): string =>
    passed.has(combination) ? '+' : failed.has(combination) ? 'F' : suspected.has(combination) ? '?' : '.';
  const row = (name: string, cell: (disturbance: Disturbance) => string): string =>
    (name.padEnd(21) + DISTURBANCES.map((one) => cell(one).padEnd(one.length + 2)).join('')).trimEnd();
  return [
    `Consul ${consul}: ${passed.size} of ${combinationsOf(OPERATIONS).length} disturbed operations passed, ${failed.size} failed`,
    row('', (disturbance) => disturbance),
    ...OPERATIONS.map((operation) =>
      row(operation, (one) => (appliesTo(one, operation) ? mark(combinationOf(operation, one)) : '')),
    ),
  ];
}

const median = (numbers: readonly number[]): number | undefined =>
  numbers.toSorted((a, b) => a - b)[Math.floor(numbers.length / 2)];

/** Returns a table of the pairs of one Consul version, with the number and duration of the runs of each operation. */
export function report(results: readonly Result[], consul: string): string[] {
  const { passed, failed } = coverageOf(results, consul);
  const mark = (pair: Pair): string => (passed.has(pair) ? '+' : failed.has(pair) ? 'F' : '.');
  const urgent = OPERATIONS.flatMap((first) => URGENT.map((second) => pairOf(first, second)));
  const row = (name: string, cells: readonly (string | number)[], totals: readonly (string | number)[]) =>
    name.padEnd(23) +
    cells.map((cell) => String(cell).padStart(3)).join('') +
    totals.map((cell) => String(cell).padStart(10)).join('');
  return [
    `Consul ${consul}: ${passed.size} of ${OPERATIONS.length ** 2} ordered pairs passed, ${failed.size} failed`,
    `Pairs that end in migration, restore or recovery: ${urgent.filter((pair) => passed.has(pair)).length} of ${urgent.length} passed`,
    row(
      'first \\ second',
      OPERATIONS.map((_, index) => index + 1),
      ['passed', 'failed', 'median s'],
    ),
    ...OPERATIONS.map((first, index) => {
      const runs = results.filter(
        (result) =>
          result.consul === consul && result.operation === first && result.disturbances === undefined,
      );
      const good = runs.filter((result) => result.passed);
      return row(
        `${String(index + 1).padStart(2)} ${first}`,
        OPERATIONS.map((second) => mark(pairOf(first, second))),
        [good.length, runs.length - good.length, median(good.map(({ seconds }) => seconds)) ?? '-'],
      );
    }),
  ];
}
