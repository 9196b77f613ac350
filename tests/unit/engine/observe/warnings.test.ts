import { spawnSync } from 'node:child_process';
import { chmodSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { readHostHealth } from '../../../../src/main/engine/observe/host-health.js';
import { sections } from '../../../../src/main/host/script-sections.js';
import type { ExecOptions, HostConnection } from '../../../../src/main/host/types.js';
import { parseSnapshotFolder, snapshotFolderScript } from '../../../../src/main/probes/snapshot-folder.js';
import type { HostHealth } from '../../../../src/shared/live/survey.js';
import { complete, gapOf } from '../../../../src/shared/reading.js';
import { english } from '../../../../src/shared/text/index.js';
import type { Topology } from '../../../../src/shared/topology/types.js';
import { temporaryFolder } from '../../../support/temporary.js';
import { failed, healthy, hostSurvey, liveStateOf, withSurvey } from '../../live/fixture.js';
import { threeServers } from '../../plan/fixture.js';

const workdir = temporaryFolder('raftyard-signs-');
afterAll(() => rmSync(workdir, { recursive: true, force: true }));
const topology: Topology = { ...threeServers(), workdir, dailySnapshots: 7 };

/** A host that answers with this, or runs the script. */
const hostWith = (stdout?: string) =>
  ({
    host: topology.hosts[0],
    script: async (input: string, args: readonly string[]) => ({
      code: 0,
      stderr: '',
      stdout: stdout ?? spawnSync('sh', ['-s', '--', ...args], { input, encoding: 'utf8' }).stdout,
    }),
  }) as unknown as HostConnection;

const read = (stdout?: string, change: Partial<Topology> = {}, savesDaily = true) =>
  readHostHealth(hostWith(stdout), { ...topology, ...change }, { savesDaily });

/** Returns the findings for hosts with timers, and for the times of this computer's backups. */
function findings(hosts: readonly (HostHealth | null)[], saved: readonly string[] = []): string[] {
  const survey = {
    hosts: hosts.map((health, index) =>
      hostSurvey(`node${index + 1}`, {
        savesDaily: true,
        health: health === null ? failed('no login') : complete(health),
      }),
    ),
    snapshots: complete(saved.map((takenAt) => ({ datacenter: 'dc1', takenAt, backup: true }))),
  };
  return liveStateOf(withSurvey(healthy(), survey)).problems.map(
    ({ severity, message }) => `${severity} ${english(message)}`,
  );
}
const hostProblems = async (stdout?: string): Promise<string[]> => findings([await read(stdout)]);

describe('a folder of snapshots', () => {
  const ARCHIVE = 'work/snapshots/2026-01-10T03-00-00Z.snap';
  const NOBODY = 65_534;

  it.each([
    ['.', 0o755, undefined],
    ['work', 0o000, true],
    ['work/snapshots', 0o000, true],
    [ARCHIVE, 0o000, true],
  ])('with %s in mode %i is unread: %s', (path, mode, unread) => {
    const cwd = temporaryFolder('raftyard-folder-');
    mkdirSync(join(cwd, 'work/snapshots'), { recursive: true });
    writeFileSync(join(cwd, ARCHIVE), '');
    for (const open of ['.', 'work', 'work/snapshots', ARCHIVE]) chmodSync(join(cwd, open), 0o755);
    chmodSync(join(cwd, path), mode);
    const login = process.getuid?.() === 0 ? { uid: NOBODY, gid: NOBODY } : {};
    const input = snapshotFolderScript('work/snapshots');
    const { stdout } = spawnSync('sh', ['-s'], { cwd, input, encoding: 'utf8', ...login });
    chmodSync(join(cwd, path), 0o755);
    const found = parseSnapshotFolder(sections(stdout));
    expect([found?.unread, found?.archives.length]).toEqual([unread, unread ? 0 : 1]);
  });

  it('stays unread on a host without a record of the cluster', async () => {
    const lines = [`clock=${Date.now()}000000`, 'df=/dev/sda1 100 1 99 1% /', 'folder-file=unreadable'];
    expect((await read(lines.join('\n'))).folder).toEqual({ unread: true, archives: [] });
  });
});

describe('a host', () => {
  const answer = (aheadMs: number, freeKiB: number, ...more: readonly string[]): string =>
    [`clock=${Date.now() + aheadMs}000000`, `df=/dev/sda1 100000000 1 ${freeKiB} 1% /`, ...more].join('\n');

  it.each([
    [
      ['data-k=/dev/sda1 9000 8990 0 100% /', 'workdir-k=/dev/sda1 9000 8990 0 100% /'],
      ['error host-node1: the disk at / is full'],
    ],
    [
      ['workdir-k=tmpfs 9000 8990 10 100% /opt/my files'],
      ['warning host-node1: the disk at /opt/my files is full'],
    ],
    [
      ['data-i=/dev/sda1 64 64 0 100% /srv'],
      ['error host-node1: the disk at /srv is full: no inodes are left'],
    ],
    [
      ['data-i=/dev/sda1 64 49 15 77% /srv'],
      ['error host-node1: the disk at /srv is full: almost no inodes are left'],
    ],
    [
      ['data-i=/dev/sda1 0 0 0 - /', 'data-i=/dev/sda1 0 0 0 0% /', 'data-k=tmpfs 9000000 10 8999990 1% /'],
      [],
    ],
    [['data-i=/dev/sda1 262144 252145 9999 97% /'], ['warning host-node1: only 9999 inodes are free at /']],
    [['data-i=/dev/sda1 262144 252144 10000 97% /'], []],
    [
      ['data-k=/dev/sdb1 4000000 3952000 48000 99% /srv'],
      ['warning host-node1: only 49.2 MB are free at /srv'],
    ],
  ])('names each full or nearly full disk once: %j', async (lines, expected) => {
    expect(await hostProblems(answer(0, 5_000_000, ...lines))).toEqual(expected);
  });

  it('names a disk that only root can see as not read', async () => {
    const { disks } = await read(answer(0, 5_000_000, 'hidden=/var/lib/docker/volumes'));
    expect(english(gapOf(disks)?.reason ?? '')).toBe(
      'only root can read the disk at /var/lib/docker/volumes',
    );
  });

  it('is read as root only on request, and then shows the disk of an agent’s private directory', async () => {
    const connection = {
      host: { ...topology.hosts[0], unmanaged: { form: 'systemd' } },
      script: async (_: string, __: unknown, { root }: ExecOptions) => ({
        stdout: answer(0, 5_000_000, ...(root ? ['agent-k=/dev/sdb1 9000 10 8990 1% /srv'] : [])),
      }),
    } as unknown as HostConnection;
    const disksFor = async (asRoot: boolean) =>
      (
        await readHostHealth(connection, topology, {
          savesDaily: false,
          dataDir: complete('/srv/data'),
          asRoot,
        })
      ).disks;
    expect(await disksFor(false)).toMatchObject({ state: 'unavailable' });
    expect(await disksFor(true)).toMatchObject({ value: [{ mount: '/srv', free: 8990 }] });
  });

  it('warns about clock skew, low disk space, and failed or old snapshots', async () => {
    const now = Math.round(Date.now() / 1000);
    expect(await hostProblems(answer(0, 5_000_000, `snapshot-folder=${now}`))).toEqual([]);
    expect(await hostProblems(answer(-90_000, 100_000))).toEqual([
      "warning host-node1: Only 102.4 MB free for Docker's data",
      "warning host-node1: Its clock is 90 s behind this computer's",
    ]);
    expect(await hostProblems(answer(0, 5_000_000, `snapshot-failed=${now}`))).toEqual([
      'warning host-node1 could not save its last daily snapshot',
    ]);
    await expect(read('nonsense')).rejects.toThrow('cannot be read');
  });

  it('warns about APIs that listen beyond loopback, unless the document exposes Consul’s API', async () => {
    const listening = (...places: string[]) =>
      answer(0, 5_000_000, ...places.map((place) => `ss=tcp LISTEN 0 4096 ${place} *:*`));
    expect(await hostProblems(listening('127.0.0.1:8500', '[::1]:2375', '*:8301'))).toEqual([]);
    const both = listening('*:8500', '192.0.2.1:2375');
    expect(await hostProblems(both)).toEqual([
      'warning host-node1 listens on port 8500 on a non-loopback address',
      'warning host-node1 listens on port 2375 on a non-loopback address',
    ]);
    expect((await read(both, { api: 'exposed' })).open).toEqual([2375]);
    const openWith = async (place: string) => (await read(listening(place), { api: 'containers' })).open;
    expect(await openWith('172.17.0.1:8500')).toEqual([]);
    for (const place of ['*:8500', '192.0.2.1:8500']) expect(await openWith(place)).toEqual([8500]);
  });

  it('reports its recorded state and last snapshot time in one script', async () => {
    const gone = [{ node: 'node3', id: 'old-3', since: '2026-01-01' }];
    mkdirSync(join(workdir, '.raftyard'));
    mkdirSync(join(workdir, 'snapshots'));
    // The folder itself has just changed, as after a failed run.
    for (const name of [
      '2023-11-13T22-13-20Z.snap',
      '2023-11-14T22-13-20Z.snap',
      '2099-01-01T00-00-00Z.snap',
      'mine.snap',
    ])
      writeFileSync(join(workdir, 'snapshots', name), '');
    const state = {
      ...{ version: 1, clusterId: topology.id, clusterName: 'shop', node: 'node1', since: '', updated: '' },
      ...{ lastPlan: '', rules: [], firewallDisabled: false, files: [], madeWorkdir: true, gone },
      snapshots: true,
    };
    writeFileSync(join(workdir, '.raftyard/state.json'), JSON.stringify(state));
    const hostHealth = await read();
    expect(hostHealth).toMatchObject({ gone, snapshot: { at: '2023-11-14T22:13:20.000Z', failed: false } });
    expect(Math.abs(hostHealth.vitals?.clockOffsetMs ?? Number.NaN)).toBeLessThan(
      1000 + (hostHealth.vitals?.latencyMs ?? 0),
    );
    expect(hostHealth.vitals?.diskFreeBytes).toBeGreaterThan(0);
    const latest = (hours: number) => new Date(Date.now() - hours * 3600_000).toISOString();
    const stopped = 'error the hosts of dc1 have saved no daily snapshot for more than a week';
    expect(findings([hostHealth], [latest(1)])).toContain(stopped);
    const failing = { ...hostHealth, snapshot: { at: latest(1), failed: true } };
    expect(findings([{ ...failing, lastSaved: latest(169) }])).toContain(stopped);
    expect(findings([{ ...failing, lastSaved: latest(167) }])).not.toContain(stopped);
    expect(findings([hostHealth, null])).not.toContain(stopped);
    const late = { ...hostHealth, snapshot: { at: latest(167), failed: false } };
    expect(findings([late])).toContain(`warning the last snapshot of dc1 was saved at ${late.snapshot.at}`);
    // Within a week, one recent snapshot anywhere is enough.
    const aboutAge = (...given: Parameters<typeof findings>) =>
      findings(...given).filter((text) => text.includes('snapshot'));
    for (const timers of [[late], []]) {
      expect(aboutAge(timers, [latest(47)])).toEqual([]);
      expect(aboutAge(timers, [latest(49)])).toHaveLength(1);
    }
    expect(findings([null], [latest(49)])).toEqual([expect.stringMatching(/^note .*backups.*no login/)]);
    expect(aboutAge([hostHealth, { ...hostHealth, snapshot: { at: latest(1), failed: false } }])).toEqual([]);
    const unsaved = await read(undefined, {}, false);
    const noBackups = [expect.stringMatching(/^note dc1 has no backups/)];
    const withoutTimer = { ...unsaved, lacksTimer: true };
    expect(findings([])).toEqual(noBackups);
    expect(aboutAge([withoutTimer])).toEqual(noBackups);
    for (const unknown of [null, unsaved])
      expect(findings([withoutTimer, unknown]).join()).not.toContain('no backups');
    const never = (hours: number) => ({ ...unsaved, timerSince: latest(hours) });
    expect(aboutAge([never(49)])).toEqual(['warning no snapshot of dc1 has been saved']);
    expect(aboutAge([never(47)])).toEqual([]);
    expect(aboutAge([never(169)])).toEqual([stopped]);
    expect(aboutAge([{ ...never(49), snapshot: { at: latest(1), failed: true } }])).toEqual([
      'warning host-node1 could not save its last daily snapshot',
    ]);
    const other = await read(undefined, { id: 'another' });
    expect(other.gone).toEqual([]);
  });
});

it.each([
  [true, 366, 0],
  [true, 364, 1],
  [false, 31, 0],
  [false, 29, 1],
])(
  'with long certificates %s, a CA that ends in %i days causes %i warnings',
  (longCertificates, days, count) => {
    const certificates = complete({ ca: new Date(Date.now() + days * 86_400_000).toISOString() });
    const hosts = ['node1', 'node2'].map((node) => hostSurvey(node, { certificates }));
    const { problems } = liveStateOf({ ...withSurvey(healthy(), { hosts }), longCertificates });
    expect(problems.filter(({ code }) => code === 'certificate-ends')).toHaveLength(count);
  },
);
