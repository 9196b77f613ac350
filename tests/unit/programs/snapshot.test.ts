/** What the timer's program saves and keeps. */

import {
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { desiredNodes, snapshotPaths } from '../../../src/shared/desired/index.js';
import type { Topology } from '../../../src/shared/topology/types.js';
import { threeServers } from '../plan/fixture.js';
import { archiveOf } from '../store/made-archive.js';
import { REAL } from '../store/real-snapshot.js';
import { POSIX_SHELLS, type Shell, StubbedHost } from './stubbed-host.js';

const nameOf = (day: number): string => `2026-01-${day}T03-00-00Z.snap`;

/** Runs the command of `docker exec` on the host itself. */
const EXEC = `[ $1 = exec ] || { echo 7; exit; }
until [ "$1" = sh ]; do [ "$1" != -e ] || export "$2"; shift; done
PATH=$ROOT/stubs:$PATH exec "$@"`;

const CONSUL = `for file; do :; done
echo "$CONSUL_HTTP_ADDR $CONSUL_HTTP_TOKEN" >/srv/asked
cp /srv/real "$file"`;

/** A host that keeps three snapshots. */
function hostWith(shell: Shell, change: Partial<Topology> = {}) {
  const host = new StubbedHost(shell);
  const topology = threeServers({ workdir: '/opt/a timer $HOME', dailySnapshots: 3, ...change });
  const paths = snapshotPaths(topology.id, topology.workdir);
  const folder = host.path(paths.folder);
  const [script, unit] = desiredNodes(topology)[0]?.snapshots?.files ?? [];
  host.write(paths.script, script?.content ?? '');
  host.write('/srv/real', readFileSync(REAL));
  mkdirSync(folder);
  const run = (day: number, docker: string | null, ...args: string[]) => {
    host.stub({ docker, date: `echo ${nameOf(day).replace('.snap', '')}` });
    return host.run(paths.script, args);
  };
  const files = (): string[] => readdirSync(folder).sort();
  /** The days of the archives; a marked one has a star. */
  const days = (): string[] =>
    files()
      .filter((name) => name.endsWith('Z.snap'))
      .map((name) => `${name.slice(8, 10)}${files().includes(`${name}.before-loss`) ? '*' : ''}`);
  const save = async (day: number, index: number, servers = ['a'], state = ''): Promise<string[]> => {
    host.write('/srv/next', await archiveOf(index, servers, state));
    expect(await run(day, 'cat /srv/next')).toMatchObject({ code: 0, stderr: '' });
    return days();
  };
  /** Adds the archive of an earlier run. */
  const has = async (day: number, index: number, servers = ['a']): Promise<void> =>
    writeFileSync(join(folder, nameOf(day)), await archiveOf(index, servers));
  return { has, host, paths, folder, unit: unit?.content ?? '', run, files, days, save };
}

describe.each(POSIX_SHELLS)('saving under %s', (shell) => {
  it('keeps the latest snapshots, readable for root only, and other files', async () => {
    const { folder, run, files } = hostWith(shell);
    for (const name of [nameOf(10), nameOf(11), nameOf(12), 'mine.snap'])
      writeFileSync(join(folder, name), 'old');
    expect((await run(13, 'cat /srv/real')).code).toBe(0);
    expect(files()).toEqual(['.owner', nameOf(11), nameOf(12), nameOf(13), 'mine.snap']);
    expect(statSync(join(folder, nameOf(13))).mode & 0o777).toBe(0o600);
  });

  it.each([
    ['fails', 'echo no leader >&2; exit 1'],
    ['is cut short', 'head -c 2000 /srv/real'],
    ['is empty', 'true'],
    ['is no snapshot', 'echo text | gzip'],
  ])('fails, and changes neither the folder nor its time, if the snapshot %s', async (_how, docker) => {
    const { folder, run, files, has } = hostWith(shell, { dailySnapshots: 1 });
    await has(10, 50);
    utimesSync(join(folder, nameOf(10)), 1_700_000_000, 1_700_000_000);
    expect(await run(11, docker)).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('No snapshot was saved.'),
    });
    expect(files()).toEqual([nameOf(10)]);
    expect(statSync(folder).mtimeMs).toBe(1_700_000_000_000);
  });

  it.each(['gzip', 'awk', 'mv', 'sync'])('fails, and deletes nothing, if %s fails', async (command) => {
    const { host, run, days, has } = hostWith(shell, { dailySnapshots: 1 });
    await has(10, 5);
    host.stub({ [command]: 'exit 1' });
    expect((await run(11, 'cat /srv/real')).code).toBe(1);
    expect(days()[0]).toMatch(/^10/);
  });

  it.each(['df', 'du', 'find'])('keeps its number of snapshots if %s fails', async (command) => {
    const { host, run, days, has } = hostWith(shell, { snapshotDays: 10 });
    await has(10, 5);
    host.stub({ [command]: 'exit 1' });
    host.write('/srv/next', await archiveOf(6, ['a']));
    await run(11, 'cat /srv/next');
    expect(days()).toEqual(['10', '11']);
  });

  it('names a missing docker program', async () => {
    expect(await hostWith(shell).run(10, null)).toMatchObject({
      code: 127,
      stderr: 'The docker program is not installed.\n',
    });
  });

  it('runs Consul’s own command in the container', async () => {
    const { host, run, days } = hostWith(shell);
    host.stub({ consul: CONSUL });
    const { code, calls } = await run(10, EXEC);
    expect([code, days()]).toEqual([0, ['10']]);
    const file = /^consul snapshot save (\S+)$/m.exec(calls.join('\n'))?.[1];
    expect([file !== undefined, host.read(file ?? '')]).toEqual([true, undefined]);
  });

  it.each([
    ['its agent', 'socket:[55]', 0, '127.0.0.1:8500 the-secret\n'],
    ['another program', 'socket:[56]', 1, undefined],
  ])('decides on sending the token if the port belongs to %s', async (_owner, socket, expected, asked) => {
    const { secure } = threeServers();
    const { host, paths, run } = hostWith(shell, { secure: { ...secure, acl: true }, snapshotToken: true });
    host.write(paths.token, 'the-secret\n');
    host.write('/proc/net/tcp', '0: 0100007F:2134 00000000:0000 0A 0 0 0 0 0 55 1\n');
    const links = { '/proc/self/ns/pid': 'pid:[1]', '/proc/7/ns/pid': 'pid:[2]', '/proc/7/fd/3': socket };
    for (const [path, target] of Object.entries(links)) {
      mkdirSync(dirname(host.path(path)), { recursive: true });
      symlinkSync(target, host.path(path));
    }
    host.stub({ consul: CONSUL });
    const { code, calls } = await run(10, EXEC);
    expect([code, host.read('/srv/asked')]).toEqual([expected, asked]);
    expect(calls.join()).not.toContain('the-secret');
  });

  it('waits for Docker and a leader when systemd runs it', async () => {
    const { folder, unit, run } = hostWith(shell);
    expect(unit).toContain('After=docker.service');
    const third = 'echo >> /srv/next; [ "$(wc -l < /srv/next)" -ge 3 ] && cat /srv/real';
    expect((await run(10, third, /^ExecStart=.* (\d+)$/m.exec(unit)?.[1] ?? '')).code).toBe(0);
    expect(statSync(folder).mtimeMs).toBeGreaterThan(Date.now() - 60_000);
    expect((await run(11, 'exit 1', '3')).code).toBe(1);
  });

  it.each([
    ['.owner', 'another\n'],
    ['cluster.json', JSON.stringify({ cluster: { id: 'another', name: 'shop' } }, null, 2)],
  ])('leaves a folder alone whose %s names another cluster', async (name, content) => {
    const { folder, run, files } = hostWith(shell, { dailySnapshots: 1 });
    writeFileSync(join(folder, name), content);
    writeFileSync(join(folder, nameOf(10)), readFileSync(REAL));
    const before = files();
    expect(await run(11, 'cat /srv/real')).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('another cluster'),
    });
    expect(files()).toEqual(before);
  });
});

