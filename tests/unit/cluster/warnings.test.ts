import { spawnSync } from 'node:child_process';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { hostAndAgentProblems, readHostHealth } from '../../../src/main/cluster/sessions/warnings.js';
import type { AutopilotHealth } from '../../../src/main/consul/client.js';
import type { HostConnection } from '../../../src/main/host/types.js';
import {
  emptyObservation,
  type LiveProblem,
  type ObservedDatacenter,
  type ObservedMember,
  withMemberList,
} from '../../../src/shared/live/index.js';
import { english } from '../../../src/shared/text/index.js';
import type { Topology } from '../../../src/shared/topology/types.js';
import { temporaryFolder } from '../../temporary.js';
import { threeServers } from '../plan/fixture.js';

const workdir = temporaryFolder('raftyard-signs-');
afterAll(() => rmSync(workdir, { recursive: true, force: true }));
const topology: Topology = { ...threeServers(), workdir, dailySnapshots: 7 };

/** A host that answers with this, or runs the script. */
const hostWith = (stdout?: string) =>
  ({
    script: async (input: string, args: readonly string[]) => ({
      code: 0,
      stderr: '',
      stdout: stdout ?? spawnSync('sh', ['-s', '--', ...args], { input, encoding: 'utf8' }).stdout,
    }),
  }) as unknown as HostConnection;

const describeFindings = (found: readonly LiveProblem[]): string[] =>
  found.map(({ severity, message }) => `${severity} ${english(message)}`);
const hostProblems = async (stdout?: string): Promise<string[]> =>
  describeFindings(
    hostAndAgentProblems(topology, [await readHostHealth('docker01', hostWith(stdout), topology)], [], []),
  );

