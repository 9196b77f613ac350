/** Untidy set-ups on two or three hosts. */
import { register, serve, urlOf } from '../applications.js';
import { addFile, change, installPackages, restartService, useNameServer } from '../blind/hosts.js';
import { startProgram } from '../blind/programs.js';
import {
  BYSTANDER_PORT,
  callByApi,
  callByName,
  offer,
  openSite,
  startDnsmasq,
  THROUGH_BRIDGE,
  TO_AGENT,
  urlOfService,
} from '../blind/site.js';
import { type UntidySetUp, WITH_TWO_CLIENTS } from '../blind/types.js';
import { issue, newAuthority } from '../certificates.js';
import { WITH_CLIENT } from '../types.js';
import { allWork, announce, askLocallyFirst, configure, holdLock } from './parts.js';

const CLUSTER = { kind: 'healthy', affected: 2 } as const;

export const CLUSTERS: readonly UntidySetUp[] = [
  {
    ...CLUSTER,
    name: 'u07-patroni-roles',
    sources: [
      'https://github.com/vitabaks/autobase/blob/HEAD/automation/roles/consul/defaults/main.yml',
      'https://github.com/vitabaks/postgresql_cluster/blob/971ab60d1f58218001234ef911656c5cf777bb1b/roles/consul/templates/dnsmasq-10-consul.j2',
    ],
    untidy:
      "Each database registers both roles, so half of the checks answer 503 by design. Servers join themselves, Ansible's backups lie among the files, and only the application's host forwards DNS.",
    shape: { servers: 3, gossip: true },
    form: 'unit',
    async produce(scene, primary, second) {
      for (const node of scene.nodes) {
        configure(node, {
          retry_join: scene.nodes.map(({ address }) => address),
          raft_protocol: 3,
          ui: true,
          log_file: '/opt/consul/consul.log',
          enable_local_script_checks: true,
          autopilot: { cleanup_dead_servers: false },
        });
        await node.write('consul.hcl.4182.2024-03-02@09:14:55~', 'bootstrap = true\ndatacenter = "test"');
        await node.write('consul.env', '');
      }
      const upstream = await openSite(scene);
      for (const node of scene.nodes) {
        await Promise.all([serve(node, 8008), serve(node, 6432)]);
        for (const role of ['master', 'replica']) {
          const status = (node === primary) === (role === 'master') ? 200 : 503;
          const service = { ID: `pg-main-${role}`, Name: 'pg-main', Tags: [role], Port: 6432 };
          await register(node, { HTTP: urlOf(node, `/status/${status}`, 8008), Interval: '2s' }, service);
        }
      }
      await startDnsmasq(second, upstream, `${TO_AGENT}\ncache-size=0`);
      await askLocallyFirst(second, upstream);
      return await allWork(
        holdLock(primary, 'patroni', 'service/pg-main/leader'),
        callByName(second, urlOfService('master.pg-main', 6432)),
      );
    },
  },
  {
    ...CLUSTER,
    name: 'u08-nomad-home-lab',
    sources: [
      'https://github.com/perrymanuk/hashi-homelab/tree/27c9914b78da381ef95170ddced6a5a8b310ff14/configs',
    ],
    untidy:
      'The domain is home, and the join list has an old address. A spare client was unplugged without leaving, and its jobs run elsewhere. Only containers that need Consul are given its DNS.',
    shape: WITH_TWO_CLIENTS,
    form: 'unit',
    async produce(scene, server, client, spare) {
      for (const node of scene.nodes)
        configure(node, {
          domain: 'home',
          bind_addr: '0.0.0.0',
          advertise_addr: node.address,
          client_addr: '0.0.0.0',
          log_level: 'WARN',
          ports: { grpc: 8502 },
          retry_join: [server.address, spare.spareAddress],
        });
      const upstream = await openSite(scene);
      await offer(server, 'nomad', 4646, { ID: '_nomad-server-http', Tags: ['http'] });
      for (const [index, node] of [client, spare].entries()) {
        await offer(node, 'nomad-client', 4646, { ID: `_nomad-client-${index}`, Tags: ['http'] });
        await offer(node, 'grafana', 23817, { ID: `_nomad-task-6f1d02b${index}-group-grafana-grafana-http` });
        await announce(node, {
          Name: 'consul-ui',
          Port: 8500,
          Check: { TCP: 'localhost:8500', Interval: '10s' },
        });
      }
      await spare.until(
        'has registered its job',
        async () => (await server.api.resolve('grafana.service.home')).length === 2,
      );
      await spare.vanish();
      await spare.run(`systemctl stop 'incident-*'`);
      await startDnsmasq(client, upstream, 'server=/home/127.0.0.1#8600');
      await askLocallyFirst(client, upstream);
      await startProgram(client, 'photo-sync', '', { container: [] });
      await server.sees(1, 'failed');
      return await allWork(callByName(client, 'http://grafana.service.home:23817/health', THROUGH_BRIDGE));
    },
  },
  {
    ...CLUSTER,
    name: 'u09-vault-storage',
    sources: [
      'https://github.com/salrashid123/consul_jwt_auth/blob/HEAD/config/server.hcl',
      'https://github.com/kniels5/vault-dev/blob/HEAD/vault-install-manual/readme.md',
    ],
    untidy:
      "Nobody uses DNS, so there is no default token. Last year's certificate lies beside one with 80 days left, a cold standby of Vault is sealed, and a forgotten scraper is denied every 15 seconds.",
    shape: { ...WITH_CLIENT, gossip: true, tls: true, acl: true },
    form: 'unit',
    async produce(scene, server, client) {
      const expired = await issue(await newAuthority(), { name: 'server.dc1.consul', days: [-390, -25] });
      await server.write('agent-old.pem', expired.certificate);
      await scene.certify(server, { days: [-285, 80] });
      for (const node of scene.nodes)
        configure(node, {
          ...scene.acl(node, { default: undefined }),
          ui: true,
          ports: { https: 8501 },
          addresses: { https: '0.0.0.0' },
        });
      await scene.up();
      const Rules = 'key_prefix "vault/" { policy = "write" } session_prefix "" { policy = "write" }';
      for (const Name of ['vault', 'vault-copy']) await server.api.put('acl/policy', { Name, Rules });
      const { SecretID } = await server.api.put<{ SecretID: string }>('acl/token', {
        Policies: [{ Name: 'vault' }],
      });
      for (const [node, tag, Status, Output] of [
        [client, 'active', 'passing', 'Vault Unsealed'],
        [server, 'standby', 'critical', 'Vault Sealed'],
      ] as const) {
        const ID = `vault:${node.address}:8200`;
        const CheckID = `${ID}:vault-sealed-check`;
        await serve(node, 8200);
        await register(
          node,
          { CheckID, Name: 'Vault Sealed Status', TTL: '10m' },
          { ID, Name: 'vault', Port: 8200, Tags: [tag] },
        );
        await node.api.put(`agent/check/update/${CheckID}`, { Status, Output });
      }
      await startProgram(server, 'scraper', `repeat(lambda _: consul('agent/metrics'), 15)`);
      return await allWork(
        holdLock(client, 'vault', 'vault/core/lock', { environment: { CONSUL_HTTP_TOKEN: SecretID } }),
      );
    },
  },
  {
    ...CLUSTER,
    name: 'u10-two-sites',
    sources: [
      'https://github.com/kawsark/docker-consul-connect-demo/blob/HEAD/config/consul-server.hcl',
      'https://github.com/edek437/consul_poc/blob/HEAD/templates/server.jq',
    ],
    untidy:
      'Two sites have a server each, with debugging left on and a closed third site in the join list. A prepared query fails over to the other site for good, and a trial of the mesh left a sidecar that never ran.',
    shape: { servers: 1, secondary: true, gossip: true },
    form: 'container',
    async produce(scene, main, branch) {
      for (const node of scene.nodes)
        configure(node, {
          client_addr: '0.0.0.0',
          log_level: 'DEBUG',
          enable_debug: true,
          rejoin_after_leave: true,
          connect: { enabled: true },
          telemetry: { prometheus_retention_time: '1m' },
          retry_join_wan: [main.address, branch.spareAddress],
        });
      await scene.up();
      await offer(main, 'stock', 8080, { Connect: { SidecarService: {} } });
      await offer(branch, 'till');
      const query = {
        Name: 'stock',
        Service: { Service: 'stock', Failover: { Datacenters: ['dc1', 'dc3'] } },
      };
      await branch.run(`curl -fsS -d '${JSON.stringify(query)}' http://127.0.0.1:8500/v1/query`);
      const till = `def call(_):
    answer = json.loads(consul('query/stock/execute'))
    service = answer['Nodes'][0]['Service']
    socket.create_connection((service['Address'], service['Port']), 5).close()
    return 'reached stock in ' + answer['Datacenter']
repeat(call, 1)`;
      return await allWork(startProgram(branch, 'till', till));
    },
  },
  {
    ...CLUSTER,
    name: 'u11-blue-green-behind-firewalld',
    sources: [
      'https://github.com/alexeykopalev/otus/blob/HEAD/09/roles/lb-nginx-consul/files/consul.hcl',
      'https://github.com/rossrochford/hashi-cluster-common/blob/HEAD/services/system-misc/systemd-resolved/configure_consul_dns_forwarding.sh',
    ],
    untidy:
      "The idle color is stopped and in maintenance. firewalld opens only the ports in use, systemd-resolved sends every name to the agent, dnsmasq's file outlived dnsmasq, and the client was restarted for a change.",
    shape: WITH_CLIENT,
    form: 'unit',
    async produce(scene, server, client) {
      await server.startFirewalld('8300-8301/tcp', '8301/udp', '53/udp', '8080-8090/tcp', '8400/tcp');
      configure(client, { node_name: 'LB01.corp.test', leave_on_terminate: false });
      const upstream = await openSite(scene);
      configure(client, { recursors: [upstream], dns_config: { only_passing: true, node_ttl: '30s' } });
      await client.start();
      await offer(server, 'shop-green');
      await register(
        server,
        { HTTP: urlOf(server, '/health', 8081), Interval: '10s' },
        { ID: 'blue', Name: 'shop-blue', Port: 8081 },
      );
      await server.api.put('agent/service/maintenance/blue?enable=true&reason=idle', '');
      await addFile(client, '/etc/dnsmasq.d/10-consul', 'server=/consul/127.0.0.1#8653');
      await installPackages(client, 'systemd-resolved');
      const settings = [
        '[Resolve]',
        'DNS=127.0.0.1:8600',
        'Domains=~consul',
        'FallbackDNS=',
        'DNSSEC=no',
        'LLMNR=no',
        'MulticastDNS=no',
      ];
      await addFile(client, '/etc/systemd/resolved.conf.d/consul.conf', settings.join('\n'));
      await useNameServer(client, '127.0.0.53');
      await restartService(client, 'systemd-resolved');
      await scene.settle(client);
      const watch = `repeat(lambda number: consul(f'kv/nginx/site{number}?wait=60s&index={getattr(local, "index", 0)}'), 1, 30)`;
      await startProgram(client, 'consul-template', watch);
      return await allWork(
        callByApi(client, 'shop-green'),
        callByName(client, urlOfService('billing', BYSTANDER_PORT)),
      );
    },
  },
  {
    ...CLUSTER,
    name: 'u12-third-server-retired',
    sources: ['https://github.com/tastenoff/consul-nomad_kuma-cp/blob/HEAD/consul-node1.hcl'],
    untidy:
      'One of three servers left in good order, but the others still expect and list it. Data is in /tmp, node names have underscores, and the agents serve port 53, with the retired host as their last recursor.',
    shape: { servers: 3 },
    form: 'unit',
    async produce(scene, first, second, retired) {
      for (const [index, node] of scene.nodes.entries()) {
        await change(
          node,
          `sed -i '/^User=/d; /^Group=/d' /etc/systemd/system/consul.service; systemctl daemon-reload`,
          'rm -rf /tmp/consul-state',
        );
        configure(node, {
          node_name: `vm_${index + 1}`,
          data_dir: '/tmp/consul-state',
          rejoin_after_leave: true,
          addresses: { http: `${node.address} 127.0.0.1` },
          ports: { dns: 53, grpc: 8502 },
          recursors: [first.spareAddress, retired.address],
          performance: undefined,
        });
      }
      const upstream = await openSite(scene);
      await retired.run('consul leave');
      retired.state = 'gone';
      await scene.healthy();
      for (const node of scene.present) await askLocallyFirst(node, upstream);
      return await allWork(
        holdLock(first, 'scheduler', 'jobs/leader'),
        callByName(second, urlOfService('billing', BYSTANDER_PORT)),
      );
    },
  },
];
