/** Snapshots on hosts: their scripts run here, on folders of this computer. */
import { spawnSync } from 'node:child_process';
import {
  chmodSync,
  copyFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { removeSnapshots } from '../../../../src/main/capabilities/scheduled-snapshots/removal.js';
import type { StepContext } from '../../../../src/main/engine/apply/context.js';
import { putBeside } from '../../../../src/main/engine/snapshots/host-folder.js';
import { sections } from '../../../../src/main/host/script-sections.js';
import type { HostConnection, HostConnector } from '../../../../src/main/host/types.js';
import {
  deleteHostSnapshot,
  downloadSnapshot,
  findSnapshots,
  isOnHost,
} from '../../../../src/main/operations/snapshot/on-hosts.js';
import { parseSnapshotFolder, snapshotFolderScript } from '../../../../src/main/probes/snapshot-folder.js';
import { kitOf, listSnapshots, recordOf } from '../../../../src/main/store/snapshots/index.js';
import { english, type Message } from '../../../../src/shared/text/index.js';
import type { Topology } from '../../../../src/shared/topology/types.js';
import { temporaryFolder } from '../../../support/temporary.js';
import { threeServers } from '../../plan/fixture.js';
import { archiveOf } from '../../store/made-archive.js';
import { REAL } from '../../store/real-snapshot.js';

const home = temporaryFolder('raftyard-host-snapshots-');
const topology: Topology = { ...threeServers(), workdir: join(home, 'workdir') };
const folder = join(topology.workdir, 'snapshots');
beforeAll(() => void vi.stubEnv('RAFTYARD_HOME', join(home, 'own')));
afterAll(() => void vi.unstubAllEnvs());

const exec = async ([program = '', ...args]: readonly string[], { stdin }: { stdin?: string } = {}) => {
  const { status: code, stdout, stderr } = spawnSync(program, args, { input: stdin, encoding: 'utf8' });
  return { code, stdout, stderr };
};

/** The first host is this computer; the others are down. */
const context = {
  connector: {
    connect: async (host: HostConnection['host']) => {
      if (host.name !== topology.hosts[0]?.name) throw new Error('down');
      const script = (stdin: string, args: readonly string[]) => exec(['sh', '-s', '--', ...args], { stdin });
      return { connection: { host, exec, script }, release: () => undefined };
    },
  } as unknown as HostConnector,
};

/** Leaves two archives on the first host, and a file of somebody else. */
function savedOnHost(): readonly string[] {
  mkdirSync(folder, { recursive: true });
  const files = ['2026-12-21T03-04-05Z.snap', '2099-12-22T03-04-05Z.snap'];
  for (const [day, file] of files.entries()) {
    copyFileSync(REAL, join(folder, file));
    utimesSync(join(folder, file), 1_800_000_000, 1_800_000_000 + day);
  }
  writeFileSync(join(folder, 'mine.snap'), '');
  return files;
}

it('lists host snapshots with index, size and time, downloads them with metadata, and deletes them', async () => {
  const [first = '', ...others] = topology.hosts.map(({ name }) => name);
  const none = await findSnapshots(topology, context);
  expect(none).toEqual({ snapshots: [], unread: others });

  const files = savedOnHost();
  const { snapshots } = await findSnapshots(topology, context);
  expect(snapshots).toMatchObject([
    { name: `${first}:${files[0]}`, index: 54, size: statSync(REAL).size, host: first },
    { name: `${first}:${files[1]}`, takenAt: '2099-12-22T03:04:05.000Z' },
  ]);
  const [older, latest] = snapshots.map(({ name }) => name);
  expect([latest, older].map((name) => isOnHost(name ?? ''))).toEqual([true, true]);

  const saved = await downloadSnapshot(topology, older ?? '', {}, context);
  expect(saved).toMatchObject({ index: 54, records: { KVS: 40 } });
  expect(readFileSync(saved.path)).toEqual(readFileSync(REAL));
  expect(recordOf(saved.path)).toMatchObject({ datacenter: 'dc1', takenAt: '2026-12-21T03:04:05.000Z' });
  // Both copies are listed, and it is not sent twice.
  expect((await findSnapshots(topology, context)).snapshots).toHaveLength(3);
  expect(await downloadSnapshot(topology, older ?? '', {}, context)).toMatchObject({ index: 54 });

  await deleteHostSnapshot(topology, latest ?? '', context);
  expect(readdirSync(folder).sort()).toEqual([files[0], 'mine.snap']);
  // The folder's timestamp shows every user the time of the last snapshot.
  expect(statSync(folder).mtimeMs).toBe(1_800_000_000_000);
  await expect(deleteHostSnapshot(topology, latest ?? '', context)).rejects.toMatchObject({ code: 'io' });
  await deleteHostSnapshot(topology, older ?? '', context);
  expect(statSync(folder).mtimeMs).toBe(0);
});

it('stores restore metadata beside scheduled snapshots, and downloads it with them', async () => {
  const [latest = ''] = savedOnHost();
  const { connection } = await context.connector.connect(topology.hosts[0] as HostConnection['host']);
  const nodes = [{ name: 'node1', id: 'id-1', address: '192.0.2.1', server: true }];
  const cluster = { id: topology.id, name: topology.name };
  const record = { cluster, datacenter: 'dc1', nodes, keys: ['gossip-key'], document: "name: 'it''s'\n" };
  await putBeside(connection, topology, '1.8.7', record, 'sealed');
  expect(readdirSync(folder)).not.toContain('cluster.json');

  writeFileSync(join(topology.workdir, 'consul-snapshot.sh'), '');
  await putBeside(connection, topology, '1.8.7', record, 'sealed');
  await putBeside(connection, topology, '1.8.7', record, undefined);
  for (const file of ['cluster.json', 'recovery-kit.json', 'versions'])
    expect(statSync(join(folder, file)).mode & 0o777).toBe(0o600);
  expect(readFileSync(join(folder, 'versions'), 'utf8').split('\n')).toHaveLength(2);
  // An archive that is dated in the future does not count.
  expect(statSync(folder).mtimeMs).toBe(1_800_000_000_000);

  const { snapshots } = await findSnapshots(topology, context);
  const [older, newer] = snapshots.filter(({ host }) => host !== undefined);
  // Nobody recorded what ran when the older one was saved.
  expect([newer?.consul, older?.consul]).toEqual(['1.8.7', '']);
  const saved = await downloadSnapshot(topology, newer?.name ?? '', { out: join(home, latest) }, context);
  expect(recordOf(saved.path)).toMatchObject({ ...record, consul: '1.8.7', index: 54 });
  expect(readFileSync(kitOf(saved.path) ?? '', 'utf8')).toBe('sealed');

  // Root must not write through another user's symlink.
  const theirs = join(home, 'theirs');
  writeFileSync(theirs, 'untouched');
  symlinkSync(theirs, join(folder, '.cluster.json.new'));
  chmodSync(folder, 0o777);
  await expect(putBeside(connection, topology, '1.8.7', record, 'sealed')).rejects.toMatchObject({
    code: 'io',
  });
  expect(readFileSync(theirs, 'utf8')).toBe('untouched');
});

describe('removing a folder', () => {
  const [OLD, SPARED, NEWEST, FUTURE] = ['2020-01-01', '2020-01-02', '2020-01-03', '2099-01-01'].map(
    (day) => `${day}T03-00-00Z.snap`,
  );

  /** Returns a host with four archives and a kit, and a function that removes them and returns the run's notes. */
  async function hostOf(id: string, owner = id) {
    const own = { ...topology, id, workdir: join(home, id) };
    const at = (name = ''): string => join(own.workdir, 'snapshots', name);
    mkdirSync(at(), { recursive: true });
    for (const file of [OLD, SPARED, NEWEST, FUTURE]) copyFileSync(REAL, at(file));
    writeFileSync(at(`${SPARED}.before-loss`), '');
    writeFileSync(at('recovery-kit.json'), 'sealed');
    writeFileSync(at('.owner'), `${owner}\n`);
    const { connection } = await context.connector.connect(topology.hosts[0] as HostConnection['host']);
    const remove = async (wanted?: 'before-loss' | 'newest'): Promise<string[]> => {
      const notes: Message[] = [];
      const step = { topology: own, connection, signal: new AbortController().signal, apply: { notes } };
      await removeSnapshots({ ...step, output: () => undefined } as unknown as StepContext, wanted);
      return notes.map(english);
    };
    return { own, at, remove };
  }

  it.each([
    ['before-loss', ['2020-01-02']],
    ['newest', ['2099-01-01', '2020-01-03', '2020-01-02']],
    [undefined, []],
  ] as const)(
    'first downloads, with their kit, the archives that it is told to: %s',
    async (wanted, days) => {
      const { own, at, remove } = await hostOf(`download-${wanted}`);
      expect(await remove(wanted)).toHaveLength(days.length);
      expect(existsSync(at())).toBe(false);
      const copies = await listSnapshots(own.id);
      expect(copies.map(({ takenAt }) => takenAt.slice(0, 10))).toEqual(days);
      for (const { path } of copies) expect(readFileSync(kitOf(path) ?? '', 'utf8')).toBe('sealed');
    },
  );

  it('leaves everything and says so if an archive is damaged, and finishes once that is removed', async () => {
    const { own, at, remove } = await hostOf('damaged');
    writeFileSync(at(NEWEST), readFileSync(REAL).subarray(0, 2000));
    const before = readdirSync(at());
    expect((await remove('newest')).at(-1)).toMatch(/snapshots stays on docker01.*it is truncated/);
    expect(readdirSync(at()).sort()).toEqual([...before, '.left'].sort());
    rmSync(at(NEWEST));
    await remove('newest');
    expect(existsSync(at())).toBe(false);
    expect(await listSnapshots(own.id)).toHaveLength(2);
  });

  it('neither lists nor deletes the archives of another cluster', async () => {
    const { own, at, remove } = await hostOf('newcomer', 'another');
    const before = readdirSync(at());
    expect((await findSnapshots(own, context)).snapshots).toEqual([]);
    await expect(remove()).rejects.toThrow('another cluster');
    expect(readdirSync(at())).toEqual(before);
  });
});

/** A host that answers with this. */
const answering = (exec: HostConnection['exec'], ...lines: readonly string[]) => ({
  connector: {
    connect: async (host: HostConnection['host']) => ({
      connection: { host, exec, script: async () => ({ code: 0, stdout: lines.join('\n'), stderr: '' }) },
      release: () => undefined,
    }),
  } as unknown as HostConnector,
});

it('does not list a snapshot with an impossible time or size', async () => {
  const good = 'archive=2026-12-21T03-04-05Z.snap 9 54';
  const bad = [
    'archive=2026-13-45T99-99-99Z.snap 9 54',
    'archive=20--------T--------Z.snap 9 54',
    `archive=2026-12-21T03-04-06Z.snap ${'9'.repeat(400)} 54`,
  ];
  const { snapshots } = await findSnapshots(
    { ...topology, id: '7d3f1c52-0000-4000-8000-000000000000' },
    answering(() => Promise.reject(new Error('not asked')), ...bad, good),
  );
  expect(new Set(snapshots.map(({ takenAt }) => takenAt))).toEqual(new Set(['2026-12-21T03:04:05.000Z']));
});

it('bounds a download, whatever size the host claims', async () => {
  let asked = 0;
  const silent = async () => {
    asked += 1;
    if (asked > 9) throw new Error('asked again and again');
    return { code: 0, stdout: '', stderr: '', truncated: false, as: 'root' as const };
  };
  const file = '2026-12-20T03-04-05Z.snap';
  const host = answering(silent, `archive=${file} 900000000000000 54`);
  const name = `${topology.hosts[0]?.name}:${file}`;
  await expect(downloadSnapshot(topology, name, {}, host)).rejects.toMatchObject({ code: 'io' });
  expect(asked).toBe(1);
});

it('reports the newest intact archive beside a damaged newest one', async () => {
  const own = temporaryFolder('raftyard-damaged-newest-');
  const contents = [await archiveOf(10, ['a']), await archiveOf(20, ['a']), 'damaged', 'damaged'];
  for (const [day, content] of contents.entries())
    writeFileSync(join(own, `2020-01-1${day}T03-00-00Z.snap`), content);
  const { stdout } = await exec(['sh', '-c', snapshotFolderScript('"$1"'), 'sh', own]);
  expect(parseSnapshotFolder(sections(stdout))?.archives).toMatchObject([
    { file: '2020-01-13T03-00-00Z.snap', index: 0 },
    { file: '2020-01-11T03-00-00Z.snap', index: 20 },
  ]);
});
