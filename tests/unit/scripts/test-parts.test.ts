import { existsSync, readdirSync } from 'node:fs';
import { resolve } from 'node:path';
import { describe, expect, it } from 'vitest';
import { Stop } from '../../../scripts/lib/run.mjs';
import { outsideCi, usesRange } from '../../../scripts/lib/test-areas.mjs';
import { needsOf, selectRun, vitestOptions } from '../../../scripts/lib/test-parts.mjs';
import { unsupportedUnitTests } from '../../../scripts/lib/test-platform.mjs';

const select = (line: string, env: NodeJS.ProcessEnv = {}) => selectRun(line.split(' ').filter(Boolean), env);

function options(line: string, env: NodeJS.ProcessEnv = {}) {
  const run = select(line, env);
  return run.parts.map((part) => vitestOptions(part, run, env));
}

describe('the options of a test run', () => {
  it.each([
    ['', 'lint story unit'],
    ['--all', 'lint story unit integration e2e packaging'],
    ['--ci', 'lint story unit integration e2e packaging'],
    ['--more', 'lint story unit integration e2e packaging'],
    ['--part e2e,lint', 'lint e2e'],
    ['--all --part unit lint --part=launch,unit', 'lint unit launch'],
    ['--area kv', 'integration e2e'],
    ['--area window', 'e2e'],
    ['--more --area kv --part integration', 'integration'],
    ['--shard 1/12', 'lint story unit'],
    ['--shard=11/12', 'story unit'],
  ])('"%s" selects %s', (line, names) => {
    expect(select(line).parts.map(({ name }) => name)).toEqual(names.split(' '));
  });

  it.each([
    ['--parts unit', 'Unknown option --parts.'],
    ['unit', 'Unexpected argument "unit".'],
    ['--all unit', 'put -- before them'],
    ['--part', '--part requires a name.'],
    ['--part unit,hosts', 'Unknown part "hosts". The parts are lint, story,'],
    ['--part=', 'Unknown part "".'],
    ['--area', 'Name one area'],
    ['--area kv adopt', 'Name one area'],
    ['--area keys', 'Unknown area "keys". The areas are abandon, acl-reset, adopt,'],
    ['--area pages', 'Unknown area'],
    ['--area window --part integration', 'Nothing to run'],
    ['--shard', '--shard requires'],
    ['--shard 2', '--shard requires'],
    ['--shard 0/2', '--shard requires'],
    ['--shard 10/9', '--shard requires'],
    ['--shard 1/2 --shard 2/2', '--shard requires'],
    ['--part lint --shard 2/2', 'Nothing to run'],
    ['--consul --all', '--consul requires a file'],
  ])('"%s" is refused', (line, message) => {
    expect(() => select(line)).toThrow(Stop);
    expect(() => select(line)).toThrow(message);
  });

  it('accept several Consul files before another option', () => {
    expect(select('--consul LICENSE package.json --part story').consul).toEqual([
      resolve('LICENSE'),
      resolve('package.json'),
    ]);
  });

  it('appear in the name of a partial run', () => {
    expect(select('--all').name).toBe('npm run test:all');
    expect(select('--more --shard 2/3 --part e2e').name).toBe('npm run test:more -- --part e2e --shard 2/3');
  });
});

describe('a part', () => {
  it.each([
    ['lint', { build: false, hosts: false, window: false }],
    ['lint,unit', { build: true, hosts: false, window: false }],
    ['integration', { build: true, hosts: true, window: false }],
    ['e2e', { build: true, hosts: true, window: true }],
    ['launch', { build: true, hosts: false, window: true }],
  ])('sets up only what it needs: %s', (names, needs) => {
    expect(needsOf(select(`--part ${names}`))).toMatchObject(needs);
  });

  it('installs the programs of test:more only for that suite', () => {
    expect(needsOf(select('--part launch,packaging')).programs).toEqual({});
    expect(needsOf(select('--more --part packaging')).programs).toEqual({ mmdebstrap: 'mmdebstrap' });
  });

  it.each(['integration', 'e2e', 'packaging'])('runs its additional tests only in test:more: %s', (name) => {
    expect(options(`--more --part ${name}`)[0]?.env).toHaveProperty('RAFTYARD_TEST_MORE', '1');
    expect(options(`--all --part ${name}`)[0]?.env).not.toHaveProperty('RAFTYARD_TEST_MORE');
  });

  it('passes its shard and the number of lanes to Vitest', () => {
    expect(options('--part integration --shard 2/3', { RAFTYARD_TEST_LANES: '5' })).toEqual([
      {
        files: [],
        args: ['--shard=2/3', '--passWithNoTests'],
        retry: true,
        env: { RAFTYARD_KEEP_RANGE: '1', RAFTYARD_TEST_LANES: '5' },
      },
    ]);
  });
});

