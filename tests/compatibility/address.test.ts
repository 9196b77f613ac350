/** Three servers from one Compose file on one machine, opened by address behind a round-robin proxy with a path prefix. */
import { randomUUID } from 'node:crypto';
import { mkdtempSync, writeFileSync } from 'node:fs';
import { createServer, request } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pipeline } from 'node:stream';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { stringify } from 'yaml';
import { asSocket } from '../../src/main/host/ssh/agent.js';
import { Keys } from '../../src/main/operations/kv/changes.js';
import { readKv } from '../../src/main/operations/kv/read.js';
import { reaches } from '../../src/shared/values/index.js';
import { removeAgents } from '../foreign/hosts.js';
import { RemoteEngine } from '../integration/support/compose.js';
import { givenConsul } from '../integration/support/given.js';
import { CONSUL, consulVersion, raftyard, range, until } from '../integration/support/range.js';
import { Machine } from '../lifecycle/machine.js';
import { cli, type Listening, listen, opened, started } from '../support/by-address.js';

const [host] = range.hosts;
if (host === undefined) throw new Error('the range has no host');
const machine = new Machine(range, host);
const engine = new RemoteEngine(host);
const folder = mkdtempSync(join(tmpdir(), 'compose-'));
const file = join(folder, 'shop.raftyard');
const archive = join(folder, 'shop.snap');
const [management, application] = [randomUUID(), randomUUID()];
const SERVERS = ['server1', 'server2', 'server3'];
const SOON = { timeout: 120_000, interval: 250 };
/** With raft_multiplier 2, a follower notices a silent leader within six seconds, and a round of votes takes up to four. */
const ELECTION_MS = 10_000;
let proxy: Listening;

const compose = (...argv: string[]) => engine.compose(folder, '-p', 'shop', ...argv);

function service(name: string, options: string, ports: readonly string[] = []) {
  const initial = reaches(consulVersion(), '1.11.0') ? 'initial_management' : 'master';
  const tokens = [initial, 'agent', 'replication'].map((kind) => `${kind} = "${management}"`).join(' ');
  const hcl = `primary_datacenter = "dc1" disable_update_check = true performance { raft_multiplier = 2 }
    autopilot { cleanup_dead_servers = false server_stabilization_time = "1s" }
    acl { enabled = true default_policy = "deny" tokens { ${tokens} } }`;
  const command = `agent -node ${name} -client 0.0.0.0 -retry-interval 1s ${options}`.split(' ');
  return [name, { image: CONSUL, command: [...command, '-hcl', hcl], ports }];
}

async function call(token: string, path: string, body?: object, timeoutMs = 2000): Promise<Response> {
  return await fetch(`http://127.0.0.1:${proxy.port}/consul/v1/${path}`, {
    headers: { 'x-consul-token': token },
    // A server keeps waiting for a leader that was killed during a request.
    signal: AbortSignal.timeout(timeoutMs),
    ...(body === undefined ? {} : { method: 'PUT', body: JSON.stringify(body) }),
  });
}

/** Waits for each answer: Consul may still apply an abandoned request, and then refuses to create the same policy or token again. */
const put = (path: string, body: object) =>
  until(path, SOON.timeout, async () => (await call(management, path, body, SOON.timeout)).ok);

beforeAll(async () => {
  await removeAgents([machine]);
  const joins = SERVERS.map((name) => `-retry-join ${name}`).join(' ');
  const services = Object.fromEntries([
    ...SERVERS.map((name, index) =>
      service(name, `-server -bootstrap-expect 3 ${joins}`, [`127.0.0.1:${8500 + index}:8500`]),
    ),
    service('client1', joins),
    service('east1', '-server -bootstrap-expect 1 -datacenter east -retry-join-wan server1'),
  ]);
  writeFileSync(join(folder, 'docker-compose.yml'), stringify({ version: '3', services }));
  await compose('up', '-d', ...SERVERS);
  let turn = 0;
  proxy = await listen(
    createServer(async (incoming, response) => {
      const { url = '', method, headers } = incoming;
      if (!url.startsWith('/consul/')) return void response.writeHead(404).end();
      const fail = (): void =>
        void (response.headersSent ? response.destroy() : response.writeHead(502).end());
      const dial = (index: number) => machine.dial(8500 + (index % SERVERS.length));
      const first = turn++;
      const channel = await dial(first)
        .catch(() => dial(first + 1))
        .catch(() => dial(first + 2))
        .catch(fail);
      if (!channel) return;
      response.on('close', () => channel.destroy());
      const options = {
        method,
        headers,
        path: url.slice('/consul'.length),
        createConnection: () => asSocket(channel),
      };
      incoming.pipe(
        request(options, (answer) =>
          pipeline(answer, response.writeHead(answer.statusCode ?? 502, answer.headers), () => undefined),
        ).on('error', fail),
      );
    }),
  );
  await put('acl/policy', { Name: 'shop', Rules: 'key_prefix "shop/" { policy = "write" }' });
  await put('acl/token', { SecretID: application, Policies: [{ Name: 'shop' }] });
});

