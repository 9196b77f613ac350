/** A run of `npm run lifecycle`: one cluster after another until the time is over, with a result for each operation. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type RangeStatus, rangeDown, rangeUp } from '../../src/main/range/index.js';
import { commandLine } from '../../src/shared/shell/quote.js';
import { nextOperation } from './generator.js';
import { ClusterLifecycle, consulOf } from './life.js';
import { combinationsOf, nextMatrixStep } from './matrix.js';
import { SeededRandom } from './random.js';
import {
  appendResult,
  coverageOf,
  matrixCoverageOf,
  matrixReport,
  type Result,
  readResults,
  report,
} from './results.js';
import { HOSTS, type Operation } from './shape.js';
import { nameOf, type Step } from './steps.js';

export interface RunOptions {
  readonly seed: number;
  /** No operation begins after this time. A given sequence runs to its end. */
  readonly minutes: number;
  /** Runs exactly these steps on one cluster, instead of generated ones. */
  readonly sequence: readonly Step[] | undefined;
  /** Runs each of {@link operations} with each disturbance, instead of in ordered pairs. */
  readonly matrix: boolean;
  /** When the run began (ISO 8601). The matrix does not repeat what failed since then. */
  readonly since: string;
  /** The operations that may be generated. */
  readonly operations: readonly Operation[];
  readonly consul: readonly string[];
  readonly range: string;
  readonly results: string;
  readonly commit: string;
  /** Ends at the first failure, and leaves the hosts as they are. */
  readonly keep: boolean;
  /** Leaves the range up at the end, for the next run. */
  readonly keepRange: boolean;
  readonly signal: AbortSignal;
}

/** A cluster is replaced after so many operations, so that a failure can be replayed in reasonable time. */
const MAX_OPERATIONS = 25;
/** The matrix gives up after so many clusters in a row that failed before any disturbed operation. */
const MAX_FALSE_STARTS = 3;

const secondsSince = (start: number): number => Math.round((Date.now() - start) / 1000);
const messageOf = (error: unknown): string => (error instanceof Error ? error.message : String(error));

function replayOf({ options, sequence }: ClusterLifecycle, { consul }: RunOptions): string {
  const steps = sequence.length === 0 ? [] : ['--sequence', sequence.map(nameOf).join(',')];
  const files = consul.flatMap((file) => ['--consul', file]);
  return commandLine([
    'npm',
    'run',
    'lifecycle',
    '--',
    '--seed',
    `${options.seed}`,
    ...steps,
    ...files,
    '--keep',
  ]);
}

/** Returns the number of the matrix's combinations that have neither passed nor failed in this run. */
function openCombinations({ results, operations, since }: RunOptions, consul: string): number {
  const { passed, failed } = matrixCoverageOf(readResults(results), consul, since);
  return combinationsOf(operations).filter((one) => !passed.has(one) && !failed.has(one)).length;
}

/** Performs the operations of one cluster and records their results. @throws Error at the first failure */
async function live(life: ClusterLifecycle, options: RunOptions, deadline: number): Promise<void> {
  const { sequence, matrix, since, results, commit, signal } = options;
  const { range, seed, operations } = life.options;
  const consul = consulOf(range).version;
  const dice = new SeededRandom(seed, 'sequence');
  const next = (): Step | undefined => {
    if (sequence !== undefined) return sequence[life.sequence.length];
    if (Date.now() >= deadline || life.sequence.length >= MAX_OPERATIONS) return undefined;
    // Read each time: other runs add to it.
    const known = readResults(results);
    const { position } = life;
    if (matrix)
      return nextMatrixStep(position.shape, operations, matrixCoverageOf(known, consul, since), dice);
    return {
      operation: nextOperation(position, operations, coverageOf(known, consul, commit), dice),
      disturbances: [],
    };
  };
  const begun = Date.now();
  await life.begin();
  console.log(`New cluster, seed ${seed}, in ${life.options.folder}: ${secondsSince(begun)} s`);
  for (let step = next(); step !== undefined; step = next()) {
    const started = Date.now();
    const { operation, disturbances } = step;
    const result = { at: new Date().toISOString(), consul, commit, previous: life.position.last, operation };
    const record = (
      outcome: Pick<Result, 'passed' | 'during' | 'failure' | 'replay'>,
      covered = disturbances,
    ): void =>
      appendResult(results, {
        ...result,
        ...(disturbances.length === 0 ? {} : { disturbances: [...covered] }),
        seconds: secondsSince(started),
        ...outcome,
      });
    const happened = await life.perform(step).catch((error: unknown) => {
      const replay = replayOf(life, options);
      if (!signal.aborted)
        record({ passed: false, during: life.failedDuring, failure: messageOf(error), replay });
      throw error;
    });
    record({ passed: true }, happened);
    const missed = happened.length < disturbances.length ? '; the command ended before the kill' : '';
    const { servers, clients } = life.position.shape;
    console.log(
      `${life.sequence.length}. ${nameOf(step)}: passed in ${secondsSince(started)} s (servers: ${servers}, clients: ${clients})${missed}`,
    );
  }
}

