/** Clusters with a leader that fail their applications. */
import type { FindingCode } from '../../../src/shared/doctor/codes.js';
import { leakConnections, register, reported, serve, urlOf, WEB_PORT } from '../applications.js';
import type { Config } from '../forms.js';
import type { Node } from '../node.js';
import { FORMS, type Incident, type Mending, ONE_SERVER, WITH_CLIENT } from '../types.js';

/** A running service with a wrong or failing check. The operator registers it again with the right one. */
const failingCheck = (
  name: string,
  code: FindingCode,
  check: (node: Node) => Config,
  output: RegExp,
): Incident => ({
  name,
  shape: ONE_SERVER,
  causes: [{ code, node: 1 }],
  address: 1,
  async produce(scene, server) {
    await Promise.all([scene.up(), serve(server)]);
    await register(server, check(server));
    await reported(server, output);
    return { first: () => register(server) };
  },
});

async function exhaust(node: Node): Promise<Mending> {
  await leakConnections(node, 220);
  await node.fails('status/leader', /answered 429|ECONNRESET|hang up/);
  return { first: () => node.endProgram('leak') };
}

/** Registers what an application with a random instance ID leaves after three restarts. */
export async function leaveZombies(node: Node): Promise<Mending> {
  await serve(node);
  const old = ['web-3f9a', 'web-b214'];
  for (const ID of old) await register(node, { TTL: '1s' }, { ID });
  await register(node, undefined, { ID: 'web-77c0' });
  await reported(node, /TTL expired/, old.length);
  await node.until(
    'has the healthy instance in the catalog',
    async () => (await node.api.get<unknown[]>('health/service/web?passing')).length === 1,
  );
  return {
    otherwise: () => Promise.all(old.map((id) => node.api.put(`agent/service/deregister/${id}`, {}))),
  };
}

