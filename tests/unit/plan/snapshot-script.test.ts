/** What the timer's script saves and keeps. It runs here, with a stubbed Docker and clock. */

import { spawnSync } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync, rmSync, statSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { desiredNodes } from '../../../src/shared/desired/index.js';
import type { Topology } from '../../../src/shared/topology/types.js';
import { temporaryFolder } from '../../temporary.js';
import { archiveOf } from '../store/made-archive.js';
import { REAL } from '../store/real-snapshot.js';
import { threeServers } from './fixture.js';

const nameOf = (day: number): string => `2026-01-${day}T03-00-00Z.snap`;

/** A host that keeps three snapshots. */
function host(change: Partial<Topology> = {}) {
  const workdir = temporaryFolder('raftyard timer $HOME-');
  const tools = join(workdir, 'bin');
  const folder = join(workdir, 'snapshots');
  const topology = threeServers({ workdir, dailySnapshots: 3, ...change });
  const [script, unit] = desiredNodes(topology)[0]?.snapshots?.files ?? [];
  mkdirSync(tools);
  mkdirSync(folder);
  writeFileSync(join(workdir, 'run.sh'), script?.content ?? '');
  const stub = (name: string, text: string): void =>
    writeFileSync(join(tools, name), `#!/bin/sh\n${text}\n`, { mode: 0o755 });
  stub('sleep', '');
  stub('sync', '');
  const run = (day: number, docker: string, ...args: string[]) => {
    stub('docker', docker);
    stub('date', `echo ${nameOf(day).replace('.snap', '')}`);
    const env = {
      ...process.env,
      PATH: `${tools}:${process.env['PATH'] ?? ''}`,
      REAL,
      NEXT: join(workdir, 'next'),
    };
    return spawnSync('sh', [join(workdir, 'run.sh'), ...args], { env, encoding: 'utf8' });
  };
  const files = (): string[] => readdirSync(folder).sort();
  /** The days of the archives; a marked one has a star. */
  const days = (): string[] =>
    files()
      .filter((name) => name.endsWith('Z.snap'))
      .map((name) => `${name.slice(8, 10)}${files().includes(`${name}.before-loss`) ? '*' : ''}`);
  const save = async (day: number, index: number, servers = ['a'], state = ''): Promise<string[]> => {
    writeFileSync(join(workdir, 'next'), await archiveOf(index, servers, state));
    expect(run(day, 'cat "$NEXT"')).toMatchObject({ status: 0, stderr: '' });
    return days();
  };
  return { topology, folder, unit: unit?.content ?? '', stub, run, files, days, save };
}

describe('saving', () => {
  it('keeps the latest snapshots, readable for root only, and other files', () => {
    const { folder, run, files } = host();
    for (const name of [nameOf(10), nameOf(11), nameOf(12), 'mine.snap'])
      writeFileSync(join(folder, name), 'old');
    expect(run(13, 'cat "$REAL"').status).toBe(0);
    expect(files()).toEqual(['.owner', nameOf(11), nameOf(12), nameOf(13), 'mine.snap']);
    expect(statSync(join(folder, nameOf(13))).mode & 0o777).toBe(0o600);
  });

  it.each([
    ['fails', 'echo no leader >&2; exit 1'],
    ['is cut short', 'head -c 2000 "$REAL"'],
    ['is empty', 'true'],
    ['is no snapshot', 'echo text | gzip'],
  ])('fails, and changes neither the folder nor its time, if the snapshot %s', async (_how, docker) => {
    const { folder, run, files, save } = host({ dailySnapshots: 1 });
    await save(10, 50);
    utimesSync(join(folder, nameOf(10)), 1_700_000_000, 1_700_000_000);
    expect(run(11, docker)).toMatchObject({
      status: 1,
      stderr: expect.stringContaining('No snapshot was saved.'),
    });
    expect(files()).toEqual(['.owner', nameOf(10)]);
    expect(statSync(folder).mtimeMs).toBe(1_700_000_000_000);
  });

  it('waits for Docker and a leader when systemd runs it', () => {
    const { folder, unit, run } = host();
    expect(unit).toContain('After=docker.service');
    const third = 'echo >> "$NEXT"; [ "$(wc -l < "$NEXT")" -ge 3 ] && cat "$REAL"';
    expect(run(10, third, /^ExecStart=.* (\d+)$/m.exec(unit)?.[1] ?? '').status).toBe(0);
    expect(statSync(folder).mtimeMs).toBeGreaterThan(Date.now() - 60_000);
    expect(run(11, 'exit 1', '3').status).toBe(1);
  });

  it.each([
    ['.owner', 'another\n'],
    ['cluster.json', JSON.stringify({ cluster: { id: 'another', name: 'shop' } }, null, 2)],
  ])('leaves a folder alone whose %s names another cluster', (name, content) => {
    const { folder, run, files } = host({ dailySnapshots: 1 });
    writeFileSync(join(folder, name), content);
    writeFileSync(join(folder, nameOf(10)), readFileSync(REAL));
    const before = files();
    expect(run(11, 'cat "$REAL"')).toMatchObject({
      status: 1,
      stderr: expect.stringContaining('another cluster'),
    });
    expect(files()).toEqual(before);
  });
});