describe('the slow unit tests', () => {
  const excluded = (line: string) =>
    options(line).flatMap(({ args }) => args.map((arg) => arg.replace('--exclude=', '')));

  it('exist, and are left out of plain npm test only', () => {
    expect(excluded('')).not.toEqual([]);
    expect(excluded('').filter((file) => !existsSync(file))).toEqual([]);
    expect(['--all', '--more', '--part unit'].flatMap(excluded)).toEqual([]);
  });
});

it('lists the tests outside CI by title, and additional cases by their code', () => {
  const source = `it('runs in CI', run);
more.it(
  'a test', run);
more.describe.each(['a', 'b'])('a suite: %s', run);
it.runIf(more.MORE)('a test of the app', run);
const servers = more.MORE ? 3 : 1;`;
  expect(outsideCi(source)).toEqual([
    { line: 2, text: 'a test' },
    { line: 4, text: 'a suite: %s' },
    { line: 5, text: 'a test of the app' },
    { line: 6, text: 'const servers = more.MORE ? 3 : 1;' },
  ]);
});

describe('retries', () => {
  it('apply to the parts on practice hosts, unless they are turned off', () => {
    const retried = (env: NodeJS.ProcessEnv) => options('--part unit,e2e', env).map(({ retry }) => retry);
    expect(retried({})).toEqual([false, true]);
    expect(retried({ RAFTYARD_TEST_RETRY: 'off' })).toEqual([false, false]);
    expect(() => retried({ RAFTYARD_TEST_RETRY: '0' })).toThrow('must be "on" or "off"');
  });
});

describe('an area', () => {
  it('selects its own files, and not those of an area with a longer name', () => {
    expect(options('--area install').flatMap(({ files }) => files)).toEqual([
      'tests/integration/install/install.test.ts',
    ]);
  });

  it.each(['tests/integration', 'tests/e2e'])('holds every test file of %s', (folder) => {
    const files = readdirSync(folder, { recursive: true, encoding: 'utf8' });
    expect(files.filter((file) => file.endsWith('.test.ts') && file.split(/[\\/]/).length !== 2)).toEqual([]);
  });

  it('needs practice hosts only if one of its files imports them', () => {
    expect(needsOf(select('--area connect --part integration')).hosts).toBe(false);
    expect(needsOf(select('--area kv --part integration')).hosts).toBe(true);
    expect(usesRange(['tests/integration/kv/kv-read.test.ts'])).toBe(false);
    // This file imports them only through a helper.
    expect(usesRange(['tests/integration/kv/kv.test.ts'])).toBe(true);
  });
});

describe('unit tests that cannot run', () => {
  it('are none on Linux with all programs', () => {
    expect(unsupportedUnitTests('linux', () => true)).toEqual([]);
  });

  it('are listed once, with the missing program', () => {
    expect(unsupportedUnitTests('linux', (program) => !['fish', 'tcsh'].includes(program))).toEqual([
      { file: 'tests/unit/host/shell.test.ts', needs: 'fish' },
    ]);
  });

  it('are files that exist', () => {
    const files = unsupportedUnitTests('win32', () => false).map(({ file }) => file);
    expect(files.length).toBeGreaterThan(unsupportedUnitTests('darwin', () => false).length);
    expect(files.filter((file) => !existsSync(file))).toEqual([]);
  });
});
