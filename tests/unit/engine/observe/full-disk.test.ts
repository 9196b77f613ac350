/** What status, doctor and a plan say before, during and after a full disk. */
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pack } from 'tar-stream';
import { describe, expect, it } from 'vitest';
import type { GateContext } from '../../../../src/main/engine/apply/context.js';
import { refuseEmptyMetadata } from '../../../../src/main/engine/apply/empty-metadata.js';
import { containersOn } from '../../../../src/main/engine/observe/containers.js';
import type { HostConnection } from '../../../../src/main/host/types.js';
import { emptyMetadataOnHost } from '../../../../src/main/probes/data-directory/empty-metadata.js';
import { CLUSTER_LABEL } from '../../../../src/shared/desired/labels.js';
import { evaluate } from '../../../../src/shared/doctor/index.js';
import { repairOf } from '../../../../src/shared/doctor/repairs/index.js';
import { parseReport } from '../../../../src/shared/doctor/report.js';
import type { Evidence } from '../../../../src/shared/live/evidence.js';
import { dockerStarts } from '../../../../src/shared/live/remedies.js';
import type { Disk } from '../../../../src/shared/live/survey.js';
import type { ReachableFacts } from '../../../../src/shared/plan/facts.js';
import { dockerHint } from '../../../../src/shared/plan/host/docker-offer.js';
import { complete, unavailable } from '../../../../src/shared/reading.js';
import { english } from '../../../../src/shared/text/index.js';
import { emptiesMetadata } from '../../../../src/shared/versions/index.js';
import { recordings } from '../../../incidents/recordings.js';
import { temporaryFolder } from '../../../support/temporary.js';
import { healthy, hostSurvey, liveStateOf, withHost, withSurvey } from '../../live/fixture.js';

function withDisk(node: string, disk: Pick<Disk, 'unit' | 'free'> & Partial<Disk>): Evidence {
  const vitals = { clockOffsetMs: 0, latencyMs: 0, diskFreeBytes: 2 ** 40 };
  const disks = complete([{ mount: '/', holds: 'data' as const, ...disk }]);
  const health = complete({ vitals, disks, open: [], gone: [] });
  return withSurvey(healthy(), { hosts: [hostSurvey(node, { health })] });
}

const said = (seen: Evidence, code: string): string =>
  liveStateOf(seen)
    .problems.filter((one) => one.code === code)
    .map(({ message, hint = '' }) => `${english(message)}. ${english(hint)}`)
    .join('\n');

/** Returns the first finding of a recorded incident, and its repair, after a change of the report's text. */
function diagnosed(incident: string, from = '', to = '') {
  const recording = recordings().find(({ name, form }) => name === incident && form === 'container');
  const before = recording?.read().find(({ phase, access }) => phase === 'before' && access !== 'address');
  const { evidence } = parseReport(JSON.stringify(before?.report).replace(from, to), incident);
  const [finding] = evaluate(evidence, []).findings;
  if (finding === undefined) throw new Error('no finding');
  const text = `${english(finding.message)}. ${english(finding.next)}`;
  return { code: finding.code, text, repair: repairOf(finding, evidence) };
}

describe('status', () => {
  it.each([
    { unit: 'k', free: 48_000 },
    { unit: 'i', free: 100 },
    { unit: 'k', free: 0 },
  ] as const)('points at images and logs if Docker’s disk has %j', (disk) => {
    const text = said(withDisk('node1', disk), 'disk-filling');
    expect(text).toMatch(/images and containers’ logs.*`docker system df`.*`docker image prune`/);
    expect(text).not.toMatch(/Raft|system prune/);
  });

  it('does not point at Docker for the disk of an agent that may not use it', () => {
    expect(said(withDisk('node1', { unit: 'k', free: 48_000, holds: 'agent' }), 'disk-filling')).toBe(
      'host-node1: only 49.2 MB are free at /. Free up space.',
    );
  });

  it('says what a full disk does to a server and to a client', () => {
    const [server, client] = ['node1', 'node4'].map((node) =>
      said(withDisk(node, { unit: 'k', free: 0 }), 'disk-filling'),
    );
    expect(server).toMatch(/containers cannot be registered.*answers can be outdated.*without a restart/);
    expect(client).toMatch(/containers cannot be registered on this host\. Consul then resumes/);
  });
});

