#!/usr/bin/env node
/**
 * `node scripts/record-release.mjs COMMIT` replaces tests/fixtures/released.json: the commands, arguments, options and `--json` output that
 * the docs of a release show. tests/unit/cli/released.test.ts checks the current command line against it.
 * The commit is unpacked into a temporary folder and loaded with the current node_modules; nothing is built.
 */
import { mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runnerImport } from 'vite';
import { commandsOf } from './lib/released.mjs';
import { main, must, root, Stop } from './lib/run.mjs';

const SCHEMA = 'docs/command-line.schema.json';
const REFERENCE = 'docs/reference/cli.md';
const RECORD = 'tests/fixtures/released.json';

async function loadProgram(folder) {
  /** @type {import('vite').InlineConfig} */
  const config = { root: folder, logLevel: 'error' };
  const load = async (file) => (await runnerImport(join(folder, 'src/main/cli', file), config)).module;
  const output = { write() {}, isTTY: false, columns: 80 };
  const io = { stdout: output, stderr: output, env: {} };
  const { styleIn } = await load('print/style.ts');
  return (await load('program/index.ts')).buildProgram(io, styleIn('en', false), async () => undefined, '0');
}

/** Removes the options that neither the help nor the reference shows. */
function removeHidden(command) {
  command.options = command.options.filter(({ hidden, long }) => !hidden || isInReference(long));
  for (const one of command.commands) removeHidden(one);
  return command;
}

const isInReference = (option) => new RegExp(`[\`\\s]${option}\\b`).test(readFileSync(REFERENCE, 'utf8'));

/** Drops the descriptions of a schema, but not a field named `description`, whose value is an object. */
const withoutDescriptions = (key, value) =>
  key === 'description' && typeof value === 'string' ? undefined : value;

/** One line for each command or definition. */
function lines(object) {
  const entries = Object.entries(object).map(
    ([name, value]) => `    ${JSON.stringify(name)}: ${JSON.stringify(value, withoutDescriptions)}`,
  );
  return `{\n${entries.join(',\n')}\n  }`;
}

async function record(commit, folder) {
  const archive = join(folder, 'release.tar');
  await must('git archive', 'git', ['archive', '--output', archive, commit]);
  await must('tar', 'tar', ['-xf', archive, '-C', folder]);
  symlinkSync(join(root, 'node_modules'), join(folder, 'node_modules'));
  process.chdir(folder);
  const commands = commandsOf(removeHidden(await loadProgram(folder)));
  const schema = JSON.parse(readFileSync(SCHEMA, 'utf8'));
  const outputs = schema.anyOf.map(({ $ref }) => $ref.split('/').at(-1));
  return `{
  "commit": "${commit}",
  "commands": ${lines(commands)},
  "outputs": ${JSON.stringify(outputs)},
  "definitions": ${lines(schema.$defs)}
}
`;
}

await main(async () => {
  const [commit = '', ...rest] = process.argv.slice(2);
  if (!/^[0-9a-f]{7,40}$/.test(commit) || rest.length > 0)
    throw new Stop('Usage: node scripts/record-release.mjs COMMIT, where COMMIT is a commit hash.');
  const folder = mkdtempSync(join(tmpdir(), 'raftyard-release-'));
  try {
    writeFileSync(join(root, RECORD), await record(commit, folder));
    console.log(`Wrote ${RECORD}.`);
  } finally {
    process.chdir(root);
    rmSync(folder, { recursive: true, force: true });
  }
});
