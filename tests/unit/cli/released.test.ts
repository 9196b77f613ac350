/**
 * Scripts written for a release keep working: no command, argument, option or `--json` field is removed or renamed.
 * `node scripts/record-release.mjs COMMIT` records a further release.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { basename } from 'node:path';
import { describe, expect, it } from 'vitest';
import {
  commandsOf,
  type Definitions,
  lostCommands,
  lostFields,
  type Release,
} from '../../../scripts/lib/released.mjs';
import { styleIn } from '../../../src/main/cli/print/style.js';
import { buildProgram } from '../../../src/main/cli/program/index.js';
import { SCHEMA_TEXT } from '../../support/json-output.js';
import { fakeIo } from './fake-io.js';

const FIXTURES = new URL('../../fixtures/released/', import.meta.url);
const COMMITS = readdirSync(FIXTURES).map((file) => basename(file, '.json'));

/** Where two releases contradict each other, the later one applies. An entry that no longer occurs fails the test too. */
const SUPERSEDED: Readonly<Record<string, readonly string[]>> = {
  d311c59: [
    // Always 0o755 in d311c59, and absent in 192d44d6.
    'plan.plan.steps[].action(directory).mode: removed',
    // Problems are strings in d311c59 and objects in 192d44d6.
    'status.problems[]: no longer string',
  ],
};

const release = (commit: string): Release =>
  JSON.parse(readFileSync(new URL(`${commit}.json`, FIXTURES), 'utf8'));
const program = () => buildProgram(fakeIo(), styleIn('en', false), async () => undefined, '0');

/** json.test.ts checks that the published schema matches the sources. */
const current: Definitions = JSON.parse(SCHEMA_TEXT).$defs;

it('has a record of each release', () => {
  expect(COMMITS).toEqual(
    expect.arrayContaining([
      'd311c59',
      '192d44d6',
      'd4b97d6e',
      'a6a413de',
      '1836d1a4',
      '4c2b636b',
      '652b9840',
      'b22984ab',
      '0db2500a5',
      'a24b058ad',
    ]),
  );
});

describe.each(COMMITS)('release %s', (commit) => {
  it('keeps its commands, arguments and options', () => {
    expect(lostCommands(release(commit).commands, commandsOf(program()))).toEqual([]);
  });

  it('keeps its --json fields', () => {
    expect(lostFields(release(commit), current)).toEqual(SUPERSEDED[commit] ?? []);
  });
});

describe('the comparison', () => {
  it('reports a removed command, argument, option, short form and choice', () => {
    const commands = commandsOf(program());
    const { 'raftyard validate': validate, 'raftyard apply': apply, 'raftyard export': exported } = commands;
    if (!validate || !apply || !exported) throw new Error('a command of this test is missing');
    delete commands['raftyard range down'];
    validate.arguments = [];
    apply.options = apply.options.filter(({ name }) => name !== '--adopt');
    delete apply.options.find(({ name }) => name === '--yes')?.short;
    exported.options = exported.options.map((one) =>
      one.name === '--style' ? { ...one, choices: ['robust'] } : one,
    );

    expect(lostCommands(release('d311c59').commands, commands).sort()).toEqual([
      'raftyard apply --adopt: removed',
      'raftyard apply --yes: -y removed',
      'raftyard export --style: choice classic removed',
      'raftyard range down: removed',
      'raftyard validate <file>: removed',
    ]);
  });

  it.each([
    ['d311c59', 'maintenance', 'status.datacenters[].maintenance: removed'],
    ['192d44d6', 'applicable', 'plan.applicable: removed'],
    ['192d44d6', 'architecture', 'event(archive).architecture: removed'],
  ])('reports a removed field of %s: %s', (commit, field, report) => {
    const without = JSON.parse(JSON.stringify(current), (key, value) => (key === field ? undefined : value));
    expect(lostFields(release(commit), without)).toContain(report);
  });

  it('reports a field that has another type or has become optional', () => {
    const changed = { type: 'object', properties: { page: { type: 'number' } } };
    expect(lostFields(release('192d44d6'), { ...current, man: changed })).toEqual([
      'man.page: no longer string',
      'man.page: now optional',
    ]);
  });
});
