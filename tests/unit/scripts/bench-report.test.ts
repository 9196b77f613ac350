import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { partName } from '../../bench/lib/part-names.mjs';
import { row, section, withResult } from '../../bench/lib/report.mjs';
import { outcomeOf } from '../../bench/proxies/outcome.js';
import { recipes } from '../../bench/proxies/recipes.js';
import { type EventKind, type Figures, reportOf } from '../../bench/proxies/report.js';

it.each([
  ['raising', 'deploy'],
  ['start', 'startup'],
  ['hosts', 'host-checks'],
  ['nodes', 'large-documents'],
])('accepts --only %s as an alias of %s', (earlier, current) => {
  expect([partName(earlier), partName(current)]).toEqual([current, current]);
  // The invalid --sizes is rejected after --only is validated, so no benchmark runs.
  const { stderr } = spawnSync(
    process.execPath,
    ['tests/bench/bench.mjs', '--only', earlier, '--sizes', '0'],
    { encoding: 'utf8' },
  );
  expect(stderr).toContain('--sizes needs --only planning');
});

describe('the part proxies', () => {
  it('names each program that is missing', () => {
    const args = ['--only', 'proxies', '--caddy', process.execPath, '--traefik', 'no-such-file'];
    const { stderr } = spawnSync(process.execPath, ['tests/bench/bench.mjs', ...args], {
      encoding: 'utf8',
      env: { ...process.env, PATH: '' },
    });
    expect(stderr).toContain(
      'needs traefik in PATH or --traefik FILE, and haproxy in PATH or --haproxy FILE',
    );
  });

  it('finds the recipes in the guide, and keeps the proxies from calling out', () => {
    const { caddy, fixed, traefik, haproxy } = recipes('192.0.2.1', ['192.0.2.12', '192.0.2.13']);
    expect(caddy.config).toMatch(/local_certs.*192\.0\.2\.12:8080 192\.0\.2\.13:8080 \{\s+dynamic srv/s);
    // Caddy uses the listed addresses only if the lookup fails, which this option would prevent.
    expect(caddy.config).not.toContain('grace_period');
    expect(fixed.config).toMatch(/local_certs.*192\.0\.2\.12:8080 192\.0\.2\.13:8080 \{\s+lb_policy/s);
    expect(traefik.args).toMatch(/checkNewVersion=false.*sendAnonymousUsage=false.*consulcatalog/);
    expect(haproxy.config).toMatch(/nameserver bridge 192\.0\.2\.1:53.*server-template/s);
  });

  it('counts a slow request against the healing, but not as failed', () => {
    const post = { caller: 'Caddy', method: 'POST' };
    const attempts = [
      { ...post, at: 11_000, ms: 5, error: 'status 502' },
      { ...post, at: 17_500, ms: 1010, host: 'docker02' },
      { ...post, at: 19_000, ms: 5, host: 'docker02' },
    ];
    expect(outcomeOf(attempts, { from: 10_000, to: 25_000 })).toEqual({
      sent: 3,
      failed: 1,
      healedSeconds: 7.5,
      lasts: false,
      errors: ['POST: status 502'],
    });
    expect(outcomeOf(attempts, { from: 10_000, to: 20_000 }).lasts).toBe(true);
  });

  const figures = (
    title: string,
    failures: Partial<Record<EventKind, number>>,
    healedSeconds = 5,
  ): Figures => ({
    title,
    outcomes: (['release', 'leader', 'slowMoment', 'databaseOutage'] as const).map((kind) => ({
      kind,
      sent: 100,
      failed: failures[kind] ?? 0,
      healedSeconds,
      lasts: false,
      errors: [],
    })),
  });

  it.each([
    [figures('Caddy', { slowMoment: 2 }), []],
    [figures('Caddy', { slowMoment: 3 }), ['Caddy: failed in slow moments, against fixed upstreams']],
    [figures('Caddy', { databaseOutage: 1 }), ['Caddy: failed in database outages, against fixed upstreams']],
    [figures('Caddy', { release: 1 }), ['Caddy: failed in releases']],
    [figures('Caddy', {}, 10.1), ['Caddy: healed after a silent host']],
  ])('holds the guide’s Caddy to its aims, and fixed upstreams to none: %#', (caddy, missed) => {
    const both = [caddy, figures('Fixed', { release: 9, slowMoment: 2 }, 15)];
    const titles = { caddy: 'Caddy', fixed: 'Fixed' };
    const { verdicts } = reportOf({
      consulVersion: '1.16.3',
      rounds: 1,
      titles,
      oneHost: both,
      bothHosts: both,
    });
    expect(verdicts.filter(({ met }) => !met).map(({ what }) => what)).toEqual(missed);
  });

  it('holds every caller to fixed upstreams in slow moments, and gives the worst beside the best', () => {
    const bothHosts = [
      figures('Caddy', { databaseOutage: 2 }),
      figures('Fixed', { databaseOutage: 99 }),
      figures('Traefik', { slowMoment: 1, databaseOutage: 70 }),
    ];
    const titles = { caddy: 'Caddy', fixed: 'Fixed' };
    const { verdicts, body } = reportOf({
      consulVersion: '1.16.3',
      rounds: 1,
      titles,
      oneHost: [],
      bothHosts,
    });
    expect(verdicts.filter(({ met }) => !met).map(({ what }) => what)).toEqual([
      'Traefik: failed in slow moments, against fixed upstreams',
    ]);
    expect(body).toContain('| **Best / worst caller by name** | 0 / 1 | 2 / 70 |');
  });
});

describe('a result in the docs', () => {
  const missed = { what: 'first screen', ratio: '3 s', target: 'at most 1 s', met: false };
  const page = 'Machine: 2 cores.\n\n## Deploying more\n\nKept.\n\n## Deploying\n\nOld.\n\n## Other\n';
  const deploying = section('deploy', 'Deploying', [missed], 'New.');

  it('replaces only its section, without the targets or the machine', () => {
    expect(withResult(page, deploying, '2 cores')).toBe(
      page.replace('Old.', '`npm run bench -- --only deploy`\n\nNew.'),
    );
  });

  it('replaces only its entry among the other figures', () => {
    const cells = { result: '1 s', method: 'The method.' };
    const before = JSON.stringify({ about: 'kept', figures: { Startup: 'old', Keys: 'kept' } });
    const after = withResult(before, row('startup', 'Startup', [missed], cells), '2 cores');
    const entry = { ...cells, command: 'npm run bench -- --only startup', machine: '2 cores' };
    expect(JSON.parse(after)).toEqual({ about: 'kept', figures: { Startup: entry, Keys: 'kept' } });
  });

  it('names its machine if that differs from the one in the introduction', () => {
    expect(withResult(page, deploying, '64 cores')).toContain('New.\n\nMeasured on 64 cores.\n\n## Other');
  });

  it('is refused if the page has no place for it', () => {
    expect(() => withResult(page, section('new', 'New', [], ''))).toThrow('"## New"');
  });

  it('has its place and its command in its file, for every part', () => {
    const read = (file: string) => readFileSync(file, 'utf8');
    const commands = (text: string) => text.match(/--only [^`"]+/g);
    const calls = readdirSync('tests/bench/lib').flatMap((name) => [
      ...readFileSync(`tests/bench/lib/${name}`, 'utf8').matchAll(
        /return (section|row)\(\s*'(.+?)',\s*'(.+?)'/g,
      ),
    ]);
    const both = read('docs/benchmarks.md') + read('docs/benchmark-results.json');
    expect(commands(both)).toHaveLength(calls.length);
    for (const [, kind, part = '', title = ''] of calls) {
      const result =
        kind === 'row' ? row(part, title, [], { result: '', method: '' }) : section(part, title, [], '');
      const real = read(result.file);
      expect(commands(withResult(real, result))).toEqual(commands(real));
    }
  });
});