describe('a host', () => {
  const answer = (aheadMs: number, freeKiB: number, ...more: readonly string[]): string =>
    [`clock=${Date.now() + aheadMs}000000`, `df=/dev/sda1 100000000 1 ${freeKiB} 1% /`, ...more].join('\n');

  it.each([
    [
      ['data-k=/dev/sda1 9000 8990 0 100% /', 'workdir-k=/dev/sda1 9000 8990 0 100% /'],
      ['error docker01: the disk at / is full'],
    ],
    [
      ['workdir-k=tmpfs 9000 8990 10 100% /opt/my files'],
      ['warning docker01: the disk at /opt/my files is full'],
    ],
    [
      ['data-i=/dev/sda1 64 64 0 100% /srv'],
      ['error docker01: the disk at /srv is full: no inodes are left'],
    ],
    [['data-i=/dev/sda1 0 0 0 - /', 'data-i=/dev/sda1 0 0 0 0% /', 'data-k=tmpfs 9000 10 8990 1% /'], []],
  ])('names each full disk once: %j', async (lines, expected) => {
    expect(await hostProblems(answer(0, 5_000_000, ...lines))).toEqual(expected);
  });

  it('warns about clock skew, low disk space, and failed or old snapshots', async () => {
    const now = Math.round(Date.now() / 1000);
    expect(await hostProblems(answer(0, 5_000_000, 'snapshot=success', `snapshots=${now}`))).toEqual([]);
    expect(await hostProblems(answer(-90_000, 100_000))).toEqual([
      "warning docker01: Its clock is 90 s behind this computer's",
      "warning docker01: Only 0.1 GiB free for Docker's data",
    ]);
    expect(await hostProblems(answer(0, 5_000_000, 'snapshot=exit-code', `snapshots=${now}`))).toEqual([
      'warning docker01 could not save its last daily snapshot',
    ]);
    expect(await hostProblems('nonsense')).toEqual([]);
  });

  it('warns about APIs that listen beyond loopback, unless the document exposes Consul’s API', async () => {
    const listening = (...places: string[]) =>
      answer(0, 5_000_000, ...places.map((place) => `ss=tcp LISTEN 0 4096 ${place} *:*`));
    expect(await hostProblems(listening('127.0.0.1:8500', '[::1]:2375', '*:8301'))).toEqual([]);
    const both = listening('*:8500', '192.0.2.1:2375');
    expect(await hostProblems(both)).toEqual([
      'warning docker01 listens on port 8500 on a non-loopback address',
      'warning docker01 listens on port 2375 on a non-loopback address',
    ]);
    expect((await readHostHealth('docker01', hostWith(both), { ...topology, api: 'exposed' })).open).toEqual([
      2375,
    ]);
    const openWith = async (place: string) =>
      (await readHostHealth('docker01', hostWith(listening(place)), { ...topology, api: 'containers' })).open;
    expect(await openWith('172.17.0.1:8500')).toBeUndefined();
    for (const place of ['*:8500', '192.0.2.1:8500']) expect(await openWith(place)).toEqual([8500]);
  });

  it('reports its recorded state and last snapshot time in one script', async () => {
    const gone = [{ node: 'node3', id: 'old-3', since: '2026-01-01' }];
    mkdirSync(join(workdir, '.raftyard'));
    mkdirSync(join(workdir, 'snapshots'));
    // The folder itself has just changed, as after a failed run.
    for (const name of ['2023-11-13T22-13-20Z.snap', '2023-11-14T22-13-20Z.snap', 'mine.snap'])
      writeFileSync(join(workdir, 'snapshots', name), '');
    const state = {
      ...{ version: 1, clusterId: topology.id, clusterName: 'shop', node: 'node1', since: '', updated: '' },
      ...{ lastPlan: '', rules: [], firewallDisabled: false, files: [], madeWorkdir: true, gone },
    };
    writeFileSync(join(workdir, '.raftyard/state.json'), JSON.stringify(state));
    const hostHealth = await readHostHealth('docker01', hostWith(), topology);
    expect(hostHealth).toMatchObject({ gone, snapshot: { at: '2023-11-14T22:13:20.000Z', failed: false } });
    expect(Math.abs(hostHealth.vitals?.clockOffsetMs ?? Number.NaN)).toBeLessThan(
      1000 + (hostHealth.vitals?.latencyMs ?? 0),
    );
    expect(hostHealth.vitals?.diskFreeBytes).toBeGreaterThan(0);
    const old = 'warning the last snapshot of dc1 was saved at 2023-11-14T22:13:20.000Z';
    expect(describeFindings(hostAndAgentProblems(topology, [hostHealth], [], []))).toContain(old);
    // One recent snapshot anywhere is enough, and without a schedule there is no age limit.
    const latest = (hours: number) => new Date(Date.now() - hours * 3600_000).toISOString();
    const here = (hours: number) => [{ datacenter: 'dc1', takenAt: latest(hours) }];
    const aboutAge = (...given: Parameters<typeof hostAndAgentProblems>) =>
      describeFindings(hostAndAgentProblems(...given)).filter((text) => text.includes('last snapshot'));
    expect(aboutAge(topology, [hostHealth], [], here(47))).toEqual([]);
    expect(aboutAge(topology, [hostHealth], [], here(49))).toHaveLength(1);
    expect(aboutAge(topology, [], [], here(49))).toEqual([]);
    const elsewhere = { ...hostHealth, host: 'docker02', snapshot: { at: latest(1), failed: false } };
    expect(aboutAge(topology, [hostHealth, elsewhere], [], [])).toEqual([]);
    expect(aboutAge(threeServers(), [hostHealth], [], here(49))).toEqual([]);
    const never = (hours: number) => [
      { host: 'docker01', vitals: null, gone: [], timerSince: latest(hours) },
    ];
    expect(describeFindings(hostAndAgentProblems(topology, never(49), [], []))).toEqual([
      'warning no snapshot of dc1 has been saved',
    ]);
    expect(describeFindings(hostAndAgentProblems(topology, never(47), [], []))).toEqual([]);
    const failing = never(49).map((one) => ({ ...one, snapshot: { at: latest(1), failed: true } }));
    expect(describeFindings(hostAndAgentProblems(topology, failing, [], []))).toEqual([
      'warning docker01 could not save its last daily snapshot',
    ]);
    // With ACLs the timer goes, and the snapshots stay.
    const secure = { ...topology.secure, acl: true };
    expect((await readHostHealth('docker01', hostWith(), { ...topology, secure })).snapshot).toBeUndefined();
    const other = await readHostHealth('docker01', hostWith(), { ...topology, id: 'another' });
    expect(other.gone).toEqual([]);
  });
});

