/** Untidy set-ups that fit on one host. */
import { register, serve, urlOf, WEB_PORT } from '../applications.js';
import { addFile, change } from '../blind/hosts.js';
import { startProgram } from '../blind/programs.js';
import { BYSTANDER_PORT, callByApi, callByName, offer, openSite, urlOfService } from '../blind/site.js';
import type { UntidySetUp } from '../blind/types.js';
import { ONE_SERVER } from '../types.js';
import {
  allWork,
  announce,
  askLocallyFirst,
  configure,
  containerAddress,
  runAgent,
  serveInContainer,
} from './parts.js';

const ALONE = { kind: 'healthy', affected: 1, shape: ONE_SERVER } as const;

export const ON_ONE_HOST: readonly UntidySetUp[] = [
  {
    ...ALONE,
    name: 'u01-spring-on-dev-agent',
    sources: [
      'https://github.com/kirillesau/minerva/blob/HEAD/docs/docker-consul-configuration.md',
      'https://github.com/tencentyun/tem-demo/blob/HEAD/README.md',
    ],
    untidy:
      'A development agent serves a staging stack. Addresses are container names, and each deployment has left an instance with a random ID behind.',
    form: 'container',
    async produce(scene, node) {
      await change(node, 'docker network create shop_default', 'docker network rm shop_default');
      const network = ['--network', 'shop_default'];
      await openSite(scene, async () => {
        await runAgent(
          scene,
          node,
          `--name consul ${network.join(' ')} -p 8500:8500 -p 8600:8600`,
          '-dev -client 0.0.0.0',
        );
        await scene.settle(node);
      });
      await serveInContainer(node, 'orders', ...network);
      const instances = { '7c1e90aa': 'orders', '02fd6b13': '5be1c07a93d2', e48a27c5: 'a90f3d6c11e8' };
      for (const [id, Address] of Object.entries(instances))
        await register(
          node,
          { HTTP: `http://${Address}:8080/actuator/health`, Interval: '10s' },
          { ID: `order-service-${id}`, Name: 'order-service', Address, Tags: ['secure=false'] },
        );
      await node.api.put('kv/config/order-service,staging/data', { pageSize: 20 });
      const gateway = `def call(_):
    consul('kv/config/gateway/?recurse')
    [entry] = json.loads(consul('health/service/order-service?passing'))
    socket.create_connection((entry['Service']['Address'], entry['Service']['Port']), 5).close()
    return 'reached order-service'
repeat(call, 1)`;
      return await allWork(
        startProgram(node, 'gateway', gateway, {
          container: network,
          environment: { CONSUL_HTTP_ADDR: 'consul:8500' },
        }),
      );
    },
  },
  {
    ...ALONE,
    name: 'u02-four-agents-on-a-bridge',
    sources: ['https://github.com/BeeLaravel/LaravelStarter58/blob/HEAD/docs/etc/consul/docker.md'],
    untidy:
      'Three servers and a client share a host, without node names or restart policies. Only one expects three servers and publishes a port. A mistyped first attempt was never removed.',
    form: 'container',
    async produce(scene, node) {
      const start = (name: string, flags: string, options = '') =>
        runAgent(
          scene,
          node,
          `--name ${name} -e CONSUL_BIND_INTERFACE=eth0 ${options}`,
          `-client 0.0.0.0 ${flags}`,
        );
      await start('consul-test', '-bootstrap-expect 3');
      await node.run('docker wait consul-test');
      await start('consul', '-server -bootstrap-expect 3 -ui', '-p 8500:8500');
      await node.sees(1, 'alive');
      const join = `-join ${await containerAddress(node, 'consul')}`;
      for (const name of ['consul-b', 'consul-c']) await start(name, `-server ${join}`);
      await start('consul-client', join);
      await node.sees(4, 'alive');
      await scene.settle(node);
      await offer(node, 'User.Api');
      return await allWork(callByApi(node, 'User.Api'));
    },
  },
  {
    ...ALONE,
    name: 'u03-prometheus-inventory',
    sources: [
      'https://github.com/czy21/script/blob/HEAD/doc/public/docker/consul.md',
      'https://github.com/maddygoround/prometheus-auto-discovery/blob/HEAD/script.sh',
      'https://github.com/7imbrook/wemo-exporter/blob/HEAD/Makefile',
    ],
    untidy:
      'One server is only a list of scrape targets. Names have underscores, some nodes exist only in the catalog, one machine is switched off, and a retired exporter is still registered.',
    form: 'container',
    async produce(scene, node) {
      const options = '--name consul --restart always -p 8500:8500 -v /opt/consul-nas/data:/consul/data';
      await runAgent(
        scene,
        node,
        options,
        '-server -bootstrap-expect 1 -node storage_1 -datacenter attic -client 0.0.0.0 -ui',
      );
      await scene.settle(node);
      const Tags = ['scrape'];
      for (const port of [9100, 9101])
        await offer(node, 'node_exporter', port, { ID: `linux-${port}`, Tags });
      const off = { ID: 'desktop', Name: 'node_exporter', Address: node.spareAddress, Port: 9100, Tags };
      await register(node, { HTTP: `http://${off.Address}:9100/metrics`, Interval: '15s' }, off);
      const retired = { ID: 'mysql', Name: 'mysqld_exporter', Port: 9104 };
      await register(node, { HTTP: urlOf(node, '/metrics', 9104), Interval: '15s' }, retired);
      for (const Node of ['printer', 'switch', 'ups'])
        await node.api.put('catalog/register', {
          Node,
          Address: node.address,
          Service: { Service: 'snmp_exporter', Port: 9101, Tags },
        });
      const targets = Array.from({ length: 25 }, (_, index) => `https://site${index}.corp.test`);
      await announce(
        node,
        ...targets.map((target, index) => ({ ID: `probe-${index}`, Name: 'blackbox', Meta: { target } })),
      );
      return await allWork(callByApi(node, 'node_exporter'));
    },
  },
  {
    ...ALONE,
    name: 'u04-traefik-and-registrator',
    sources: [
      'https://github.com/threeq/useful-scripts/blob/HEAD/my-docker/consul-nginx/consul.sh',
      'https://github.com/MarkusPfundstein/microservice-service-discovery/blob/HEAD/start-consul-and-registrator.sh',
    ],
    untidy:
      "A server in bootstrap mode advertises its host's address, but publishes no cluster port. Every exposed port of a container is registered at its bridge address, without a check, whether or not it is open.",
    form: 'container',
    async produce(scene, node) {
      const options = '--name consul -h consul --restart always -p 8400:8400 -p 8500:8500 -p 8600:8600/udp';
      await runAgent(
        scene,
        node,
        options,
        `-server -bootstrap -ui -client 0.0.0.0 -advertise ${node.address}`,
      );
      await scene.settle(node);
      for (const name of ['wiki', 'blog']) await serveInContainer(node, name);
      const exposed = { wiki: [8080, 443], blog: [8080], consul: [8300, 8301, 8400, 8500, 8600] };
      for (const [name, ports] of Object.entries(exposed)) {
        const Address = await containerAddress(node, name);
        const route = [
          'traefik.enable=true',
          `traefik.http.routers.${name}.rule=Host(\`${name}.corp.test\`)`,
        ];
        for (const Port of ports)
          await announce(node, {
            ID: `vps:${name}:${Port}`,
            Name: `${name}-${Port}`,
            Address,
            Port,
            Tags: Port === 8080 ? route : [],
          });
      }
      return await allWork(callByApi(node, 'wiki-8080'));
    },
  },
  {
    ...ALONE,
    name: 'u05-redis-under-nohup',
    sources: [
      'https://github.com/1newstar/DBA/tree/HEAD/redis/shellscripts',
      'https://github.com/luisR0425/sd-workshop4/blob/HEAD/script.sh',
    ],
    untidy:
      'Root started the agent with nohup on port 53, beside a unit that was never used. Script checks select the Redis primary, so the replica is always critical.',
    form: 'unit',
    async produce(scene, node) {
      const home = '/opt/consul-redis';
      const services = [6379, 6380].map((port) => ({
        id: `redis-${port}`,
        name: 'redis',
        port,
        check: { args: ['sh', `${home}/is-primary.sh`, `${port}`], interval: '5s' },
      }));
      for (const { port } of services) await serve(node, port);
      await addFile(
        node,
        `${home}/is-primary.sh`,
        '[ "$1" = 6379 ] || { echo role:slave; exit 2; }\necho role:master',
      );
      await addFile(
        node,
        `${home}/conf/redis.json`,
        JSON.stringify({ services, disable_update_check: true }),
      );
      await addFile(node, `${home}/conf/redis.json.0412`, '{ "services": [');
      const upstream = await openSite(scene, async () => {
        const flags = `-server -bootstrap-expect 1 -bind ${node.address} -data-dir data -config-dir conf -dns-port 53 -recursor ${node.spareAddress} -enable-script-checks`;
        // The scope stands for a login session, and ends with the set-up.
        await node.run(
          `cd ${home}; systemd-run -q --collect --scope --unit incident-login nohup consul agent ${flags} >nohup.out 2>&1 </dev/null &`,
        );
        await scene.settle(node);
      });
      await askLocallyFirst(node, upstream);
      return await allWork(callByName(node, urlOfService('redis', 6379)));
    },
  },
  {
    ...ALONE,
    name: 'u06-redirected-dns-and-open-acls',
    sources: [
      'https://github.com/ikethecoder/solution-catalog/blob/HEAD/roles/configdb/consul/firewall.sh',
      'https://github.com/kniels5/vault-dev/blob/HEAD/vault-install-manual/readme.md',
    ],
    untidy:
      'Duplicate firewall rules redirect port 53, and others close all ports to the network. ACLs allow everything and use deprecated keys. A host check always warns, a watch has lost its handler, and a nightly job has not yet reported.',
    form: 'unit',
    async produce(scene, node) {
      configure(node, {
        acl_datacenter: 'dc1',
        acl_default_policy: 'allow',
        acl_down_policy: 'allow',
        ui: true,
        addresses: { http: '0.0.0.0 unix:///opt/consul/http.sock' },
        recursors: [node.spareAddress],
        enable_local_script_checks: true,
      });
      const extras = {
        check: {
          name: 'updates',
          args: ['sh', '-c', 'echo 14 packages can be upgraded; exit 1'],
          interval: '10s',
        },
        watches: [{ type: 'services', args: ['/usr/local/bin/notify-chat'] }],
      };
      await node.write('extras.json', JSON.stringify(extras));
      await node.write('consul.hcl.rpmnew', '# server = true\ndata_dir = "/var/lib/consul"');
      await node.filter('INPUT', '-p tcp -m multiport --dports 8300:8302,8500 -j DROP');
      await node.filter('INPUT', '-p udp --dport 8301:8302 -j DROP');
      const upstream = await openSite(scene);
      for (const protocol of ['udp', 'tcp', 'udp']) {
        const rule = `OUTPUT -d 127.0.0.1 -p ${protocol} --dport 53 -j REDIRECT --to-ports 8600`;
        await change(node, `iptables -t nat -A ${rule}`, `iptables -t nat -D ${rule}`);
      }
      await askLocallyFirst(node, upstream);
      await serve(node, WEB_PORT, '127.0.0.1');
      await announce(
        node,
        {
          Name: 'admin',
          Address: '127.0.0.1',
          Port: WEB_PORT,
          Check: { TCP: `127.0.0.1:${WEB_PORT}`, Interval: '10s' },
        },
        { Name: 'nightly-export', Check: { TTL: '25h' } },
      );
      await node.run(`curl -fsS --noproxy '*' http://intranet.corp.test:${BYSTANDER_PORT}/health`);
      return await allWork(callByName(node, urlOfService('admin')));
    },
  },
];
