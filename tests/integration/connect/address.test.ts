/** A Consul with ACLs and mutual TLS, opened by address through a TCP load balancer. */

import { execFileSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { createConnection, createServer } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { afterAll, afterEach, beforeAll, expect, it, onTestFinished, vi } from 'vitest';
import { ServerPool, serversOf } from '../../../src/main/app/consul-ui/servers.js';
import { Keys } from '../../../src/main/operations/kv/changes.js';
import { readKvValue } from '../../../src/main/operations/kv/read.js';
import { reaches } from '../../../src/shared/values/index.js';
import { cli, type Listening, listen, opened, started } from '../../support/by-address.js';
import { programVersion } from '../../support/consul-program.js';
import { type PlainConsul, plainConsul } from '../../support/plain-consul.js';
import { temporaryFolder } from '../../support/temporary.js';
import { raftyard } from '../support/command-line.js';

const folder = temporaryFolder('address-');
const SOON = { timeout: 60_000 };
const READ_NODES = 'node_prefix "" { policy = "read" }';
let balancer: Listening;
let agent: PlainConsul;
let management: string;
let env: Record<string, string>;

const put = (path: string, body: object) => agent.http('PUT', path, JSON.stringify(body));

function saved(content: string): string {
  const path = join(folder, randomUUID());
  writeFileSync(path, content);
  return path;
}

async function connect(token: string | null): Promise<string> {
  const file = join(folder, `${randomUUID()}.raftyard`);
  const reference = token === null ? [] : ['--token', `file:${saved(`${token}\r\n`)}`];
  const { code, stderr } = await cli(['import', ...reference, '--out', file], { env });
  expect(code, stderr).toBe(0);
  return file;
}

async function tokenWith(Rules: string): Promise<string> {
  const [Name, SecretID] = [randomUUID(), randomUUID()];
  await put('acl/policy', { Name, Rules });
  await put('acl/token', { SecretID, Policies: [{ Name }] });
  return SecretID;
}

const setWeb = (Status: string) =>
  put('catalog/register', {
    Node: 'external',
    Address: '127.0.0.2',
    Service: { Service: 'web', Port: 80 },
    Check: { Name: 'answers', ServiceID: 'web', Status },
  });

beforeAll(async () => {
  const [cert, key] = [saved(''), saved('')];
  const request =
    'req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -subj /CN=server.dc1.consul';
  execFileSync(
    'openssl',
    [...request.split(' '), '-addext', 'subjectAltName=DNS:server.dc1.consul', '-out', cert, '-keyout', key],
    { stdio: 'pipe' },
  );
  agent = await plainConsul({
    acl: true,
    config: { ca_file: cert, cert_file: cert, key_file: key, verify_incoming: true, verify_outgoing: true },
  });
  management = agent.managementToken;
  await put('agent/token/default', {
    Token: await tokenWith(`${READ_NODES} service_prefix "" { policy = "read" }`),
  });
  balancer = await listen(
    createServer((socket) => {
      const channel = createConnection(agent.ports.https, '127.0.0.1').on('error', () => socket.destroy());
      socket.on('close', () => channel.destroy());
      channel.pipe(socket).pipe(channel);
    }),
  );
  env = {
    CONSUL_HTTP_ADDR: `https://127.0.0.1:${balancer.port}`,
    CONSUL_CACERT: cert,
    CONSUL_CLIENT_CERT: cert,
    CONSUL_CLIENT_KEY: key,
    CONSUL_TLS_SERVER_NAME: 'server.dc1.consul',
  };
});

afterEach(() => void vi.unstubAllEnvs());

afterAll(() => balancer?.close());

it('connects with the variables of Consul’s CLI alone', async () => {
  await setWeb('passing');
  for (const [name, value] of Object.entries({ ...env, CONSUL_HTTP_TOKEN: management }))
    vi.stubEnv(name, value);
  const file = saved('');
  expect(await raftyard('import', '--out', file, '--force')).toMatchObject({ code: 0, stderr: '' });
  expect(readFileSync(file, 'utf8')).not.toContain(management);
  const { code, stdout } = await cli(['status', file]);
  expect(stdout).toMatch(/^dc1@127.0.0.1:\d+: Consul is healthy.*node1 +server +\S+ +alive +voter +leader/s);
  expect([code, stdout]).toEqual([0, expect.stringMatching(/^Not checked: .* \(see --verbose\)$/m)]);
  expect((await cli(['lookup', file, 'web'])).stdout).toMatch(/DNS is unavailable.*✓ external +web/s);
  expect((await cli(['lookup', file, 'web', '--min-healthy', '1'])).code).toBe(0);
});

it.each([
  [{ CONSUL_CACERT: '', CONSUL_HTTP_SSL_VERIFY: 'false' }, /always verifies.*Set caFile/s],
  [{ CONSUL_TLS_SERVER_NAME: 'server.dc2.consul' }, /Set serverName/],
  [{ CONSUL_CLIENT_CERT: '', CONSUL_CLIENT_KEY: '' }, /set certFile and keyFile/],
])('names the setting that mends %j', async (change, advice) => {
  vi.stubEnv('NODE_TLS_REJECT_UNAUTHORIZED', '0');
  // Node warns about that variable, which this test sets to show that Raftyard ignores it.
  const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => undefined);
  onTestFinished(() => warn.mockRestore());
  expect(await cli(['import'], { env: { ...env, ...change } })).toMatchObject({
    code: 1,
    stdout: '',
    stderr: expect.stringMatching(advice),
  });
});

