/** The life of a host that runs a database: the guide's heartbeat, the guide's order for replacing it, its removal and its shutdown. */
import { spawn } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { pause } from '../../../src/main/lib/wait.js';
import { REGISTRAR_IMAGE } from '../../../src/shared/capabilities/registrar/desired/image.js';
import { commandLine } from '../../../src/shared/shell/quote.js';
import type { Topology } from '../../../src/shared/topology/types.js';
import { guideExample } from '../../compatibility/applications/guide.js';
import { remoteEngines } from '../support/compose.js';
import { Computer } from '../support/computer.js';
import { bareHosts, outer, range, rangeDocument, rootScript } from '../support/range.js';
import { ALL } from '../support/secured.js';
import { afterEarlierTests } from '../support/steps.js';

const LONG_MS = 600_000;
const SOON = { timeout: 120_000, interval: 500 };
const [FRONT, OLD, NEW] = ['docker01', 'docker02', 'docker03'];

/** Answers with the row in its volume. */
const DATABASE = `http.createServer((_, reply) => reply.end(fs.readFileSync('/data/row'))).listen(5432)`;
/** Resolves the name for each request, repeats none, and logs each outcome. */
const CLIENT = `setInterval(() => http.get('http://shop-db.service.consul:5432', { agent: false, signal: AbortSignal.timeout(3000) },
  (reply) => reply.on('data', (row) => console.log(String(row)))).on('error', ({ code }) => console.log(code)), 200)`;
/** The site, whose status is set by a request to /set/STATUS, and the monitor, which logs each ping. */
const SITE_AND_MONITOR = `let status = 200;
http.createServer(({ url }, reply) => {
  if (url.startsWith('/set/')) status = Number(url.slice(5));
  if (url === '/ping') console.log('ping');
  reply.writeHead(url === '/products' ? status : 200).end();
}).listen(80)`;