/** Runs one cluster, and prints its failure. @returns the command that replays the failure; null if there was none */
async function oneCluster(
  range: RangeStatus,
  seed: number,
  options: RunOptions,
  deadline: number,
): Promise<string | null> {
  const { signal, sequence } = options;
  const operations = sequence?.map(({ operation }) => operation) ?? options.operations;
  const folder = mkdtempSync(join(tmpdir(), 'raftyard-lifecycle-'));
  const life = new ClusterLifecycle({ range, folder, seed, signal, operations });
  try {
    await live(life, options, deadline);
  } catch (error) {
    if (!signal.aborted) {
      await life.collectLogs();
      const replay = replayOf(life, options);
      console.log(
        `\nFAILED: ${life.sequence.map(nameOf).join(', ') || 'the new cluster'}\n${messageOf(error)}`,
      );
      console.log(`Document, commands and logs: ${folder}\nReplay: ${replay}\n`);
      return replay;
    }
  } finally {
    await life.close();
  }
  rmSync(folder, { recursive: true, force: true });
  return null;
}

/** Runs clusters on a range of its own, and prints the coverage. @returns whether every step passed, and none of a matrix is left */
export async function runLifecycle(options: RunOptions): Promise<boolean> {
  const { range: name, consul, signal, keep } = options;
  const deadline = Date.now() + options.minutes * 60_000;
  const failures: string[] = [];
  try {
    console.log(`Starting ${HOSTS} practice hosts in the range ${name}.`);
    const range = await rangeUp({ name, hosts: HOSTS, consul, pull: false, signal });
    const seeds = new SeededRandom(options.seed, 'clusters');
    const { version } = consulOf(range);
    const disturbedSteps = (): number =>
      readResults(options.results).filter(
        ({ operation, disturbances }) => disturbances !== undefined && options.operations.includes(operation),
      ).length;
    const isComplete = (): boolean => options.matrix && openCombinations(options, version) === 0;
    let falseStarts = 0;
    for (let seed = options.seed; !isComplete(); seed = seeds.below(2 ** 31)) {
      const before = disturbedSteps();
      const failure = await oneCluster(range, seed, options, deadline);
      if (failure !== null) failures.push(failure);
      falseStarts = options.matrix && disturbedSteps() === before ? falseStarts + 1 : 0;
      const over = options.sequence !== undefined || Date.now() >= deadline || signal.aborted;
      if (over || falseStarts === MAX_FALSE_STARTS || (keep && failure !== null)) break;
    }
    const isDisturbed =
      options.matrix || options.sequence?.some(({ disturbances }) => disturbances.length > 0);
    const table = (isDisturbed ? matrixReport : report)(readResults(options.results), version);
    console.log(`\n${table.join('\n')}`);
    for (const replay of failures) console.log(`Failed: ${replay}`);
    if (!options.matrix || isComplete()) return failures.length === 0;
    console.log(
      `Combinations left: ${openCombinations(options, version)}. Run the same command to continue.`,
    );
    return false;
  } finally {
    if (options.keepRange || (keep && failures.length > 0))
      console.log(`The hosts stay up. Remove them with: raftyard range down --name ${name}`);
    else await rangeDown(name);
  }
}
