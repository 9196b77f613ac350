/** Hosts that are not ready for Consul: without Docker, or unable to take Raftyard's files. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { preflight } from '../../../src/main/engine/preflight/index.js';
import { installDocker } from '../../../src/main/operations/install-docker/step.js';
import { DEB_KEY } from '../../../src/shared/operations/install-docker/keys.js';
import { planDockerInstall } from '../../../src/shared/operations/install-docker/plan.js';
import { blockingIssues } from '../../../src/shared/plan/index.js';
import type { DockerInstallAction } from '../../../src/shared/plan/operation-data/install-docker.js';
import { english } from '../../../src/shared/text/index.js';
import type { Topology } from '../../../src/shared/topology/types.js';
import { withFirewalld } from '../../support/shortcuts.js';
import { temporaryFolder } from '../../support/temporary.js';
import type { AptServer } from '../support/apt-server.js';
import { type BareRange, bareRange } from '../support/bare-range.js';
import {
  bareHosts,
  onHost,
  planFor,
  raftyard,
  rangeDocument,
  rootScript,
  sharedContext,
} from '../support/range.js';
import { afterEarlierSteps } from '../support/steps.js';

withFirewalld();

it('blocks hosts where the files cannot be written, before any change', async () => {
  const topology = await rangeDocument({ workdir: '/srv/consul' });
  await bareHosts(topology);
  const scripts = {
    docker01: 'mount -t tmpfs -o ro,mode=755 tmpfs /srv',
    docker02: 'mount -t tmpfs -o size=64k,mode=755 tmpfs /srv',
    docker03: `mount -t tmpfs -o mode=755 tmpfs /srv; mkdir -p /srv/consul/consul-start.sh; touch /srv/consul/config
      mv /usr/bin/mktemp /usr/bin/mktemp.away`,
  };
  const restore = 'umount /srv; [ ! -e /usr/bin/mktemp.away ] || mv /usr/bin/mktemp.away /usr/bin/mktemp';
  for (const [host, script] of Object.entries(scripts)) {
    onTestFinished(async () => void (await rootScript(topology, host, restore)));
    await rootScript(topology, host, script);
  }
  const blockers = blockingIssues(await planFor(topology));
  expect(blockers.map(({ host, message }) => `${host}: ${english(message)}`).sort()).toEqual([
    'docker01: /srv is read-only',
    'docker02: the file system of /srv is full',
    'docker03: /srv/consul/config is not a directory',
    'docker03: /srv/consul/consul-start.sh is a directory, but Raftyard has to write a file there',
    'docker03: the host lacks programs that Raftyard needs to write files: mktemp',
  ]);
});

describe('hosts without Docker', () => {
  let bare: BareRange | undefined;
  let apt: AptServer;
  let topology: Topology;
  let text = '';
  const documentWith = (extra: string): string => {
    const file = join(temporaryFolder('raftyard-bare-'), 'bare.raftyard');
    writeFileSync(file, `${text}${extra}`);
    return file;
  };
  const STATE = 'command -v dockerd; ls /etc/apt/keyrings /etc/apt/sources.list.d /opt; dpkg -l | cksum';

  beforeAll(async () => {
    bare = await bareRange(2);
    ({ apt, text, topology } = bare);
  }, 600_000);

  afterAll(() => bare?.end());

  beforeEach(afterEarlierSteps);

  it('installs nothing unless asked, also with --yes', async () => {
    const before = await rootScript(topology, 'docker01', STATE);
    const { code, stdout } = await raftyard(
      'apply',
      documentWith('installDocker: { from: docker }\n'),
      '--yes',
    );
    expect(code).toBe(1);
    expect(stdout).toContain('raftyard apply --install-docker');
    expect(await rootScript(topology, 'docker01', STATE)).toBe(before);
  });

  it('refuses a mirror that is signed with another key, and removes its source', async () => {
    const before = await rootScript(topology, 'docker01', STATE);
    const file = documentWith(`installDocker: { from: docker, mirror: '${apt.url}' }\n`);
    const { code, stdout, stderr } = await raftyard('apply', file, '--install-docker', '--yes');
    expect(code).toBe(1);
    expect(stdout + stderr).toMatch(/not signed with Docker’s key.*NO_PUBKEY/s);
    expect(await rootScript(topology, 'docker01', STATE)).toBe(before);
  });

  it('installs from the same mirror if its key is the pinned one, and never twice', async () => {
    const mirrored = { ...topology, installDocker: { from: 'docker', mirror: apt.url } } as const;
    const { steps } = planDockerInstall(mirrored, await preflight(mirrored, sharedContext(topology)));
    const planned = JSON.stringify(steps.find(({ host }) => host === 'docker02')?.action);
    const action: DockerInstallAction = JSON.parse(planned, (_, value) =>
      value === DEB_KEY ? apt.key : value,
    );
    const { signal } = new AbortController();
    const install = () =>
      onHost(topology, 'docker02', (connection) =>
        installDocker(action, { connection, signal, cutOff: signal, progress: () => {}, output: () => {} }),
      );
    expect(await install()).toBe('done');
    expect(await rootScript(topology, 'docker02', 'dpkg-query -W docker-ce')).toBe('docker-ce\t1');
    expect(await install()).toBe('skipped');
  });

  it('installs the distribution’s package where Docker is missing, plans again and deploys', async () => {
    const engine = () => rootScript(topology, 'docker02', 'pidof dockerd');
    const before = await engine();
    const file = documentWith('');
    const { code, stdout, stderr } = await raftyard('apply', file, '--install-docker', '--yes');
    expect(code, stdout + stderr).toBe(0);
    expect(stdout).toMatch(/Install Docker Engine \(docker\.io\).*Starts the agents on docker01, docker02/s);
    expect(await engine()).toBe(before);
    expect((await raftyard('status', file)).code).toBe(0);
    const again = await raftyard('apply', file, '--install-docker', '--yes');
    expect(again.code).toBe(0);
    expect(again.stdout).toContain('0 changes');
  });

  it('leaves Docker installed after destroy, and reports that', async () => {
    const { code, stdout } = await raftyard('destroy', documentWith(''), '--yes', '--no-snapshot');
    expect(code).toBe(0);
    expect(stdout).toContain('Docker Engine and its images stay on the hosts');
    const left = 'systemctl is-enabled docker; systemctl is-active docker; docker ps -aq';
    expect(await rootScript(topology, 'docker01', left)).toBe('enabled\nactive');
  });
});
