import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { partName } from '../../bench/lib/part-names.mjs';
import { row, section, withResult } from '../../bench/lib/report.mjs';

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

describe('a result in docs/benchmarks.md', () => {
  const missed = { what: 'first screen', ratio: '3 s', target: 'at most 1 s', met: false };
  const page =
    'Machine: 2 cores.\n\n## Deploying more\n\nKept.\n\n## Deploying\n\nOld.\n\n## Other\n\n| Startup time | kept |\n| Startup | old |\n| Keys | kept |\n';
  const startup = row('startup', 'Startup', [missed], { result: '1 s', method: 'The method.' });
  const idle = 'The cores were 97% idle before the run.';

  it('replaces only its section, without the targets or the machine', () => {
    expect(withResult(page, section('deploy', 'Deploying', [missed], 'New.'), 97, '2 cores')).toBe(
      page.replace('Old.', `\`npm run bench -- --only deploy\`\n\nNew.\n\n${idle}`),
    );
  });

  it('replaces only its row', () => {
    expect(withResult(page, startup, 97, '2 cores')).toBe(
      page.replace('old', `1 s | \`npm run bench -- --only startup\` | The method. ${idle}`),
    );
  });

  it('names its machine if that differs from the one in the introduction', () => {
    expect(withResult(page, startup, 97, '64 cores')).toContain(`${idle} Measured on 64 cores. |\n`);
  });

  it('is refused if the page has no place for it', () => {
    expect(() => withResult(page, section('new', 'New', [], ''), 97)).toThrow('"## New"');
  });

  it('has its place and its command in the page, for every part', () => {
    const real = readFileSync('docs/benchmarks.md', 'utf8');
    const commands = (text: string) => text.match(/--only [^`]+/g);
    const calls = readdirSync('tests/bench/lib').flatMap((name) => [
      ...readFileSync(`tests/bench/lib/${name}`, 'utf8').matchAll(
        /return (section|row)\(\s*'(.+?)',\s*'(.+?)'/g,
      ),
    ]);
    expect(commands(real)).toHaveLength(calls.length);
    for (const [, kind, part = '', title = ''] of calls) {
      const result =
        kind === 'row' ? row(part, title, [], { result: '', method: '' }) : section(part, title, [], '');
      expect(commands(withResult(real, result, 97))).toEqual(commands(real));
    }
  });
});