afterAll(async () => {
  proxy?.close();
  await compose('down', '-v', '-t', '0').finally(() => engine.close());
  await machine.close();
});

/** Starts an application that writes with its own token. Returns a function that stops it. */
function write() {
  const acknowledged: string[] = [];
  let [last, longestPauseMs, stopped] = [Date.now(), 0, false];
  const ended = until('the application stops', 600_000, async () => {
    if (stopped) return true;
    const key = `shop/${randomUUID()}`;
    if ((await (await call(application, `kv/${key}`, {})).text()).trim() !== 'true') return false;
    acknowledged.push(key);
    [last, longestPauseMs] = [Date.now(), Math.max(longestPauseMs, Date.now() - last)];
    return false;
  });
  return async () => {
    stopped = true;
    await ended;
    return { acknowledged, longestPauseMs: Math.max(longestPauseMs, Date.now() - last) };
  };
}

it('opens, watches and backs up the cluster while an application writes', async () => {
  const stop = write();
  onTestFinished(async () => void (await stop()));
  writeFileSync(join(folder, 'token'), management);
  const address = `http://127.0.0.1:${proxy.port}/consul/ui/dc1/services`;
  expect(
    await cli(['import', '--address', address, '--token', `file:${folder}/token`, '--out', file]),
  ).toMatchObject({ code: 0 });
  const { state, events, close } = opened(file);
  const watch = started('watch', file);
  onTestFinished(close);
  onTestFinished(watch.stop);
  await expect.poll(() => state()?.datacenters[0]?.quorum, SOON).toMatchObject({ voters: 3, alive: 3 });
  await expect.poll(watch.output, SOON).toContain(': Consul is healthy');
  await expect.poll(() => Object.keys(state()?.connection?.unavailable ?? {}), SOON).toEqual(['metrics']);
  expect(await cli(['snapshot', 'save', file, '--out', archive])).toMatchObject({ code: 0 });

  await compose('up', '-d', 'client1');
  await expect
    .poll(() => events, SOON)
    .toContainEqual(expect.objectContaining({ kind: 'node-joined', node: 'client1' }));
  const leader = state()?.datacenters[0]?.leader ?? '';
  await compose('kill', leader);
  await expect.poll(watch.output, SOON).toContain(`problem: ${leader} has failed`);
  await expect
    .poll(() => events, SOON)
    .toContainEqual(expect.objectContaining({ kind: 'leader-moved', from: leader }));
  expect(await cli(['status', file])).toMatchObject({
    code: 1,
    stdout: expect.stringContaining('losing one more server'),
  });
  await compose('start', leader);
  await expect.poll(watch.output, SOON).toContain(`resolved: ${leader} has failed`);

  const { acknowledged, longestPauseMs } = await stop();
  process.stdout.write(`${acknowledged.length} writes, longest pause ${longestPauseMs} ms\n`);
  expect(acknowledged.length).toBeGreaterThan(20);
  expect(await (await call(application, 'kv/shop/?keys&consistent')).json()).toEqual(
    expect.arrayContaining(acknowledged),
  );
  expect(longestPauseMs).toBeLessThan(ELECTION_MS);
});

it('finds a second datacenter, and reports its loss and that of quorum', async () => {
  const { topology, cluster, state, close } = opened(file);
  onTestFinished(close);
  await compose('up', '-d', 'east1');
  await put('kv/only-east?dc=east', {});
  await expect
    .poll(() => state()?.datacenters[1], SOON)
    .toMatchObject({
      name: 'east',
      leader: 'east1',
      nodes: [{ role: 'server', status: 'alive', voter: true }],
    });
  expect((await readKv(new Keys(cluster, topology, 'east'), '')).keys).toEqual(['only-east']);
  expect((await cli(['snapshot', 'save', file, '--datacenter', 'east'])).stdout).toContain('Saved east');
  await compose('kill', 'east1');
  expect((await cli(['status', file])).stdout).toMatch(
    /: unhealthy.*the state of east is unknown.*dc1 (cannot query east|and east cannot reach each other)/s,
  );
  await compose('kill', 'server2', 'server3');
  await expect.poll(() => state()?.problems.map(({ code }) => code), SOON).toContain('quorum-lost');
  await compose('kill', 'server1');
  await expect.poll(() => state()?.problems.map(({ code }) => code), SOON).toEqual(['stale']);
  expect(state()?.datacenters[0]?.nodes).toHaveLength(4);
});

it('drills the snapshot without knowing the servers', { timeout: 900_000 }, async () => {
  const consul = givenConsul().flatMap((path) => ['--consul', path]);
  const { stdout, stderr } = await raftyard(
    'snapshot',
    'drill',
    file,
    '--snapshot',
    archive,
    '--yes',
    ...consul,
  );
  expect(stdout, stderr).toMatch(/keys.*ACL tokens.*All compared data was restored/s);
});
