#!/usr/bin/env node
/**
 * npm run soak -- --minutes N [--kind KIND…] [--seed S]: applies to three practice hosts and interrupts each apply at a random moment
 * (tests/soak). Each fault adds a line of JSON to soak.jsonl with its kind, seed, commit and result; the next call begins with the kinds
 * that ran least. `--kind KIND --seed S` repeats one fault. Any failure gives exit code 1.
 */
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { heading, main, root, run, Stop } from './lib/run.mjs';
import { setUp } from './lib/setup.mjs';

const KINDS = [
  'disk-full',
  'output-closed',
  'hangup',
  'terminated',
  'killed',
  'app-closed',
  'engine-killed',
  'connection-cut',
  'second-computer',
  'other-document',
];
/** An upper bound that no machine reaches. */
const FAULTS_A_MINUTE = 10;
const results = join(root, 'soak.jsonl');

const lines = () =>
  existsSync(results)
    ? readFileSync(results, 'utf8')
        .trimEnd()
        .split('\n')
        .map((line) => JSON.parse(line))
    : [];

await main(async () => {
  const { values } = parseArgs({
    options: {
      minutes: { type: 'string', default: '30' },
      seed: { type: 'string' },
      kind: { type: 'string', multiple: true, default: KINDS },
    },
  });
  const unknown = values.kind.find((each) => !KINDS.includes(each));
  if (unknown !== undefined) throw new Stop(`Unknown kind ${unknown}. Kinds: ${KINDS.join(', ')}`);
  const minutes = Number(values.minutes);
  if (!(minutes > 0)) throw new Stop('--minutes takes a number, as in: npm run soak -- --minutes 30');
  heading('Set-up');
  await setUp();
  const count = new Map(
    values.kind.map((kind) => [kind, lines().filter((each) => each.kind === kind).length]),
  );
  const next = () => {
    const [[kind, times]] = [...count].sort(([, a], [, b]) => a - b);
    count.set(kind, times + 1);
    return { kind, seed: Number(values.seed ?? Math.floor(Math.random() * 2 ** 31)) };
  };
  const faults = Array.from(
    { length: values.seed === undefined ? Math.ceil(minutes * FAULTS_A_MINUTE) : values.kind.length },
    next,
  );
  const commit = execFileSync('git', ['rev-parse', '--short', 'HEAD'], {
    cwd: root,
    encoding: 'utf8',
  }).trim();
  heading(`Interrupted applies, ${minutes} minutes`);
  const code = await run(process.execPath, ['node_modules/vitest/vitest.mjs', 'run', '--project', 'soak'], {
    env: {
      ...process.env,
      RAFTYARD_TEST_RANGE: process.env.RAFTYARD_TEST_RANGE ?? 'soak',
      RAFTYARD_SOAK: JSON.stringify({ faults, until: Date.now() + minutes * 60_000, commit, results }),
    },
  });
  if (code === 130) throw new Stop('Cancelled.');
  for (const kind of KINDS) {
    const all = lines().filter((each) => each.kind === kind);
    console.log(`${kind}: ${all.filter(({ passed }) => passed).length} of ${all.length} passed`);
  }
  return code === 0 ? 0 : 1;
});
