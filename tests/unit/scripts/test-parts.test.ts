import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { describe, expect, it } from 'vitest';
import { Stop } from '../../../scripts/lib/run.mjs';
import { landingList, usesRange } from '../../../scripts/lib/test-areas.mjs';
import { needsOf, selectRun, vitestOptions, without } from '../../../scripts/lib/test-parts.mjs';
import { unsupportedUnitTests } from '../../../scripts/lib/test-platform.mjs';

const select = (line: string, env: NodeJS.ProcessEnv = {}) => selectRun(line.split(' ').filter(Boolean), env);

function options(line: string, env: NodeJS.ProcessEnv = {}) {
  const run = select(line, env);
  return run.parts.map((part) => vitestOptions(part, run, env));
}

const filesOf = (line: string): string[] => select(line).parts.flatMap(({ files }) => files);

describe('the options of a test run', () => {
  it.each([
    ['', 'lint story unit'],
    ['--all', 'lint story unit integration e2e packaging'],
    ['--ci', 'lint story unit integration e2e packaging'],
    ['--part e2e,lint', 'lint e2e'],
    ['--all --part unit lint --part=launch,unit', 'lint unit launch'],
    ['--area kv', 'integration e2e'],
    ['--area window', 'e2e'],
    ['--all --area kv --part integration', 'integration'],
    ['--shard 1/12', 'lint story unit'],
    ['--shard=2/12', 'story unit'],
    ['--shard=11/12', 'unit'],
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
    expect(select('--ci --shard 2/3 --resume --part e2e').name).toBe(
      'npm run test:ci -- --part e2e --shard 2/3',
    );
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

  it('installs only its own programs', () => {
    expect(needsOf(select('--part launch')).programs).toEqual({});
    expect(needsOf(select('--part packaging')).programs).toEqual({ mmdebstrap: 'mmdebstrap' });
  });

  it('passes the number of lanes to Vitest', () => {
    expect(options('--part integration', { RAFTYARD_TEST_LANES: '5' })).toEqual([
      { selection: [], args: [], retry: true, env: { RAFTYARD_KEEP_RANGE: '1', RAFTYARD_TEST_LANES: '5' } },
    ]);
  });

  it('has each file in one shard', () => {
    const shards = ['1/3', '2/3', '3/3'].flatMap((shard) => filesOf(`--all --shard ${shard}`));
    expect(shards.sort()).toEqual(filesOf('--all').sort());
  });

  it('names the files that are left to run, or else those that have passed', () => {
    const run = select('--part lint,unit');
    const [first = '', ...others] = filesOf('--part unit');
    const selections = (passed: string[]) =>
      without(run.parts, ['lint', ...passed]).map((part) => vitestOptions(part, run).selection);
    expect(selections(others)).toEqual([[first]]);
    expect(selections([first])).toEqual([[`--exclude=${first}`]]);
    expect(selections([first, ...others])).toEqual([]);
  });
});

it('leaves the slow unit tests, which exist, out of plain npm test only', () => {
  const slow: string[] = JSON.parse(readFileSync('tests/unit/slow-files.json', 'utf8'));
  const slowOf = (line: string) => filesOf(line).filter((file) => slow.includes(file));
  expect(slowOf('')).toEqual([]);
  for (const line of ['--all', '--ci', '--part unit']) expect(slowOf(line)).toEqual(slow.toSorted());
});

describe('the landing list', () => {
  it('names only files that exist, also in its comments', () => {
    const named = readFileSync('tests/landing.txt', 'utf8').match(/\btests\/\S+/g) ?? [];
    expect(named.filter((file) => !existsSync(file))).toEqual([]);
  });

  it('has exactly the host and app tests that CI runs, beside all other parts', () => {
    const others = filesOf('--part lint,unit,story,packaging');
    expect(landingList()).toContain('tests/integration/applications/default-cluster.test.ts');
    expect(filesOf('--ci').sort()).toEqual([...others, ...landingList()].sort());
  });

  it('leaves the further cases to every other run', () => {
    const argsOf = (line: string) => options(`${line} --part integration`).flatMap(({ args }) => args);
    expect(argsOf('--ci')).toEqual(['--tagsFilter=!further']);
    expect(['', '--all', '--ci --area kv'].flatMap(argsOf)).toEqual([]);
  });

  it('has a time limit, which a variable can change', () => {
    const minutes = (value: string) => select('--ci', { RAFTYARD_TEST_MINUTES: value }).minutes;
    expect([minutes(''), minutes('90'), select('--all').minutes]).toEqual([45, 90, undefined]);
    expect(() => minutes('long')).toThrow('must be a positive number');
  });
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
    expect(filesOf('--area install')).toEqual(['tests/integration/install/install.test.ts']);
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
