/** The reads behind a plan's warnings about applications: in a large cluster, with a weak token, and when they fail. */
import { randomUUID } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { readSessions } from '../../../src/main/engine/access/sessions.js';
import { readDependentServices } from '../../../src/main/engine/preflight/effects/datacenter.js';
import { mapReading } from '../../../src/shared/reading.js';
import { cli, type Listening, listen, opened, relay } from '../../support/by-address.js';
import { type PlainConsul, plainConsul } from '../../support/plain-consul.js';
import { temporaryFolder } from '../../support/temporary.js';

const folder = temporaryFolder('effects-');
const requests: string[] = [];
let consul: PlainConsul;
let proxy: Listening;
let failing: RegExp | undefined;

const put = async (path: string, body: unknown) =>
  JSON.parse(await consul.http('PUT', path, JSON.stringify(body)));

async function read(token = consul.managementToken) {
  const file = join(folder, `${randomUUID()}.raftyard`);
  writeFileSync(`${file}.token`, token);
  const address = `http://127.0.0.1:${proxy.port}`;
  const imported = await cli([
    'import',
    '--address',
    address,
    '--token',
    `file:${file}.token`,
    '--out',
    file,
  ]);
  expect(imported.code, imported.stderr).toBe(0);
  const { topology, cluster, close } = opened(file);
  requests.length = 0;
  return await cluster
    .open(
      topology,
      ({ query }) =>
        query({}, async (agent) => ({
          sessions: await readSessions(topology, agent, { datacenter: 'dc1', nodes: new Set(['node1']) }),
          singles: mapReading(
            await readDependentServices(topology, agent, new Map([['a', 'restarts']]), new Map()),
            ({ singles }) => singles,
          ),
        })),
      { signal: new AbortController().signal },
    )
    .finally(close);
}

beforeAll(async () => {
  consul = await plainConsul({ acl: true });
  proxy = await listen(
    createServer((request, response) => {
      requests.push(request.url ?? '');
      if (failing?.test(request.url ?? '')) response.writeHead(500).end('rpc error');
      else relay(request, response, consul.ports.http);
    }),
  );
  const { ID } = await put('session/create', { Name: 'holder' });
  for (const key of ['vault/core/lock', 'service/db/leader', 'unusual'])
    await put(`kv/${key}?acquire=${ID}`, 1);
  const register = (Node: string, Service: string, Status?: string, Tags: string[] = []) =>
    put('catalog/register', {
      Node,
      Address: '192.0.2.1',
      Service: { Service, Tags },
      Check: Status && { Name: Service, ServiceID: Service, Status },
    });
  for (let n = 0; n < 25; n += 1) {
    await register('a', `s${n}`, 'passing', n === 1 ? ['primary'] : []);
    await register('b', `s${n}`, n === 0 ? 'critical' : 'warning');
  }
  await register('a', 'unchecked');
  await register('b', 'elsewhere');
});
afterAll(() => proxy.close());

it('finds every lock of a small store, and the services that are healthy on one node only', async () => {
  expect(await read()).toMatchObject({
    sessions: { value: [{ keys: ['service/db/leader', 'unusual', 'vault/core/lock'] }] },
    singles: { value: [{ service: 'primary.s1' }, { service: 's0' }, { service: 'unchecked' }] },
  });
  expect(requests.filter((path) => path.includes('/health/service/'))).toHaveLength(4);
});

it('finds the usual locks of a large store without reading its other values', async () => {
  const entry = () => ({ KV: { Verb: 'set', Key: `vault/logical/${randomUUID().repeat(8)}` } });
  for (let n = 0; n < 20; n += 1) await put('txn', Array.from({ length: 64 }, entry));
  const { sessions } = await read();
  expect(sessions).toMatchObject({
    value: [{ keys: expect.arrayContaining(['service/db/leader', 'vault/core/lock']) }],
  });
  expect(requests.filter((path) => path.startsWith('/v1/kv/') && !path.includes('?keys'))).toHaveLength(2);
});

it('does not take what ACLs hide for none', async () => {
  await put('acl/policy', {
    Name: 'weak',
    Rules: 'node_prefix "" { policy = "read" } agent_prefix "" { policy = "read" }',
  });
  const { SecretID } = await put('acl/token', { Policies: [{ Name: 'weak' }] });
  const filtered = { state: 'partial', gap: { cause: 'filtered' } };
  expect(await read(SecretID)).toMatchObject({ sessions: filtered, singles: filtered });
});

it('reports failed reads, and keeps a session whose keys cannot be read', async () => {
  failing = /\/kv\/|\/health\/service\/s0/;
  expect(await read()).toMatchObject({
    sessions: { value: [{ name: 'holder', keys: [] }] },
    singles: { state: 'unavailable' },
  });
  failing = /\/session\//;
  expect((await read()).sessions.state).toBe('unavailable');
});
