import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import {
  columnOf,
  compatibilityPage,
  SUITES as HOSTS,
  RELEASES,
  type Results,
  STORIES,
  storiesToRun,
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
      Object.keys(all).filter((version) => all[version]?.['raise']?.passed === true && isUntried(version));
    expect(Object.keys(results).every((version) => parseVersion(version) !== undefined)).toBe(true);
    expect(stale(results)).toEqual([]);
    const next = `${UNTRIED_SINCE}.9`;
    expect(stale({ ...results, [next]: { raise: passed } })).toEqual([next]);
    expect(stale({ ...results, [next]: { raise: failed } })).toEqual([]);
  });

  it('has a row for every story', () => {
    const files = readdirSync('tests/compatibility').filter((name) => name.endsWith('.test.ts'));
    expect(STORIES.map(({ name }) => `${name}.test.ts`).toSorted()).toEqual(files.toSorted());
    expect(existsSync('tests/compatibility/raise.test.ts')).toBe(true);
  });

  it('lists results for other host types separately, and names every host type', () => {
    expect(Object.keys(HOSTS)).toEqual(Object.keys(SUITES));
    expect([columnOf('1.8.7', 'bookworm'), columnOf('1.8.7', 'trixie')]).toEqual([
      '1.8.7',
      '1.8.7 on trixie',
    ]);
    const page = compatibilityPage({ '1.8.7': { raise: passed }, '1.8.7 on trixie': { raise: failed } });
    const [main = '', hosts = ''] = page.split('## Hosts');
    expect(rows(main)).toEqual([['1.8.7', 'raise', 'none']]);
    expect(rows(hosts)).toEqual([['1.8.7 on trixie', 'none', '**raise** (no leader)']]);
  });

  it('lists the releases without a result as not run', () => {
    const page = compatibilityPage({});
    expect(rows(page)).toEqual([]);
    expect(page).toContain(`Not run: Consul ${RELEASES.join(', ')}.`);
  });

  it('lists passed and failed stories in the order of versions, without dates', () => {
    const page = compatibilityPage({
      '1.21.4': { 'upgrade to 1.22.1': passed, raise: passed, rotate: failed },
      '1.8.7': { raise: passed },
    });
    expect(rows(page)).toEqual([
      ['1.8.7', 'raise', 'none'],
      ['1.21.4', 'raise, upgrade to 1.22.1', '**rotate** (no leader)'],
    ]);
    expect(page).toContain('Not run: Consul 1.10, 1.12, 1.15, 1.18, 1.20, 1.22, 2.0, 2.1.');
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
    const left = names({ raise: passed, again: failed, rotate: { ...passed, commit: 'old' } });
    expect(left).not.toContain('raise');
    expect(left).toEqual(expect.arrayContaining(['again', 'rotate', 'destroy']));
  });

  it('upgrades only if a second version is given, once per target version', () => {
    expect(names({}, { to: '1.22.1' })).toContain('upgrade');
    expect(names({ 'upgrade to 1.22.1': passed }, { to: '1.22.1' })).not.toContain('upgrade');
    expect(names({ 'upgrade to 1.22.1': passed }, { to: '2.0.1' })).toContain('upgrade');
  });

  it('runs only the stories requested by name', () => {
    expect(names({}, { wanted: ['secure-in-every-order', 'raise'] })).toEqual([
      'raise',
      'secure-in-every-order',
    ]);
  });
});
