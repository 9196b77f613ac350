/** Clusters whose checks pass, while applications cannot register, find or reach a service. */
import type { FindingCode } from '../../../src/shared/doctor/codes.js';
import { register, reported, serve, WEB_PORT } from '../applications.js';
import type { Config } from '../forms.js';
import type { Node } from '../node.js';
import { type Incident, ONE_SERVER, WITH_CLIENT } from '../types.js';

const inCatalog = (node: Node, service: string, count = 1): Promise<void> =>
  node.until(
    `has ${count} passing instances of ${service} in the catalog`,
    async () => (await node.api.get<unknown[]>(`health/service/${service}?passing`)).length === count,
  );

const add = (node: Node, service: Config): Promise<unknown> =>
  node.api.put('agent/service/register', service);

/** An instance on the client with a wrong address. The operator registers it again without one. */
const wrongAddress = (
  name: string,
  code: FindingCode,
  addressOf: (node: Node) => Promise<string>,
  address?: number,
): Incident => ({
  name,
  shape: WITH_CLIENT,
  forms: ['unit'],
  causes: [{ code, node: 2 }],
  address,
  async produce(scene, _, client) {
    await Promise.all([scene.up(), serve(client)]);
    await add(client, { Name: 'web', Port: WEB_PORT, Address: await addressOf(client) });
    await inCatalog(client, 'web');
    return { first: () => add(client, { Name: 'web', Port: WEB_PORT }) };
  },
});

const inCatalogOnly = (node: Node): Promise<unknown> =>
  node.api.put('catalog/register', {
    Node: node.role.name,
    Address: node.address,
    SkipNodeUpdate: true,
    Service: { Service: 'db', Port: WEB_PORT },
  });

/** Starts a container of Consul's image that only waits. */
const idleContainer = (node: Node, image: string, options: string): Promise<string> =>
  node.run(`docker rm -f shop 2>/dev/null || true
    docker create --pull never --name source ${image} >/dev/null
    docker export source | docker import - incident-shop >/dev/null; docker rm -v source
    docker run -d --name shop ${options} incident-shop sleep 600`);