it('does not call a cluster healthy whose failing service ACLs hide', async () => {
  await setWeb('critical');
  expect((await cli(['status', await connect(management)])).stdout).toMatch(
    /: unhealthy.*web on external is critical/s,
  );
  for (const rules of [
    'key_prefix "" { policy = "read" }',
    `${READ_NODES} service "consul" { policy = "read" }`,
  ]) {
    const file = await connect(await tokenWith(rules));
    expect(await cli(['status', file])).toMatchObject({
      code: 1,
      stdout: expect.stringMatching(/: health unknown.*service_prefix ""/s),
    });
    const { stdout } = await cli(['lookup', file, 'web']);
    expect(stdout).toContain('ACLs may hide services');
    expect(stdout).not.toContain('is registered');
    const waited = await cli(['lookup', file, 'web', '--min-healthy', '1', '--timeout', '0s']);
    expect([waited.code, waited.stdout]).toEqual([1, expect.stringMatching(/is unknown\.\n$/)]);
    expect((await cli(['snapshot', 'save', file])).stderr).toContain('acl = "write"');
    expect((await cli(['logs', file, '--follow'])).stderr).toContain('agent_prefix ""');
  }
  const denied = await tokenWith(
    `${READ_NODES} service_prefix "" { policy = "read" } service "web" { policy = "deny" }`,
  );
  expect((await cli(['status', await connect(denied), '--verbose'])).stdout).toMatch(
    reaches(programVersion(), '1.11.0') ? /: health unknown.*A deny rule hides/s : /a deny rule could hide/,
  );
  // The agent's default token reads the catalog, but not Raft.
  expect((await cli(['status', await connect(null), '--verbose'])).stdout).toMatch(
    /: unhealthy.*operator = "read"/s,
  );
});

it('gives the app its live state, keys, metrics, log and the requests of Consul’s UI', async () => {
  await setWeb('passing');
  const file = await connect(management);
  const { topology, cluster, context, state, events, sampled, close } = opened(file);
  const log = started('logs', file, '--follow');
  onTestFinished(close);
  onTestFinished(log.stop);
  await expect.poll(() => state()?.services.map(({ name }) => name), SOON).toContain('web');
  expect(state()?.connection).toEqual({
    address: env['CONSUL_HTTP_ADDR'],
    identity: { match: 'same', accepted: 0 },
    agent: 'node1',
    unavailable: {},
  });
  await setWeb('critical');
  await expect.poll(() => events, SOON).toMatchObject([{ kind: 'check-critical', service: 'web' }]);
  const keys = new Keys(cluster, topology, 'dc1');
  await keys.write(await keys.plan([{ key: 'shop/名', after: { base64: btoa('open') } }]), () => undefined);
  expect((await readKvValue(keys, 'shop/名'))?.text).toBe('open');
  const pool = new ServerPool(context.connector, serversOf(topology), () => undefined);
  const request = { method: 'GET', path: '/v1/kv/shop/?keys', headers: {} } as const;
  expect(await text(await pool.ask(request, new AbortController().signal))).toContain('shop/名');
  await expect
    .poll(async () => {
      await put('agent/service/register', { Name: 'logged', Tags: [randomUUID()] });
      return log.output();
    }, SOON)
    .toContain('service=logged');
  await expect.poll(() => [...sampled], SOON).toEqual(['node1']);
});

it('saves, verifies and restores a snapshot, and reports a token that the restore ends', async () => {
  const file = await connect(management);
  const archive = join(folder, `${randomUUID()}.snap`);
  const restore = (document: string) =>
    cli(['snapshot', 'restore', document, archive, '--replace', `dc1@127.0.0.1:${balancer.port}`]);
  await put('kv/price', { cents: 1 });
  expect((await cli(['status', file, '--verbose'])).stdout).toContain('has saved none');
  expect(await cli(['snapshot', 'save', file, '--out', archive])).toMatchObject({ code: 0 });
  expect((await cli(['status', file, '--verbose'])).stdout).not.toContain('has saved none');
  expect(await cli(['snapshot', 'verify', archive])).toMatchObject({ code: 0 });
  await put('kv/price', { cents: 2 });
  const restored = await restore(file);
  expect(restored.stdout, restored.stderr).toMatch(/Keys in Consul: (\d+); in the snapshot: \1\./);
  expect(restored.stderr).not.toContain('may not contain your token');
  expect(JSON.parse(await agent.http('GET', 'kv/price?raw'))).toEqual({ cents: 1 });
  const newer = await connect(await tokenWith('acl = "write"'));
  expect(await restore(newer)).toMatchObject({
    code: 0,
    stderr: expect.stringContaining('may not contain your token'),
    stdout: expect.stringContaining('no longer valid'),
  });
  expect((await cli(['status', newer])).stdout).toMatch(/health unknown.*does not know the ACL token/s);
});

it('keeps watching while the token’s file is empty, and reports when health is known again', {
  tags: ['further'],
}, async () => {
  await setWeb('passing');
  const file = await connect(management);
  const [, tokenFile = ''] = /token: "?file:([^"\n]+)/.exec(readFileSync(file, 'utf8')) ?? [];
  const watch = started('watch', file);
  onTestFinished(watch.stop);
  await expect.poll(watch.output, SOON).toMatch(/: Consul is healthy/);
  writeFileSync(tokenFile, '');
  await expect.poll(watch.output, SOON).toMatch(/: health unknown/);
  writeFileSync(tokenFile, management);
  await expect
    .poll(watch.output, SOON)
    .toMatch(/: health unknown.*: Consul is healthy.*resolved: the state/s);
});
