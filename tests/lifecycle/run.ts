/** A run of `npm run lifecycle`: one cluster after another until the time is over, with a result for each operation. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type RangeStatus, rangeDown, rangeUp } from '../../src/main/range/index.js';
import { commandLine } from '../../src/shared/shell/quote.js';
import { nextOperation } from './generator.js';
import { ClusterLifecycle, consulOf } from './life.js';
import { SeededRandom } from './random.js';
import { appendResult, coverageOf, readResults, report } from './results.js';
import { HOSTS, type Operation } from './shape.js';

export interface RunOptions {
  readonly seed: number;
  /** No operation begins after this time. A given sequence runs to its end. */
  readonly minutes: number;
  /** Runs exactly these operations on one cluster, instead of generated ones. */
  readonly sequence: readonly Operation[] | undefined;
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

const secondsSince = (start: number): number => Math.round((Date.now() - start) / 1000);
const messageOf = (error: unknown): string => (error instanceof Error ? error.message : String(error));

function replayOf({ options, sequence }: ClusterLifecycle, { consul }: RunOptions): string {
  const steps = sequence.length === 0 ? [] : ['--sequence', sequence.join(',')];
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

/** Performs the operations of one cluster and records their results. @throws Error at the first failure */
async function live(life: ClusterLifecycle, options: RunOptions, deadline: number): Promise<void> {
  const { sequence, results, commit, signal } = options;
  const { range, seed, operations } = life.options;
  const consul = consulOf(range).version;
  const dice = new SeededRandom(seed, 'sequence');
  const next = (): Operation | undefined => {
    if (sequence !== undefined) return sequence[life.sequence.length];
    if (Date.now() >= deadline || life.sequence.length >= MAX_OPERATIONS) return undefined;
    // Read each time: other runs add to it.
    return nextOperation(life.position, operations, coverageOf(readResults(results), consul, commit), dice);
  };
  const begun = Date.now();
  await life.begin();
  console.log(`New cluster, seed ${seed}, in ${life.options.folder}: ${secondsSince(begun)} s`);
  for (let operation = next(); operation !== undefined; operation = next()) {
    const started = Date.now();
    const result = { at: new Date().toISOString(), consul, commit, previous: life.position.last, operation };
    try {
      await life.perform(operation);
    } catch (error) {
      const failed = { passed: false, failure: messageOf(error), replay: replayOf(life, options) };
      if (!signal.aborted) appendResult(results, { ...result, seconds: secondsSince(started), ...failed });
      throw error;
    }
    appendResult(results, { ...result, seconds: secondsSince(started), passed: true });
    const { servers, clients } = life.position.shape;
    console.log(
      `${life.sequence.length}. ${operation}: passed in ${secondsSince(started)} s (servers: ${servers}, clients: ${clients})`,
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
  const { signal, sequence, operations } = options;
  const folder = mkdtempSync(join(tmpdir(), 'raftyard-lifecycle-'));
  const life = new ClusterLifecycle({ range, folder, seed, signal, operations: sequence ?? operations });
  try {
    await live(life, options, deadline);
  } catch (error) {
    if (!signal.aborted) {
      await life.collectLogs();
      const replay = replayOf(life, options);
      console.log(`\nFAILED: ${life.sequence.join(', ') || 'the new cluster'}\n${messageOf(error)}`);
      console.log(`Document, commands and logs: ${folder}\nReplay: ${replay}\n`);
      return replay;
    }
  } finally {
    await life.close();
  }
  rmSync(folder, { recursive: true, force: true });
  return null;
}

/** Runs clusters on a range of its own, and prints the coverage. @returns whether every operation passed */
export async function runLifecycle(options: RunOptions): Promise<boolean> {
  const { range: name, consul, signal, keep } = options;
  const deadline = Date.now() + options.minutes * 60_000;
  const failures: string[] = [];
  try {
    console.log(`Starting ${HOSTS} practice hosts in the range ${name}.`);
    const range = await rangeUp({ name, hosts: HOSTS, consul, pull: false, signal });
    const seeds = new SeededRandom(options.seed, 'clusters');
    for (let seed = options.seed; ; seed = seeds.below(2 ** 31)) {
      const failure = await oneCluster(range, seed, options, deadline);
      if (failure !== null) failures.push(failure);
      const over = options.sequence !== undefined || Date.now() >= deadline || signal.aborted;
      if (over || (keep && failure !== null)) break;
    }
    console.log(`\n${report(readResults(options.results), consulOf(range).version).join('\n')}`);
    for (const replay of failures) console.log(`Failed: ${replay}`);
    return failures.length === 0;
  } finally {
    if (options.keepRange || (keep && failures.length > 0))
      console.log(`The hosts stay up. Remove them with: raftyard range down --name ${name}`);
    else await rangeDown(name);
  }
}
