/** Practice hosts as on Docker Desktop: in an engine that is not Raftyard's, from a registry, without root and without Debian's tools. */
import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, copyFileSync, createWriteStream, existsSync, readdirSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join, resolve } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { promisify } from 'node:util';
import Docker from 'dockerode';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { readArchive, withEntry } from '../../../src/main/host/index.js';
import { pollUntil } from '../../../src/main/lib/wait.js';
import { ensureConsulArchive } from '../../../src/main/range/consul-images.js';
import { ARCHITECTURE } from '../../../src/main/range/given-files.js';
import { unmountBelow } from '../../../src/main/range/leftovers.js';
import { debianMirror } from '../../../src/main/range/mirror.js';
import { which } from '../../../src/main/range/process.js';
import { readState } from '../../../src/main/range/state.js';
import { DEFAULT_IMAGE } from '../../../src/shared/versions/index.js';
import { temporaryFolder } from '../../support/temporary.js';
import { range } from '../support/range.js';
import { afterEarlierSteps } from '../support/steps.js';
import { tinyRegistry } from '../support/tiny-registry.js';

const run = promisify(execFile);
const NOBODY = 65_534;
const BUILD_MS = 20 * 60_000;

describe('practice hosts from a registry', () => {
  let folder = '';
  let engine: ChildProcess | undefined;
  const servers: Server[] = [];
  const socket = () => join(folder, 'docker.sock');

  /** Runs the command line as a user without root, whose PATH has no programs. */
  const asUser = (...args: string[]) =>
    run(join(folder, 'node'), [resolve('bin/raftyard.js'), '--lang', 'en', ...args], {
      uid: NOBODY,
      gid: NOBODY,
      cwd: folder,
      env: {
        HOME: folder,
        PATH: '/nonexistent',
        RAFTYARD_RANGE_STRICT: '1',
        DOCKER_HOST: `unix://${socket()}`,
      },
      maxBuffer: 32e6,
    });

  /** Serves a minimal Debian and the tests' Consul under the names that they have on Docker Hub. */
  async function startRegistry(): Promise<string> {
    const base = join(folder, 'debian.tar');
    await run('mmdebstrap', ['--quiet', '--variant=apt', 'bookworm', base, ...(await debianMirror())]);
    const { file } = readState(range.name)?.given?.[0] ?? (await ensureConsulArchive({ onDetail: () => {} }));
    const layers: string[] = [];
    for (const { path } of (await readArchive(file))?.[0]?.layers ?? []) {
      const layer = join(folder, `layer-${layers.length}.tar`);
      await withEntry(file, path, (content) => pipeline(content, createWriteStream(layer)));
      layers.push(layer);
    }
    const debian = await tinyRegistry([base], ARCHITECTURE, []);
    const consul = await tinyRegistry(layers, ARCHITECTURE);
    const hub = createServer(({ url = '' }, response) => {
      const { at } = url.includes('/library/debian/') ? debian : consul;
      response.writeHead(307, { location: `http://${at}${url}` }).end();
    }).listen(0, '127.0.0.1');
    await once(hub, 'listening');
    servers.push(debian.server, consul.server, hub);
    return `http://127.0.0.1:${(hub.address() as AddressInfo).port}`;
  }

  beforeAll(async () => {
    folder = temporaryFolder('hub-');
    chmodSync(folder, 0o777);
    copyFileSync(process.execPath, join(folder, 'node'));
    const settings = {
      'registry-mirrors': [await startRegistry()],
      'data-root': join(folder, 'data'),
      'exec-root': join(folder, 'run'),
      pidfile: join(folder, 'docker.pid'),
      hosts: [`unix://${socket()}`],
      group: 'nogroup',
      bridge: 'none',
      iptables: false,
    };
    writeFileSync(join(folder, 'daemon.json'), JSON.stringify(settings));
    const dockerd = (await which('dockerd')) ?? 'dockerd';
    engine = spawn(dockerd, ['--config-file', join(folder, 'daemon.json')], { stdio: 'ignore' });
    const responds = () =>
      new Docker({ socketPath: socket() }).ping().then(
        () => true,
        () => false,
      );
    await pollUntil({ everyMs: 200, withinMs: 120_000 }, responds, (up) => up);
  }, BUILD_MS);

  afterAll(async () => {
    if (existsSync(socket())) await asUser('range', 'down').catch(() => undefined);
    if (engine?.exitCode === null && engine.kill()) await once(engine, 'exit');
    for (const server of servers) server.close();
    await unmountBelow(folder);
  });

  beforeEach(afterEarlierSteps);

  it('builds the hosts from the registry’s Debian, and pulls Consul', {
    timeout: BUILD_MS,
    retry: 0,
  }, async () => {
    // A sole server would get a key that its tag's version has, but the tests' Consul lacks.
    await asUser('range', 'up', '--hosts', '3', '--yes');
    const { stdout } = await asUser('range', 'status', '--json');
    expect(JSON.parse(stdout)).toMatchObject({ up: true, images: [DEFAULT_IMAGE], engine: { ours: false } });
    expect(readdirSync(join(folder, '.cache/raftyard'))).toEqual([expect.stringMatching(/^pulled-consul-/)]);
  });

  it('deploys a cluster through the published ports', async () => {
    await asUser('range', 'topology', '--out', 'practice.raftyard');
    await asUser('apply', 'practice.raftyard', '--yes');
    const { stdout } = await asUser('status', 'practice.raftyard', '--json');
    expect(JSON.parse(stdout)).toMatchObject({ healthy: true });
  });

  it('explains why it cannot use a Consul binary', async () => {
    await expect(asUser('range', 'up', '--consul', join(folder, 'node'), '--yes')).rejects.toMatchObject({
      stderr: expect.stringContaining('needs mmdebstrap'),
    });
  });

  it('removes the hosts', async () => {
    await asUser('range', 'down');
    expect(await new Docker({ socketPath: socket() }).listContainers({ all: true })).toEqual([]);
  });
});