describe('pruning', () => {
  it.each([
    ['no server remained', ['x', 'y'], 600, ['11*']],
    ['the index went back', ['a', 'b'], 400, ['11*']],
    ['one server was replaced', ['b', 'c'], 600, []],
  ])('decides what to spare if %s', async (_sign, servers, index, spared) => {
    const { save } = host();
    await save(10, 490, ['a', 'b']);
    await save(11, 500, ['a', 'b']);
    for (const day of [12, 13, 14]) await save(day, index + (day - 12) * 100, servers);
    expect(await save(15, 2000, servers)).toEqual([...spared, '13', '14', '15']);
  });

  it('finds a loss from before it was installed, behind a damaged archive', async () => {
    const { folder, save } = host();
    writeFileSync(join(folder, nameOf(10)), await archiveOf(500, ['a']));
    writeFileSync(join(folder, nameOf(11)), 'damaged');
    writeFileSync(join(folder, nameOf(12)), await archiveOf(600, ['b']));
    writeFileSync(join(folder, nameOf(13)), await archiveOf(700, ['b']));
    expect(await save(14, 800, ['b'])).toEqual(['10*', '12', '13', '14']);
  });

  it('keeps the oldest and the two newest archives from before losses, until the user removes one', async () => {
    const { folder, files, save } = host({ dailySnapshots: 1 });
    for (const day of [10, 11, 12, 13, 14]) await save(day, 50, [`server-${day}`]);
    expect(await save(15, 50, ['last'])).toEqual(['10*', '13*', '14*', '15']);
    rmSync(join(folder, nameOf(13)));
    expect(await save(16, 60, ['last'])).toEqual(['10*', '14*', '16']);
    expect(files().join()).not.toContain(nameOf(13));
  });

  it('spares that archive, and the new one, from the limits of age and space', async () => {
    const { folder, stub, files, save } = host({ snapshotDays: 10 });
    await save(10, 500);
    await save(11, 10);
    const then = Date.now() / 1000 - 11 * 86_400;
    for (const name of files()) utimesSync(join(folder, name), then, then);
    expect(await save(12, 20)).toEqual(['10*', '12']);
    stub('df', 'echo; echo disk 10');
    expect(await save(13, 30)).toEqual(['10*', '13']);
  });

  it('neither counts nor deletes archives that are dated in the future, and sees no loss when their day comes', async () => {
    const { folder, save } = host({ dailySnapshots: 2 });
    for (const day of [20, 21]) await save(day, day);
    for (const day of [10, 11]) await save(day, 100 + day);
    expect(await save(12, 112)).toEqual(['11', '12', '20', '21']);
    expect(statSync(folder).mtimeMs).toBe(statSync(join(folder, nameOf(12))).mtimeMs);
    expect(await save(22, 122)).toEqual(['21', '22']);
  });

  it('is not misled by the data in a snapshot', async () => {
    const { save } = host({ dailySnapshots: 1 });
    await save(10, 500);
    expect(await save(11, 10, ['b'], '{"Index":9000,"Suffrage":0,"ID":"a"}')).toEqual(['10*', '11']);
  });
});