export const CATALOG: readonly Incident[] = [
  wrongAddress('catalog-loopback-address', 'instance-address-local', async () => '127.0.1.1', 1),
  wrongAddress('catalog-bridge-address', 'instance-address-local', async (node) =>
    (await node.bridgeAddress()).replace(/\d+$/, '9'),
  ),
  wrongAddress('catalog-unknown-host-name', 'instance-name-unresolved', async () => '3f9a1c77b2d4', 1),
  {
    name: 'catalog-firewall-between-tiers',
    shape: WITH_CLIENT,
    forms: ['unit'],
    causes: [{ code: 'instance-blocked', node: 2, onlyRisk: true }],
    async produce(scene, _, client) {
      await Promise.all([scene.up(), serve(client)]);
      await client.filter('INPUT', `-p tcp --dport ${WEB_PORT} -j DROP`);
      await register(client);
      await inCatalog(client, 'web');
      return { first: () => client.unfilter() };
    },
  },
  {
    name: 'catalog-node-warning',
    shape: ONE_SERVER,
    forms: ['unit'],
    causes: [{ code: 'service-unavailable', node: 1 }],
    address: 1,
    async produce(scene, server) {
      await Promise.all([scene.up(), serve(server)]);
      await register(server);
      await inCatalog(server, 'web');
      await server.api.put('agent/check/register', { Name: 'memory', TTL: '1h', Status: 'warning' });
      await inCatalog(server, 'web', 0);
      return { first: () => server.api.put('agent/check/pass/memory', {}) };
    },
  },
  {
    name: 'catalog-service-and-check-gone',
    shape: ONE_SERVER,
    forms: ['unit'],
    causes: [
      { code: 'service-gone', node: 1, onlyRisk: true },
      { code: 'check-missing', node: 1 },
    ],
    async produce(scene, server) {
      const check = { ttl: '1h', status: 'passing' };
      const services = ['web', 'shop'].map((name) => ({ name, port: WEB_PORT, check }));
      await server.write('services.json', JSON.stringify({ services }));
      await Promise.all([scene.up(), serve(server)]);
      await inCatalog(server, 'shop');
      await server.api.put('agent/service/deregister/shop', {});
      await server.api.put('agent/check/deregister/service:web', {});
      return { first: () => server.api.put('agent/reload', {}).then(() => inCatalog(server, 'shop')) };
    },
  },
  {
    name: 'catalog-only-registration',
    shape: ONE_SERVER,
    forms: ['unit'],
    causes: [{ code: 'catalog-registration-removed', node: 1 }],
    address: 1,
    async produce(scene, server) {
      await Promise.all([scene.up(), serve(server)]);
      await server.logs(/Synced node info/);
      // A second full sync follows within three seconds, and the next one after a minute.
      await server.run('sleep 4');
      await inCatalogOnly(server);
      return { first: () => add(server, { Name: 'db', Port: WEB_PORT }) };
    },
  },
  {
    name: 'catalog-registration-removed',
    shape: ONE_SERVER,
    forms: ['container'],
    causes: [{ code: 'catalog-registration-removed', node: 1 }],
    async produce(scene, server) {
      await Promise.all([scene.up(), serve(server)]);
      await server.logs(/Synced node info/);
      await inCatalogOnly(server);
      // The next full sync comes after one to two minutes.
      await server.logs(/Deregistered service/).catch(() => server.logs(/Deregistered service/));
      return { first: () => add(server, { Name: 'db', Port: WEB_PORT }) };
    },
  },
  {
    name: 'catalog-registration-refused',
    shape: { ...ONE_SERVER, acl: true },
    forms: ['unit'],
    causes: [{ code: 'registration-refused', node: 1 }],
    async produce(scene, server) {
      await Promise.all([scene.up(), serve(server)]);
      await server.run(
        `curl -s -X PUT -d '{"Name":"web","Port":80}' http://127.0.0.1:8500/v1/agent/service/register`,
      );
      return { first: () => add(server, { Name: 'web', Port: WEB_PORT }) };
    },
  },
  {
    name: 'catalog-definition-skipped',
    shape: ONE_SERVER,
    forms: ['container'],
    causes: [{ code: 'definition-not-loaded', node: 1, onlyRisk: true }],
    async produce(scene, server) {
      const definition = JSON.stringify({ service: { name: 'web', port: WEB_PORT } }, null, 2);
      await server.write('web.conf', definition);
      await Promise.all([scene.up(), serve(server)]);
      return {
        first: () => server.write('web.json', definition).then(() => server.api.put('agent/reload', {})),
      };
    },
  },
  {
    name: 'catalog-api-on-container-loopback',
    shape: WITH_CLIENT,
    forms: ['container'],
    causes: [{ code: 'api-unreachable', node: 2 }],
    async produce(scene, server, client) {
      await scene.up(server);
      const publish = ['8301:8301', '8301:8301/udp', '127.0.0.1:8500:8500'];
      await client.start({ bind_addr: undefined, advertise_addr: client.address }, { publish });
      await server.sees(2, 'alive');
      return { first: () => client.start() };
    },
  },
  {
    name: 'catalog-container-misses-api',
    shape: ONE_SERVER,
    forms: ['unit'],
    causes: [{ code: 'api-unreachable', node: 1 }],
    async produce(scene, server) {
      const bridge = await server.bridgeAddress();
      await Promise.all([
        scene.up(),
        idleContainer(server, scene.image, `-e CONSUL_HTTP_ADDR=http://${bridge}:8500`),
      ]);
      return { first: () => server.start({ client_addr: `127.0.0.1 ${bridge}` }) };
    },
  },
  {
    name: 'catalog-client-without-verify-outgoing',
    shape: { ...WITH_CLIENT, tls: true },
    forms: ['unit'],
    causes: [{ code: 'tls-mismatch', node: 2 }],
    address: 2,
    async produce(scene, server, client) {
      await scene.up(server);
      const { config } = client.commands;
      const files = {
        ca_file: `${config}/ca.pem`,
        cert_file: `${config}/agent.pem`,
        key_file: `${config}/agent-key.pem`,
      };
      await client.start({
        tls: undefined,
        verify_incoming: undefined,
        verify_outgoing: undefined,
        verify_server_hostname: undefined,
        ...files,
      });
      await server.logs(/Non-TLS connection/);
    },
  },
  {
    name: 'catalog-healthy-variety',
    shape: { ...WITH_CLIENT, acl: true },
    forms: ['unit'],
    causes: [],
    address: 2,
    async produce(scene, server, client) {
      const onLoopback = [9000, 21_000].map((port) => serve(client, port, '127.0.0.1'));
      await Promise.all([scene.up(), serve(client), ...onLoopback]);
      await register(client);
      await add(server, { ID: 'web-2', Name: 'web', Port: WEB_PORT });
      await server.api.put('agent/service/maintenance/web-2?enable=true&reason=release', {});
      await add(client, { Name: 'backup', Check: { TTL: '10m', Status: 'passing' } });
      await add(client, { Name: 'retired', Port: 81 });
      await client.api.put('agent/service/deregister/retired', {});
      await add(client, { Name: 'billing', Address: '127.0.0.1', Port: 9000 });
      await add(client, {
        Name: 'billing-proxy',
        Kind: 'connect-proxy',
        Address: '127.0.0.1',
        Port: 21_000,
        Proxy: { DestinationServiceName: 'billing', DestinationServiceID: 'billing' },
      });
      await server.api.put('catalog/register', {
        Node: 'external',
        Address: server.address,
        Service: { Service: 'ssh', Port: 22 },
      });
      await reported(client, /200 OK/);
      await inCatalog(client, 'web');
    },
  },
];
