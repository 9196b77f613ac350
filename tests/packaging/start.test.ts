/** What the built programs load before they show anything: one static import is enough to undo docs/design/window.md. */
import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';

const read = (file: string): string => readFileSync(file, 'utf8');

/** Returns a file and all that it imports statically. */
function loadedBy(entry: string): string[] {
  const files = new Set([entry]);
  for (const file of files)
    for (const [, name = ''] of read(file).matchAll(/(?:from ?|import ?|[=;]require\()"(\.\/[^"]+\.js)"/g))
      files.add(join(dirname(file), name));
  return [...files];
}

const page = (): string =>
  join('dist/renderer', /src="([^"]+)"/.exec(readFileSync('dist/renderer/index.html', 'utf8'))?.[1] ?? '');

const lastRun = (): string =>
  join(
    'dist/main/bundled',
    readdirSync('dist/main/bundled').find((name) => /^last-run-.*\.js$/.test(name)) ?? '',
  );

test.each([
  ['command line', 200, () => 'dist/main/bundled/cli.js'],
  ['main process', 350, () => 'dist/main/bundled/app.js'],
  ['page', 1200, page],
  ['reader of the last run, which opening a document waits for,', 280, lastRun],
])('the %s loads less than %i kB of code at startup', (_name, most, entry) => {
  expect(loadedBy(entry()).map(read).join('').length / 1000).toBeLessThan(most);
});

test('status and snapshot save load neither the planner nor the libraries for hosts', () => {
  const sources = new Map<string, string[]>(
    readdirSync('dist/main/bundled')
      .filter((name) => name.endsWith('.js.map'))
      .map((name) => join('dist/main/bundled', name))
      .map((map) => [map.replace(/\.map$/, ''), JSON.parse(read(map)).sources]),
  );
  const entry = /(status|snapshot)\/cli\/commands\.ts|operations\/cluster\.ts/;
  const heavy =
    /plan\/(plan|capabilities)\.ts|engine\/(preflight|apply)\/index\.ts|\/(ssh2|dockerode|tar-stream)\//;
  const entries = [...sources].filter(([, names]) => names.some((name) => entry.test(name)));
  const loaded = entries.flatMap(([chunk]) => loadedBy(chunk)).flatMap((chunk) => sources.get(chunk) ?? []);
  expect(entries).toHaveLength(3);
  expect(loaded).toContainEqual(expect.stringContaining('consul/client.ts'));
  expect(loaded.filter((name) => heavy.test(name))).toEqual([]);
});

test('the page fetches its font and the code of the canvas without waiting for its script', () => {
  const html = readFileSync('dist/renderer/index.html', 'utf8');
  const preloaded = [...html.matchAll(/preload".* href="\/assets\/([A-Za-z]+)-/g)].map(([, name]) => name);
  expect(preloaded.sort()).toEqual(['Workspace', 'common', 'inter', 'topology']);
});

const raftyard = (...args: string[]): string =>
  String(execFileSync(process.execPath, ['bin/raftyard.js', ...args]));

test('the command line loads Chinese when it is asked for', () => {
  expect(raftyard('--lang', 'zh', '--help')).toContain('用法');
});

test('the version is the same with and without the argument parser', () => {
  expect(raftyard('--version')).toBe(raftyard('-V'));
});