describe('a host that runs a database', { timeout: LONG_MS }, () => {
  const computer = new Computer();
  let all: Topology;

  const on = (host: string, script: string) => rootScript(all, host, script);
  const raftyard = (command: string, ...args: string[]) => computer.must(command, computer.file, ...args);
  const logOf = async (container: string): Promise<string[]> =>
    (await on(FRONT, `docker logs ${container} 2>&1`)).split('\n').filter((line) => line !== '');
  const start = (host: string, options: string, program: string) =>
    on(host, `docker run -d --init ${options} ${REGISTRAR_IMAGE} ${commandLine(['node', '-e', program])}`);
  const startDatabase = (host: string) =>
    start(
      host,
      '--name db -v db:/data -p 5432:5432 -l SERVICE_NAME=shop-db -l SERVICE_CHECK_TCP=true',
      DATABASE,
    );
  const inVolume = (command: string): string =>
    `docker run --rm -i -v db:/data ${REGISTRAR_IMAGE} ${command}`;

  /** Writes the document with the nodes of these hosts. */
  const keepNodesOn = (...hosts: string[]): void =>
    computer.write({
      ...all,
      datacenters: all.datacenters.map((one) => ({
        ...one,
        nodes: one.nodes.filter(({ host }) => hosts.includes(host)),
      })),
    });

  /** Returns the outcomes of the client's requests during some work. */
  async function outcomesDuring(work: () => Promise<unknown>): Promise<string[]> {
    const { length } = await logOf('client');
    await work();
    // A request that hangs fails only after its timeout.
    await pause(4000);
    return (await logOf('client')).slice(length);
  }
  const clientSucceeds = () =>
    vi.waitFor(
      async () => expect(new Set((await logOf('client')).slice(-25))).toEqual(new Set(['order 1'])),
      SOON,
    );

  beforeAll(async () => {
    all = await rangeDocument({
      ...ALL,
      dns: { containers: true, hosts: false, upstream: [], resolver: true, shortNames: false, search: [] },
      registerContainers: { fastChecks: true, variables: false },
    });
    await bareHosts(all);
    keepNodesOn(FRONT, OLD);
    await raftyard('apply', '--yes');
    await on(OLD, inVolume(commandLine(['node', '-e', `fs.writeFileSync('/data/row', 'order 1')`])));
    await startDatabase(OLD);
    await start(FRONT, '--name client', CLIENT);
    await clientSucceeds();
  }, LONG_MS);
  afterAll(() => bareHosts(all), 120_000);
  beforeEach(afterEarlierTests);

  it('is watched by the guide’s heartbeat, which pings only while the site and its names work', async () => {
    const origin = `http://${all.hosts[0]?.advertise}:8080`;
    await start(
      FRONT,
      '--name site -p 8080:80 -l SERVICE_NAME=web -l SERVICE_CHECK_TCP=true',
      SITE_AND_MONITOR,
    );
    await raftyard('lookup', 'web', '--min-healthy', '1');
    const folder = join(computer.folder, 'heartbeat');
    mkdirSync(folder);
    const recipe = guideExample('heartbeat/compose.yaml');
    writeFileSync(
      join(folder, 'compose.yaml'),
      recipe.replace('https://shop.example', origin).replace('60000', '1000'),
    );
    writeFileSync(join(folder, '.env'), `PING_URL=${origin}/ping\n`);
    const engines = remoteEngines();
    const compose = (...args: string[]) => engines.compose(FRONT, folder, ...args);
    const pings = async () => (await logOf('site')).length;
    const expectPings = async () => expect.poll(pings, SOON).toBeGreaterThan((await pings()) + 1);
    const expectSilence = async (reason: string) => {
      await expect.poll(() => compose('logs'), SOON).toContain(reason);
      const before = await pings();
      await pause(5000);
      expect(await pings()).toBe(before);
    };
    try {
      await compose('up', '-d');
      await expectPings();
      await on(FRONT, `curl -sf ${origin}/set/500`);
      await expectSilence('HTTP 500');
      await on(FRONT, `curl -sf ${origin}/set/200`);
      await expectPings();
      await on(OLD, 'docker stop db');
      await expectSilence('ENOTFOUND _shop-db._tcp.service.consul');
      await on(OLD, 'docker start db');
      await expectPings();
      await compose('down');
    } finally {
      await engines.close();
    }
    await clientSucceeds();
  });

  it('keeps its node if a move has only --yes', async () => {
    computer.write({
      ...all,
      datacenters: all.datacenters.map((one) => ({
        ...one,
        nodes: one.nodes
          .filter(({ host }) => host !== NEW)
          .map((node) => (node.host === OLD ? { ...node, host: NEW } : node)),
      })),
    });
    const outcomes = await outcomesDuring(async () => {
      const { code, text } = await computer.unlocked('apply', computer.file, '--yes');
      expect(text).toContain('shop-db will stop answering');
      expect(text).toContain('--lose-service shop-db');
      expect(code).not.toBe(0);
    });
    expect(new Set(outcomes)).toEqual(new Set(['order 1']));
  });

  it('is replaced in the guide’s order, and requests fail only while the data moves', async () => {
    keepNodesOn(FRONT, OLD, NEW);
    const whileAdding = await outcomesDuring(() => raftyard('apply', '--yes'));
    const whileMoving = await outcomesDuring(async () => {
      await on(OLD, 'docker stop db');
      const volume = '"$(docker volume inspect -f {{.Mountpoint}} db)"';
      const archive = await on(OLD, `tar -czC ${volume} . | base64 -w0`);
      await on(NEW, `docker volume create db; echo ${archive} | base64 -d | tar -xzC ${volume}`);
      await startDatabase(NEW);
      await clientSucceeds();
    });
    expect((await raftyard('lookup', 'shop-db')).text).toContain(all.hosts[2]?.advertise);
    const whileRemoving = await outcomesDuring(async () => {
      await on(OLD, 'docker rm db');
      keepNodesOn(FRONT, NEW);
      expect((await raftyard('apply', '--yes')).text).not.toContain('stop answering');
    });
    const failures = (outcomes: string[]) => outcomes.filter((outcome) => outcome !== 'order 1');
    const steps = [whileAdding, whileMoving, whileRemoving];
    console.log(
      `Failed requests: ${steps.map((one) => `${failures(one).length} of ${one.length}`).join(', ')}`,
    );
    expect([...failures(whileAdding), ...failures(whileRemoving)]).toEqual([]);
    expect(Math.min(whileAdding.length, whileRemoving.length)).toBeGreaterThan(20);
    expect(failures(whileMoving)).not.toEqual([]);
  });

  it('loses the name with consent, and the result says so', async () => {
    keepNodesOn(FRONT);
    const { text } = await raftyard('apply', '--yes', '--lose-service', 'shop-db');
    expect(text).toContain('No healthy instance of shop-db remained when node3 left the cluster.');
    expect(text).not.toContain('as before');
  });

  it('keeps its name down for a watcher after a shutdown, also once it has left the catalog', async () => {
    const datacenters = all.datacenters.map((one) => ({
      ...one,
      nodes: one.nodes
        .filter(({ host }) => host !== NEW)
        .map((node) => (node.host === OLD ? { ...node, role: 'client' as const } : node)),
    }));
    computer.write({ ...all, datacenters });
    await raftyard('apply', '--yes');
    await startDatabase(OLD);
    await raftyard('lookup', 'shop-db', '--min-healthy', '1');
    const words = ['--lang', 'en', 'watch', computer.file, '--vault-passphrase-file', computer.passphrase];
    const watch = spawn(process.execPath, ['bin/raftyard.js', ...words], {
      env: { ...process.env, RAFTYARD_HOME: computer.home },
    });
    onTestFinished(() => void watch.kill());
    let printed = '';
    watch.stdout.on('data', (data) => (printed += data));
    await expect.poll(() => printed, SOON).toContain(all.name);
    const host = outer.getContainer(range.hosts[1]?.container ?? '');
    await on(OLD, 'systemd-run --on-active=1 systemctl poweroff');
    await host.wait();
    try {
      await expect.poll(() => printed, SOON).toContain('service shop-db is down: it has no healthy instance');
      // A stopped client stays in the catalog for 72 hours.
      const login = [computer.file, '--vault-passphrase-file', computer.passphrase];
      const left = await computer.run('consul', ...login, '--write', '--', 'force-leave', 'node2');
      expect(left).toMatchObject({ code: 0 });
      await expect
        .poll(() => printed, { ...SOON, timeout: 240_000 })
        .toContain('service shop-db is down: its last instance');
    } finally {
      await host.start();
      await expect.poll(() => on(OLD, 'docker info').then(Boolean, () => false), SOON).toBe(true);
    }
  });
});
