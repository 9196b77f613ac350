/** The options of `npm run lifecycle`; docs/development/testing.md describes them. */
import { execFileSync } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { killReport, readScenarios, SCENARIOS } from './kill-coverage.js';
import { readShard } from './matrix.js';
import { matrixReport, readKills, readResults, report } from './results.js';
import { type RunOptions, runLifecycle } from './run.js';
import { OPERATIONS, readOperations } from './shape.js';
import { readSequence } from './steps.js';

const root = fileURLToPath(new URL('../..', import.meta.url));

function readOptions(args: string[], signal: AbortSignal): RunOptions & { readonly report: boolean } {
  const { values } = parseArgs({
    args,
    options: {
      seed: { type: 'string', default: `${randomInt(2 ** 31)}` },
      minutes: { type: 'string' },
      consul: { type: 'string', multiple: true, default: [] },
      sequence: { type: 'string' },
      matrix: { type: 'boolean', default: false },
      kills: { type: 'string' },
      after: { type: 'string' },
      shard: { type: 'string' },
      without: { type: 'string' },
      results: { type: 'string', default: resolve(root, 'lifecycle.jsonl') },
      keep: { type: 'boolean', default: false },
      report: { type: 'boolean', default: false },
    },
  });
  if (!/^\d{1,10}$/.test(values.seed)) throw new Error('--seed takes a whole number of up to ten digits.');
  const minutes = Number(values.minutes ?? (values.matrix || values.kills !== undefined ? 120 : 30));
  if (!(minutes > 0 && Number.isFinite(minutes))) throw new Error('--minutes takes a number above 0.');
  const consul = values.consul.map((file) => resolve(file));
  const missing = consul.find((file) => !existsSync(file));
  if (missing !== undefined) throw new Error(`${missing} does not exist.`);
  const without = values.without === undefined ? [] : readOperations(values.without);
  if ([values.matrix, values.sequence, values.kills].filter(Boolean).length > 1)
    throw new Error('Use only one of --matrix, --sequence and --kills.');
  if (values.kills === undefined && values.after !== undefined) throw new Error('--after needs --kills.');
  if (!values.matrix && values.shard !== undefined) throw new Error('--shard needs --matrix.');
  const operations = values.shard === undefined ? OPERATIONS : readShard(values.shard);
  const shard = values.shard === undefined ? '' : `-${Number.parseInt(values.shard, 10)}`;
  return {
    seed: Number(values.seed),
    minutes,
    sequence: values.sequence === undefined ? undefined : readSequence(values.sequence),
    matrix: values.matrix,
    kills: values.kills === undefined ? undefined : readScenarios(values.kills),
    after: values.after?.split(','),
    since: new Date().toISOString(),
    operations: operations.filter((operation) => !without.includes(operation)),
    consul,
    range: `${process.env['RAFTYARD_TEST_RANGE'] ?? `lifecycle-${values.seed}`}${shard}`,
    results: resolve(values.results),
    commit: execFileSync('git', ['rev-parse', '--short', 'HEAD'], { cwd: root, encoding: 'utf8' }).trim(),
    keep: values.keep,
    keepRange: process.env['RAFTYARD_KEEP_RANGE'] === '1',
    report: values.report,
    signal,
  };
}

/**
 * Runs the command, and returns its exit code.
 * @param stop creates the error that ends the script with one line: for wrong options, and when it is cancelled
 */
export async function lifecycle(args: string[], stop: (message: string) => Error): Promise<number> {
  const controller = new AbortController();
  let options: ReturnType<typeof readOptions>;
  try {
    options = readOptions(args, controller.signal);
  } catch (error) {
    throw stop((error as Error).message);
  }
  if (options.report) {
    const results = readResults(options.results);
    const kills = readKills(options.results);
    if (results.length + kills.length === 0) throw stop(`${options.results} has no results.`);
    for (const consul of new Set(results.map((result) => result.consul)))
      for (const table of [report, matrixReport]) console.log(`${table(results, consul).join('\n')}\n`);
    for (const consul of new Set(kills.map((result) => result.consul)))
      console.log(`${killReport(kills, consul, SCENARIOS).join('\n')}\n`);
    return 0;
  }
  for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => controller.abort());
  const passed = await runLifecycle(options);
  if (controller.signal.aborted) throw stop('Cancelled.');
  return passed ? 0 : 1;
}
