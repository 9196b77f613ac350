#!/usr/bin/env node
/**
 * `node scripts/record-release.mjs COMMIT` writes tests/fixtures/released/COMMIT.json: the commands, arguments, options and `--json` output
 * of a release. tests/unit/cli/released.test.ts checks the current command line against every file in that folder.
 * The commit is unpacked into a temporary folder and loaded with the current node_modules; nothing is built.
 */
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runnerImport } from 'vite';
import { outputSchema } from './lib/json-schema.mjs';
import { commandsOf } from './lib/released.mjs';
import { main, must, root, Stop } from './lib/run.mjs';

const SCHEMA = 'docs/command-line.schema.json';

/** d311c59 has no schema, and its calls of `app.result` do not name their commands. These are the names, in the order of each file. */
const UNNAMED_RESULTS = {
  certificates: ['secrets ca', 'secrets certificates'],
  export: ['export'],
  import: ['import'],
  lookup: ['lookup'],
  maintenance: ['maintenance'],
  pin: ['pin', 'pin'],
  plan: ['plan'],
  range: ['range status', 'range topology'],
  secrets: ['secrets kit', 'secrets restore'],
  status: ['status'],
  validate: ['validate'],
};

function edit(file, change) {
  writeFileSync(file, change(readFileSync(file, 'utf8')));
}

/** Annotates the unpacked sources so that `outputSchema` can read their types. */
function schemaFromTypes() {
  for (const [file, names] of Object.entries(UNNAMED_RESULTS))
    edit(`src/main/cli/commands/${file}.ts`, (text) =>
      names.reduce((done, name) => done.replace('app.result(', `app.result<'${name}'>(`), text),
    );
  // Keeps the `type` of each event a literal.
  edit('src/main/cli/app.ts', (text) => text.replace('event(value: unknown)', 'event<const T>(value: T)'));
  return outputSchema();
}

async function loadProgram(folder) {
  // d311c59 imports ssh-config, which is no longer installed. Declaring the commands does not call it.
  const empty = join(folder, 'empty.js');
  writeFileSync(empty, 'export default {};');
  /** @type {import('vite').InlineConfig} */
  const config = { root: folder, logLevel: 'error', resolve: { alias: { 'ssh-config': empty } } };
  const load = async (file) => (await runnerImport(join(folder, 'src/main/cli', file), config)).module;
  const output = { write() {}, isTTY: false, columns: 80 };
  const io = { stdout: output, stderr: output, env: {} };
  const perform = async () => undefined;
  if (existsSync('src/main/cli/program.ts')) return (await load('program.ts')).buildProgram(io, perform, '0');
  const { styleIn } = await load('print/style.ts');
  return (await load('program/index.ts')).buildProgram(io, styleIn('en', false), perform, '0');
}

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
  const commands = commandsOf(await loadProgram(folder));
  const schema = existsSync(SCHEMA) ? JSON.parse(readFileSync(SCHEMA, 'utf8')) : schemaFromTypes();
  const outputs = schema.anyOf.map(({ $ref }) => $ref.split('/').at(-1));
  return `{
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
  const fixtures = 'tests/fixtures/released';
  const folder = mkdtempSync(join(tmpdir(), 'raftyard-release-'));
  try {
    const text = await record(commit, folder);
    mkdirSync(join(root, fixtures), { recursive: true });
    writeFileSync(join(root, fixtures, `${commit}.json`), text);
    console.log(`Wrote ${fixtures}/${commit}.json.`);
  } finally {
    process.chdir(root);
    rmSync(folder, { recursive: true, force: true });
  }
});