describe('agents', () => {
  const [nothing] = emptyObservation(
    {
      name: 'shop',
      datacenters: [
        { name: 'dc1', nodes: [{ name: 'node3', role: 'server', address: '192.0.2.3', host: 'docker03' }] },
      ],
    },
    0,
  ).datacenters;
  const seen = (change: Partial<ObservedDatacenter['servers'][number]>): ObservedDatacenter => ({
    ...(nothing as ObservedDatacenter),
    servers: (nothing?.servers ?? []).map((view) => ({ ...view, ...change })),
  });

  it('that autopilot calls unhealthy are named', () => {
    const servers = [
      { name: 'node1', healthy: true },
      { name: 'node2', healthy: false },
    ];
    const found = (health: unknown) =>
      describeFindings(
        hostAndAgentProblems(
          topology,
          [],
          [{ seen: seen({}), health: health as AutopilotHealth | null }],
          [],
        ),
      );
    expect(found({ healthy: false, servers })).toEqual(['warning autopilot reports dc1 as unhealthy: node2']);
    const none = [{ healthy: true, servers }, { healthy: false, servers: [] }, null];
    expect(none.map(found)).toEqual([[], [], []]);
  });

  it('with an unsupported version share one warning', () => {
    const members = ['1.8.7', '1.8.7', '2.0.3', ''].map((version, index) => ({
      ...{ name: `node${index}`, address: '', status: 'alive', server: true, since: 0, version },
    })) as ObservedDatacenter['servers'][number]['members'];
    expect(
      describeFindings(
        hostAndAgentProblems(
          topology,
          [],
          ['dc1', 'dc2'].map((name) => ({ seen: { ...seen({ members }), name }, health: null })),
          [],
        ),
      ),
    ).toEqual(['warning Consul 1.8.7 is no longer supported and receives no fixes']);
  });

  it('are judged by their upgraded version, even if one server was not queried again', () => {
    const member = (version: string): ObservedMember => ({
      name: 'node3',
      address: '192.0.2.3',
      status: 'alive',
      server: true,
      version,
    });
    const [view] = seen({ answering: true, leader: '192.0.2.3:8300' }).servers;
    if (view === undefined) throw new Error('no server');
    // The second server was last queried in the middle of the upgrade.
    const first = withMemberList(withMemberList(view, [member('1.8.7')], 1000), [member('2.0.3')], 3000);
    const second = { ...withMemberList(view, [member('1.8.7')], 2000), node: 'node2' };
    const datacenter = { ...seen({}), servers: [first, second] };
    expect(
      describeFindings(hostAndAgentProblems(topology, [], [{ seen: datacenter, health: null }], [])),
    ).toEqual([]);
  });

  it('removed by a recovery must not run with their old data', () => {
    const gone = [{ node: 'node3', id: 'old-3', since: '2026-01-01' }];
    const hostHealth = [{ host: 'docker01', vitals: null, gone }];
    const found = (change: Partial<ObservedDatacenter['servers'][number]>) =>
      hostAndAgentProblems(topology, hostHealth, [{ seen: seen(change), health: null }], []);
    expect(found({ answering: true, id: 'old-3' })).toMatchObject([
      { code: 'returned', severity: 'error', node: 'node3' },
    ]);
    expect(found({ answering: true, id: 'new-3' })).toEqual([]);
    expect(found({ answering: false, id: 'old-3' })).toEqual([]);
  });
});