describe('a stopped Docker', () => {
  const gap = {
    cause: 'failed',
    reason: 'Docker Engine is not running',
    code: 'docker-not-running',
  } as const;
  const stopped = (free: number): Evidence =>
    withHost(withDisk('node4', { unit: 'k', free }), 'node4', { container: unavailable(gap, 0) });

  it('is started only after its full disk has been freed, in status', () => {
    expect(said(stopped(0), 'docker-unavailable')).toMatch(
      /disk at \/ is full\. Free up space first.*Then start Docker/,
    );
    expect(dockerStarts(liveStateOf(stopped(0)).problems)).toEqual([]);
    expect(dockerStarts(liveStateOf(stopped(48_000)).problems)).toHaveLength(1);
  });

  it('is started only after its full disk has been freed, in a plan', () => {
    const hintWith = (diskFreeBytes: number) =>
      english(
        dockerHint({
          dockerProblem: { ...gap, hint: 'Start it.' },
          diskFreeBytes,
        } as unknown as ReachableFacts) ?? '',
      );
    expect([hintWith(0), hintWith(2 ** 30)]).toEqual([
      expect.stringMatching(/^Free up space first/),
      'Start it.',
    ]);
  });

  it.each(['stopped', 'slow'])(
    'has its full disk as the cause in doctor, which does not start it: %s',
    (state) => {
      expect(
        diagnosed('docker-stopped', '"docker":"stopped"', `"docker":"${state}","dockerDiskFull":true`),
      ).toEqual({
        code: 'disk-full',
        text: expect.stringMatching(/its disk is full\. Free up space first.*Then start Docker/),
        repair: undefined,
      });
    },
  );

  it('leads doctor to its journal otherwise', () => {
    const { code, text, repair } = diagnosed('docker-stopped');
    expect([code, repair?.steps.length]).toEqual(['docker-unavailable', 1]);
    expect(text).toContain('journalctl -u docker');
  });

  it('is not assumed after a timeout', () => {
    expect(diagnosed('docker-stopped', '"docker":"stopped"', '"docker":"slow"')).toMatchObject({
      text: expect.stringContaining('did not respond in time. The host may be overloaded'),
      repair: undefined,
    });
  });
});

it.each(['f04-disk-full', 'disk-without-inodes'])('doctor advises no restart of an agent for %s', (name) => {
  const { code, text } = diagnosed(name);
  expect(code).toBe('disk-full');
  expect(text).toMatch(/resumes without a restart|only if it is still down/);
});

it('believes the inspection of an agent that Docker lists as restarting', async () => {
  const labels = { [CLUSTER_LABEL]: 'id' };
  const listed = [
    { Id: 'running', Names: ['/consul01'], Labels: labels, State: 'restarting' },
    { Id: 'restarting', Names: ['/consul02'], Labels: labels, State: 'restarting' },
    { Id: 'running', Names: ['/imported'], Labels: {}, State: 'restarting' },
  ];
  const docker = {
    listContainers: async () => listed,
    getContainer: (Status: string) => ({ inspect: async () => ({ State: { Status } }) }),
  };
  const connection = { host: { unmanaged: { container: 'imported' } }, docker: async () => docker };
  const found = await containersOn(connection as unknown as HostConnection);
  expect(found.map(({ State }) => State)).toEqual(['running', 'restarting', 'running']);
});

describe('an empty server_metadata.json', () => {
  it('is looked for in the versions that can empty it', () => {
    const versions = '1.8.7 1.15.2 1.15.3 1.15.8 1.15.9 1.16.3 1.16.5 1.17.1 1.17.2 1.18.0 2.1.0'.split(' ');
    expect(versions.filter(emptiesMetadata)).toEqual(['1.15.3', '1.15.8', '1.16.3', '1.17.1']);
  });

  it('is a warning with the command that removes it', () => {
    const emptyMetadata = complete({ path: '/srv/my data/server_metadata.json' });
    const seen = withSurvey(healthy(), { hosts: [hostSurvey('node1', { emptyMetadata })] });
    expect(said(seen, 'metadata-empty')).toMatch(
      /^node1 cannot start again.*`rm '\/srv\/my data\/server_metadata.json'`/,
    );
  });

  it('is found outside Docker, and is unknown in a directory that cannot be read', async () => {
    const folder = temporaryFolder('raftyard-metadata-');
    const file = join(folder, 'server_metadata.json');
    const run = async (input: string, args: readonly string[]) =>
      spawnSync('sh', ['-s', '--', ...args], { input, encoding: 'utf8' }).stdout;
    expect(await emptyMetadataOnHost(run, folder)).toBeUndefined();
    writeFileSync(file, '');
    expect(await emptyMetadataOnHost(run, folder)).toBe(file);
    writeFileSync(file, '{"last_seen_unix":1}');
    expect(await emptyMetadataOnHost(run, folder)).toBeUndefined();
    await expect(emptyMetadataOnHost(run, join(folder, 'hidden'))).rejects.toThrow('cannot read');
  });

  function serverWith(content: string): GateContext {
    const container = {
      inspect: async () => ({
        Id: 'a',
        Config: { Image: 'hashicorp/consul:1.16.3' },
        Mounts: [{ Source: '/volume', Destination: '/consul/data' }],
      }),
      getArchive: async () => {
        const archive = pack();
        archive.entry({ name: 'server_metadata.json' }, content);
        archive.finalize();
        return archive;
      },
    };
    return {
      connection: { docker: async () => ({ getContainer: () => container }) },
      nodes: new Map([['node1', { role: 'server', container: 'consul01', host: 'docker01' }]]),
    } as unknown as GateContext;
  }

  it('keeps a change from stopping its server', async () => {
    await expect(refuseEmptyMetadata(serverWith(''), 'node1')).rejects.toMatchObject({
      code: 'blocked',
      host: 'docker01',
    });
    await expect(refuseEmptyMetadata(serverWith('{"last_seen_unix":1}'), 'node1')).resolves.toBeUndefined();
  });
});
