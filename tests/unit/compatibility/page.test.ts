import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import {
  columnOf,
  compatibilityPage,
  SUITES as HOSTS,
  parseResults,
  type Results,
  STORIES,
  storiesToRun,
  storyName,
} from '../../../scripts/lib/compatibility.mjs';
import { SUITES } from '../../../src/main/range/suites.js';
import { parseVersion } from '../../../src/shared/values/index.js';
import { isUntried, UNTRIED_SINCE } from '../../../src/shared/versions/index.js';

const passed = { passed: true, date: '2026-11-30T10:00', commit: 'abc', took: 20 };
const failed = { ...passed, passed: false, failure: 'no leader' };

/** Returns the result rows of a page, each as its cells. */
const rows = (page: string): string[][] =>
  page
    .split('\n')
    .filter((line) => /^\| \d/.test(line))
    .map((line) => line.slice(2, -2).split(' | '));

describe('docs/compatibility.md', () => {
  it('matches the recorded results (npm run compatibility)', () => {
    const results = JSON.parse(readFileSync('docs/compatibility.json', 'utf8')) as Results;
    expect(readFileSync('docs/compatibility.md', 'utf8')).toBe(compatibilityPage(results));
  });

  it('has no passing deployment for a version marked as untested (UNTRIED_SINCE)', () => {
    const results = JSON.parse(readFileSync('docs/compatibility.json', 'utf8')) as Results;
    const stale = (all: Results): string[] =>
      Object.keys(all).filter((version) => all[version]?.['deploy']?.passed === true && isUntried(version));
    expect(Object.keys(results).every((version) => parseVersion(version) !== undefined)).toBe(true);
    expect(stale(results)).toEqual([]);
    const next = `${UNTRIED_SINCE}.9`;
    expect(stale({ ...results, [next]: { deploy: passed } })).toEqual([next]);
    expect(stale({ ...results, [next]: { deploy: failed } })).toEqual([]);
  });

  it('has a row for every story', () => {
    const files = readdirSync('tests/compatibility').filter((name) => name.endsWith('.test.ts'));
    expect(STORIES.map(({ name }) => `${name}.test.ts`).toSorted()).toEqual(files.toSorted());
    expect(existsSync('tests/compatibility/deploy.test.ts')).toBe(true);
  });

  it('lists results for other host types separately, and names every host type', () => {
    expect(Object.keys(HOSTS)).toEqual(Object.keys(SUITES));
    expect([columnOf('1.8.7', 'bookworm'), columnOf('1.8.7', 'trixie')]).toEqual([
      '1.8.7',
      '1.8.7 on trixie',
    ]);
    const page = compatibilityPage({ '1.8.7': { deploy: passed }, '1.8.7 on trixie': { deploy: failed } });
    const [main = '', hosts = ''] = page.split('## Hosts');
    expect(rows(main)).toEqual([['1.8.7', 'deploy', 'none']]);
    expect(rows(hosts)).toEqual([['1.8.7 on trixie', 'none', '**deploy** (no leader)']]);
  });

  it('has no rows without results, and links to the list of what is untested', () => {
    const page = compatibilityPage({});
    expect(rows(page)).toEqual([]);
    expect(page).toContain('(limits.md#not-tested)');
  });

  it('lists passed and failed stories in the order of versions, without dates', () => {
    const page = compatibilityPage({
      '1.21.4': { 'upgrade to 1.22.1': passed, deploy: passed, rotate: failed },
      '1.8.7': { deploy: passed },
    });
    expect(rows(page)).toEqual([
      ['1.8.7', 'deploy', 'none'],
      ['1.21.4', 'deploy, upgrade to 1.22.1', '**rotate** (no leader)'],
    ]);
    expect(page).not.toContain('2026-11-30');
  });
});

describe('an interrupted run', () => {
  const names = (results: Record<string, typeof passed>, more = {}): string[] =>
    storiesToRun(results, { commit: 'abc', ...more }).map(({ name }) => name);

  it('resumes with the stories that have not passed on this commit', () => {
    expect(names({})).toEqual(
      STORIES.filter(({ extra, second }) => !extra && !second).map(({ name }) => name),
    );
    const left = names({ deploy: passed, reapply: failed, rotate: { ...passed, commit: 'old' } });
    expect(left).not.toContain('deploy');
    expect(left).toEqual(expect.arrayContaining(['reapply', 'rotate', 'destroy']));
  });

  it('upgrades only if a second version is given, once per target version', () => {
    expect(names({}, { to: '1.22.1' })).toContain('upgrade');
    expect(names({ 'upgrade to 1.22.1': passed }, { to: '1.22.1' })).not.toContain('upgrade');
    expect(names({ 'upgrade to 1.22.1': passed }, { to: '2.0.1' })).toContain('upgrade');
  });

  it('runs only the stories requested by name', () => {
    expect(names({}, { wanted: ['secure-other-orders', 'deploy'] })).toEqual([
      'deploy',
      'secure-other-orders',
    ]);
  });
});

describe.each([
  ['raise', 'deploy'],
  ['again', 'reapply'],
  ['secure-at-once', 'secure'],
  ['secure-in-turn', 'secure-stepwise'],
  ['secure-in-every-order', 'secure-other-orders'],
  ['eight-days-off', 'long-downtime'],
  ['side-load', 'image-archive'],
])('the earlier story name %s', (earlier, current) => {
  it(`selects the same story as ${current}`, () => {
    for (const name of [earlier, current])
      expect(storiesToRun({}, { commit: 'abc', wanted: [storyName(name)] })).toMatchObject([
        { name: current },
      ]);
  });

  it('keeps its stored result', () => {
    const stored = JSON.stringify({ '1.8.7': { [earlier]: passed, 'upgrade to 1.10.11': failed } });
    expect(parseResults(stored)).toEqual({ '1.8.7': { [current]: passed, 'upgrade to 1.10.11': failed } });
  });
});