export const SERVICES: readonly Incident[] = [
  {
    name: 'f06-429-on-server',
    shape: ONE_SERVER,
    causes: [{ code: 'connection-limit', node: 1 }],
    address: 1,
    addressSince: 9,
    produce: (scene, server) => scene.up().then(() => exhaust(server)),
  },
  {
    name: 'f06-429-on-client',
    shape: WITH_CLIENT,
    forms: FORMS,
    causes: [{ code: 'connection-limit', node: 2 }],
    address: 2,
    addressSince: 9,
    produce: (scene, _, client) => scene.up().then(() => exhaust(client)),
  },
  {
    name: 'client-rpc-rate-limit',
    shape: WITH_CLIENT,
    causes: [{ code: 'connection-limit', node: 2 }],
    address: 2,
    async produce(scene, server, client) {
      await scene.up(server);
      await client.start({ limits: { rpc_rate: 0.01, rpc_max_burst: 2 } });
      await client.fails('catalog/nodes', /answered 429/);
    },
  },
  {
    name: 'client-deleted',
    shape: WITH_CLIENT,
    causes: [{ code: 'member-failed', node: 2 }],
    address: 1,
    gone: true,
    async produce(scene, server, client) {
      await scene.up();
      await client.api.put('agent/service/register', { Name: 'web', Port: WEB_PORT });
      await client.vanish();
      await server.sees(1, 'failed');
      return { otherwise: () => server.api.put('agent/force-leave/node2', {}) };
    },
  },
  {
    name: 'f20-zombie-instances',
    shape: ONE_SERVER,
    forms: FORMS,
    causes: [{ code: 'zombie-instance', node: 1, onlyRisk: true }],
    address: 1,
    gone: true,
    produce: (scene, server) => scene.up().then(() => leaveZombies(server)),
  },
  {
    name: 'f21-check-at-localhost',
    shape: ONE_SERVER,
    causes: [{ code: 'check-misdirected', node: 1 }],
    address: 1,
    async produce(scene, server) {
      // As for an application in a container.
      const Address = await server.bridgeAddress();
      await Promise.all([scene.up(), serve(server, WEB_PORT, Address)]);
      const checking = (host: string) =>
        register(server, { HTTP: `http://${host}:${WEB_PORT}/health` }, { Address });
      await checking('localhost');
      await reported(server, /connection refused|cannot assign/);
      return { first: () => checking(Address) };
    },
  },
  failingCheck(
    'check-at-unknown-name',
    'check-misdirected',
    () => ({ HTTP: `http://desktop-4f2k.invalid:${WEB_PORT}/health` }),
    /lookup/,
  ),
  failingCheck(
    'check-https-on-http',
    'check-certificate',
    (node) => ({ HTTP: urlOf(node).replace('http:', 'https:') }),
    /HTTP response to HTTPS|tls:/,
  ),
  failingCheck(
    'check-path-missing',
    'check-rejected',
    (node) => ({ HTTP: urlOf(node, '/actuator/health') }),
    /404/,
  ),
  failingCheck(
    'check-needs-login',
    'check-rejected',
    (node) => ({ HTTP: urlOf(node, '/status/401') }),
    /401/,
  ),
  failingCheck(
    'service-answers-503',
    'service-down',
    (node) => ({ HTTP: urlOf(node, '/status/503') }),
    /503/,
  ),
  failingCheck('heartbeats-stopped', 'check-ttl-expired', () => ({ TTL: '1s' }), /TTL expired/),
  {
    name: 'heartbeats-too-slow',
    shape: ONE_SERVER,
    forms: ['unit'],
    causes: [{ code: ['check-flapping', 'check-ttl-expired'], node: 1 }],
    async produce(scene, server) {
      await Promise.all([scene.up(), serve(server)]);
      await register(server, { TTL: '9s', Status: 'passing' });
      await server.runProgram(
        'heartbeats',
        `import os, time
while True:
    os.system('curl -s -X PUT 127.0.0.1:8500/v1/agent/check/pass/service:web-1')
    time.sleep(10)`,
      );
      await server.logs(/(missed TTL.*){3}/s);
      // A restart ends the series of failures at once.
      return { first: () => register(server, { TTL: '10m', Status: 'passing' }).then(() => server.start()) };
    },
  },
  {
    name: 'standby-roles',
    shape: WITH_CLIENT,
    forms: ['unit'],
    causes: [{ code: 'instance-idle' }],
    address: 1,
    async produce(scene, server, client) {
      await Promise.all([scene.up(), serve(server), serve(client)]);
      const offer = (node: Node, role: string, path?: string) =>
        register(node, { HTTP: urlOf(node, path) }, { ID: `pg-${role}`, Name: 'pg', Tags: [role] });
      const others = (path?: string) =>
        Promise.all([offer(server, 'replica', path), offer(client, 'primary', path)]);
      await Promise.all([offer(server, 'primary'), offer(client, 'replica'), others('/status/503')]);
      await Promise.all([server, client].map((node) => reported(node, /200 OK|503 Service/, 2)));
      return { first: () => others() };
    },
  },
  {
    name: 'service-stopped',
    shape: ONE_SERVER,
    causes: [{ code: 'service-down', node: 1 }],
    address: 1,
    async produce(scene, server) {
      await scene.up();
      await register(server, { TCP: `${server.address}:${WEB_PORT}` });
      await reported(server, /connection refused/);
      return { first: () => serve(server) };
    },
  },
  {
    name: 'check-program-missing',
    shape: ONE_SERVER,
    causes: [{ code: 'check-script', node: 1 }],
    address: 1,
    async produce(scene, server) {
      const define = (program: string): Promise<string> =>
        server.write(
          'web.json',
          JSON.stringify({ service: { name: 'web', check: { args: [program], interval: '1s' } } }),
        );
      server.config = { ...server.config, enable_local_script_checks: true };
      await define('check_web');
      await server.start();
      await scene.settle(server);
      await reported(server, /executable file not found/);
      return { first: () => define('true').then(() => server.api.put('agent/reload', {})) };
    },
  },
  {
    name: 'f23-service-id-shared',
    shape: ONE_SERVER,
    causes: [{ code: 'service-id-shared', node: 1 }],
    address: 1,
    async produce(scene, server) {
      await scene.up();
      await server.runProgram(
        'instances',
        `import http.client, json, time
for turn in range(2000):
    agent = http.client.HTTPConnection('127.0.0.1', 8500)
    agent.request('PUT', '/v1/agent/service/register', json.dumps({'ID': 'web', 'Name': 'web', 'Address': '127.0.0.%d' % (2 + turn % 2), 'Port': 80}))
    agent.getresponse().read()
    time.sleep(0.3)`,
      );
      await server.until('has the second instance', async () => {
        const { Address } = await server.api.get<{ Address: string }>('agent/service/web');
        return Address === '127.0.0.3';
      });
      return { first: () => server.endProgram('instances') };
    },
  },
  {
    name: 'f24-stuck-lock',
    shape: ONE_SERVER,
    causes: [{ code: 'lock-without-ttl' }],
    address: 1,
    gone: true,
    async produce(scene, { api }) {
      await scene.up();
      const { ID } = await api.put<{ ID: string }>('session/create', { Name: 'nightly-job' });
      await api.put(`kv/jobs/nightly/lock?acquire=${ID}`, 'held');
      return {
        otherwise: () => api.put(`session/destroy/${ID}`, {}),
        isMended: async () => (await api.get<unknown[]>('session/list')).length === 0,
      };
    },
  },
];