describe.each(POSIX_SHELLS)('pruning under %s', (shell) => {
  it.each([
    ['no server remained', ['x', 'y'], 600, ['11*']],
    ['the index went back', ['a', 'b'], 400, ['11*']],
    ['one server was replaced', ['b', 'c'], 600, []],
  ])('decides what to spare if %s', async (_sign, servers, index, spared) => {
    const { has, save } = hostWith(shell, { dailySnapshots: 1 });
    await has(10, 490, ['a', 'b']);
    await has(11, 500, ['a', 'b']);
    await save(12, index, servers);
    expect(await save(13, 2000, servers)).toEqual([...spared, '13']);
  });

  it('finds a loss from before it was installed, behind a damaged archive', async () => {
    const { folder, has, save } = hostWith(shell);
    await has(10, 500);
    writeFileSync(join(folder, nameOf(11)), 'damaged');
    await has(12, 600, ['b']);
    await has(13, 700, ['b']);
    expect(await save(14, 800, ['b'])).toEqual(['10*', '12', '13', '14']);
  });

  it('keeps the oldest and the two newest archives from before losses, until the user removes one', async () => {
    const { folder, files, has, save } = hostWith(shell, { dailySnapshots: 1 });
    for (const day of [10, 11, 12, 13, 14]) await has(day, 50, [`server-${day}`]);
    expect(await save(15, 50, ['last'])).toEqual(['10*', '13*', '14*', '15']);
    rmSync(join(folder, nameOf(13)));
    expect(await save(16, 60, ['last'])).toEqual(['10*', '14*', '16']);
    expect(files().join()).not.toContain(nameOf(13));
  });

  it('spares that archive, and the new one, from the limits of age and space', async () => {
    const { host, folder, files, has, save } = hostWith(shell, { snapshotDays: 10 });
    await has(10, 500);
    await save(11, 10);
    const then = Date.now() / 1000 - 11 * 86_400;
    for (const name of files()) utimesSync(join(folder, name), then, then);
    expect(await save(12, 20)).toEqual(['10*', '12']);
    host.stub({ df: 'echo; echo disk 10' });
    expect(await save(13, 30)).toEqual(['10*', '13']);
  });

  it('neither counts nor deletes archives that are dated in the future, and sees no loss when their day comes', async () => {
    const { folder, has, save } = hostWith(shell, { dailySnapshots: 2 });
    for (const day of [20, 21]) await has(day, day);
    for (const day of [10, 11]) await has(day, 100 + day);
    expect(await save(12, 112)).toEqual(['11', '12', '20', '21']);
    expect(statSync(folder).mtimeMs).toBe(statSync(join(folder, nameOf(12))).mtimeMs);
    expect(await save(22, 122)).toEqual(['21', '22']);
  });

  it('is not misled by the data in a snapshot', async () => {
    const { has, save } = hostWith(shell, { dailySnapshots: 1 });
    await has(10, 500);
    expect(await save(11, 10, ['b'], '{"Index":9000,"Suffrage":0,"ID":"a"}')).toEqual(['10*', '11']);
  });
});
