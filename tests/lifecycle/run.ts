/** A run of `npm run lifecycle`: one cluster after another until the time is over, with a result for each operation. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type RangeStatus, rangeDown, rangeUp } from '../../src/main/range/index.js';
import { commandLine } from '../../src/shared/shell/quote.js';
import { nextOperation } from './generator.js';
import { hostsFor, killReport, openKills, type Scenario } from './kill-coverage.js';
import { Kills } from './kills.js';
import { ClusterLifecycle, consulOf } from './life.js';
import { combinationsOf, nextMatrixStep } from './matrix.js';
import { SeededRandom } from './random.js';
import {
  appendResult,
  coverageOf,
  matrixCoverageOf,
  matrixReport,
  type Result,
  readKills,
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
  /** Kills the command of each of these scenarios after each kind of step, instead. */
  readonly kills: readonly Scenario[] | undefined;
  /** Kills only after these kinds, also if they have passed before. */
  readonly after: readonly string[] | undefined;
  /** When the run began (ISO 8601). The matrix and the kills do not repeat what failed since then. */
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
/** A run gives up after so many clusters in a row that failed before any disturbed operation. */
const MAX_FALSE_STARTS = 3;

const secondsSince = (start: number): number => Math.round((Date.now() - start) / 1000);
const messageOf = (error: unknown): string => (error instanceof Error ? error.message : String(error));

/** What a run does with one cluster. */
interface Work {
  /** @throws Error at the first failure */
  run(life: ClusterLifecycle): Promise<void>;
  /** Returns the options that select what it has begun. */
  begun(life: ClusterLifecycle): string[];
}

const sequenceOf = ({ sequence }: ClusterLifecycle): string[] =>
  sequence.length === 0 ? [] : ['--sequence', sequence.map(nameOf).join(',')];

function replayOf({ options }: ClusterLifecycle, { consul }: RunOptions, steps: readonly string[]): string {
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
      const replay = replayOf(life, options, sequenceOf(life));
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
  work: Work,
): Promise<string | null> {
  const { signal, sequence } = options;
  const operations = sequence?.map(({ operation }) => operation) ?? options.operations;
  const folder = mkdtempSync(join(tmpdir(), 'raftyard-lifecycle-'));
  const life = new ClusterLifecycle({ range, folder, seed, signal, operations });
  try {
    await work.run(life);
  } catch (error) {
    if (!signal.aborted) {
      await life.collectLogs();
      const replay = replayOf(life, options, work.begun(life));
      console.log(`\nFAILED: ${work.begun(life).join(' ') || 'the new cluster'}\n${messageOf(error)}`);
      console.log(`Document, commands and logs: ${folder}\nReplay: ${replay}\n`);
      return replay;
    }
  } finally {
    await life.close();
  }
  rmSync(folder, { recursive: true, force: true });
  return null;
}

/** Runs the open kills of a scenario, with a new cluster after each failure. @returns the commands that replay the failures */
async function killEach(
  range: RangeStatus,
  scenario: Scenario,
  options: RunOptions,
  deadline: number,
): Promise<string[]> {
  const { results, commit, signal } = options;
  const consul = consulOf(range).version;
  const next = (): string | null | undefined =>
    Date.now() >= deadline || signal.aborted
      ? undefined
      : openKills(readKills(results), consul, scenario, options)[0];
  let after: string | null | undefined;
  let falseStarts = 0;
  const run = async (life: ClusterLifecycle): Promise<void> => {
    after = undefined;
    falseStarts += 1;
    console.log(`New cluster for ${scenario}, in ${life.options.folder}`);
    const kills = await Kills.begin(life, scenario);
    falseStarts = 0;
    for (after = next(); after !== undefined; after = next()) {
      const started = Date.now();
      const result = { at: new Date().toISOString(), consul, commit, scenario, after };
      const record = (outcome: Pick<Result, 'passed' | 'failure'>): void =>
        appendResult(results, { ...result, ...kills.seen, seconds: secondsSince(started), ...outcome });
      await kills.perform(after).catch((error: unknown) => {
        if (!signal.aborted) record({ passed: false, failure: messageOf(error) });
        throw error;
      });
      record({ passed: true });
      const how = after === null ? 'not killed' : `killed after ${after}`;
      console.log(
        `${scenario}, ${how}: passed in ${secondsSince(started)} s (advice: ${kills.seen.followed.join(', ') || 'none'})`,
      );
    }
  };
  const begun = (): string[] => ['--kills', scenario, ...(after ? ['--after', after] : [])];
  const failures: string[] = [];
  while (next() !== undefined && falseStarts < MAX_FALSE_STARTS && !(options.keep && failures.length > 0)) {
    const failure = await oneCluster(range, options.seed, options, { run, begun });
    if (failure !== null) failures.push(failure);
  }
  return failures;
}

/** Runs clusters on a range of its own, and prints the coverage. @returns whether every step passed, and no combination or kill is left */
export async function runLifecycle(options: RunOptions): Promise<boolean> {
  const { range: name, consul, signal, keep, kills } = options;
  const hosts = kills === undefined ? HOSTS : hostsFor(kills);
  const deadline = Date.now() + options.minutes * 60_000;
  const failures: string[] = [];
  try {
    console.log(`Starting ${hosts} practice hosts in the range ${name}.`);
    const range = await rangeUp({ name, hosts, consul, pull: false, signal });
    const seeds = new SeededRandom(options.seed, 'clusters');
    const { version } = consulOf(range);
    if (kills !== undefined) {
      for (const scenario of kills)
        if (!keep || failures.length === 0)
          failures.push(...(await killEach(range, scenario, options, deadline)));
      const known = readKills(options.results);
      console.log(`\n${killReport(known, version, kills).join('\n')}`);
      return (
        failures.length === 0 && kills.every((one) => openKills(known, version, one, options).length === 0)
      );
    }
    const disturbedSteps = (): number =>
      readResults(options.results).filter(
        ({ operation, disturbances }) => disturbances !== undefined && options.operations.includes(operation),
      ).length;
    const isComplete = (): boolean => options.matrix && openCombinations(options, version) === 0;
    let falseStarts = 0;
    for (let seed = options.seed; !isComplete(); seed = seeds.below(2 ** 31)) {
      const before = disturbedSteps();
      const failure = await oneCluster(range, seed, options, {
        run: (life) => live(life, options, deadline),
        begun: sequenceOf,
      });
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
