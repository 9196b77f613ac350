/** An export deploys the whole default cluster, and Raftyard can take it over. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, onTestFinished } from 'vitest';
import { TUNNEL_SCRIPT } from '../../../src/shared/export/tunnel-steps.js';
import type { Plan } from '../../../src/shared/plan/types.js';
import { withFirewalld } from '../../support/shortcuts.js';
import { STOP_OUTSIDE, startOutside } from '../support/names.js';
import { install } from '../support/packages.js';
import { nothingChanged } from '../support/playbook.js';
import { bareHosts, CONSUL, outer, range, rootScript, until } from '../support/range.js';
import {
  installWireguardGo,
  offerTools,
  peersOn,
  publicKeyOn,
  removeWireguard,
} from '../support/wireguard.js';
import { ON_HOST, Operator } from './by-readme.js';

withFirewalld();

const [FIRST, SECOND] = ['docker01', 'docker02'];

let operator: Operator;
const on = (host: string, script: string): Promise<string> => rootScript(operator.topology, host, script);
const everywhere = (script: string) => Promise.all(operator.hosts.map((host) => on(host, script)));

beforeEach(() => {
  operator = new Operator();
});
afterEach(async () => {
  await everywhere(`${STOP_OUTSIDE}; rm -rf ${ON_HOST} /root/*-secrets
[ ! -e /root/resolv.conf ] || { cat /root/resolv.conf >/etc/resolv.conf; rm /root/resolv.conf; }`);
  await bareHosts(operator.topology);
});

async function withDiscovery(hosts: number, ...options: string[]): Promise<void> {
  await operator.init(hosts, '--service-discovery', ...options);
  const upstream = operator.topology.hosts[0]?.advertise ?? '';
  await on(FIRST, `${STOP_OUTSIDE}; ${startOutside(upstream)}`);
  await everywhere(`cp /etc/resolv.conf /root; echo nameserver ${upstream} >/etc/resolv.conf`);
}

const startWeb = () =>
  on(
    SECOND,
    `docker run -d --name web --restart always --stop-timeout 0 -p 8080:80 -l SERVICE_NAME=web --entrypoint sh ${CONSUL} -c 'echo hello >/tmp/index.html; exec httpd -f -h /tmp'`,
  );

/** In the stand-in image of Consul 1.8, only nslookup can resolve a name. */
const FETCH =
  'wget -qO- "http://$(nslookup -type=a web.service.consul | sed -n "/^Name:/{n;s/^Address: *//p}"):8080"';

const reachesWeb = (withinMs = 30_000) =>
  until('a container to reach web by name', withinMs, async () => {
    const request = `docker run --rm --entrypoint sh ${CONSUL} -c '${FETCH}'`;
    return (await on(FIRST, request)) === 'hello';
  });

const tokens = (): Record<string, string> =>
  Object.fromEntries(
    readFileSync(join(operator.secrets, '_cluster/tokens'), 'utf8')
      .trim()
      .split('\n')
      .map((line) => line.split(' ')),
  );

const api = (path: string, method = 'GET', token = 'acl-management'): Promise<string> =>
  on(FIRST, `curl -s -X ${method} -H 'X-Consul-Token: ${tokens()[token]}' http://127.0.0.1:8500/v1/${path}`);

const STARTS = "docker inspect -f '{{.Name}} {{.State.StartedAt}}' $(docker ps -q) | sort";
const FINGERPRINT = `${STARTS}; find /opt/consul/.secret -type f -exec sha256sum {} + | sort`;

async function expectSecretsKept(): Promise<void> {
  for (const secret of Object.values(tokens())) expect(operator.printed).not.toContain(secret);
  const search = `grep -rlsF -D skip ${tokens()['acl-management']} /opt /etc /run/consul-* /root/host-secrets /var/log || true`;
  expect((await everywhere(search)).join('')).toBe('');
  const all: { Description: string; Policies: { Name: string }[] }[] = JSON.parse(await api('acl/tokens'));
  expect(all.filter(({ Policies }) => Policies[0]?.Name === 'global-management')).toMatchObject([
    { Description: 'Raftyard: management' },
  ]);
}

/** @param kinds the kinds of steps that the first plan has, apart from checks */
async function takeOver(kinds: readonly string[] = []): Promise<void> {
  const before = await everywhere(FINGERPRINT);
  await operator.must('status', operator.file);
  const { plan }: { plan: Plan } = JSON.parse(
    (await operator.unlocked('plan', operator.file, '--json')).stdout,
  );
  const changes = plan.steps.filter(({ action }) => !['quorum', ...kinds].includes(action.kind));
  expect(changes.map(({ host, title, before }) => [host, title, before])).toEqual([]);
  await operator.must('apply', operator.file, '--yes');
  expect(await everywhere(FINGERPRINT)).toEqual(before);
}

async function refused(step: number, host: string, reason: string): Promise<void> {
  const state = () =>
    on(host, 'docker ps -aq; find /opt -type f -exec sha256sum {} + | grep -v /state/ | sort');
  const before = await state();
  expect(await operator.attempt(step, host)).toEqual({ code: 1, output: expect.stringContaining(reason) });
  expect(await state()).toBe(before);
}

async function survivesPowerCut(): Promise<void> {
  const hosts = range.hosts.slice(0, 3).map(({ container }) => outer.getContainer(container));
  await Promise.all(hosts.map((host) => host.kill()));
  await Promise.all(hosts.map((host) => host.wait().then(() => host.start())));
  await reachesWeb(240_000);
}

it('deploys the default cluster with the scripts alone', async () => {
  await withDiscovery(3);
  await operator.export('scripts');
  expect(operator.steps).toHaveLength(4);
  await refused(1, SECOND, 'There are no secrets');
  await operator.handOutSecrets();
  await refused(2, FIRST, "Run the step 'start'");
  await operator.follow([1]);
  await refused(3, SECOND, 'consul-cluster.sh has not run yet');
  await refused(4, SECOND, "Run the step 'join'");
  expect(await operator.follow([2, 3, 4])).toContain('A container resolves consul.service.consul');
  await startWeb();
  await reachesWeb();
  await on(SECOND, '/opt/consul/redeploy --last --wait 1 web docker restart web');
  await reachesWeb();
  for (const server of operator.hosts)
    await on(
      server,
      'ls /opt/consul/snapshots/*.snap /var/lib/docker/volumes/*/_data/raft/snapshots/*/state.bin',
    );
  await expectSecretsKept();

  const before = await on(FIRST, FINGERPRINT);
  expect(await operator.follow([1, 2, 3, 4], [FIRST])).not.toContain('changed: ');
  expect(await on(FIRST, FINGERPRINT)).toBe(before);
  await takeOver();

  const { AccessorID } = JSON.parse(await api('acl/token/self', 'GET', 'acl-write'));
  await api(`acl/token/${AccessorID}`, 'DELETE');
  await refused(2, FIRST, 'The token acl-write was deleted');
  await operator.must('acl-reset', operator.file, '--yes');
  for (const step of [1, 2, 3]) await refused(step, FIRST, 'These secrets are outdated');
}, 840_000);

it.each(['scripts', 'ansible'])('deploys it in the tunnel with %s', { timeout: 840_000 }, async (format) => {
  await withDiscovery(2, '--servers', '1');
  operator.set(['tunnel'], true);
  onTestFinished(async () => void (await Promise.all(operator.hosts.map(removeWireguard))));
  await installWireguardGo(operator.topology);
  await offerTools(operator.topology);
  await operator.export(format);
  await operator.handOutSecrets();
  if (format === 'ansible') {
    await operator.play();
    expect((await operator.play()).recap).toEqual(nothingChanged(2));
  } else {
    await refused(1, FIRST, 'The tunnel is not running');
    const lines = await everywhere(`sh ${ON_HOST}/${TUNNEL_SCRIPT} key`);
    await everywhere(`sh ${ON_HOST}/${TUNNEL_SCRIPT} start ${lines.join(' ')}`);
    await operator.follow([1, 2, 3, 4]);
  }
  await startWeb();
  await reachesWeb();
  const key = await publicKeyOn(SECOND, operator.topology);
  expect((await operator.must('status', operator.file)).text).toContain('and that of the services');
  await takeOver();
  expect(await peersOn(FIRST, operator.topology)).toEqual([key]);
});

const COMPOSE_PACKAGES =
  `attr certifi chardet charset-normalizer distro distutils docker dockerpty docopt dotenv idna jsonschema lib2to3
  pkg-resources pyrsistent requests six texttable urllib3 websocket yaml`
    .split(/\s+/)
    .map((name) => `python3-${name}`)
    .concat('libyaml-0-2', 'docker-compose');

for (const format of ['ansible', 'compose'])
  it(`deploys it with ${format}, with an application and a service on a busy client`, async () => {
    await withDiscovery(2, '--servers', '1');
    operator.set(['applications'], [{ name: 'shop', hosts: [SECOND], group: 'docker' }]);
    operator.set(['datacenters', 0, 'nodes', 1, 'services'], [{ name: 'db', port: 5432 }]);
    await startWeb();
    const web = await on(SECOND, STARTS);
    await operator.export(format);
    await operator.handOutSecrets();
    if (format === 'ansible') {
      await operator.play('--check');
      expect(await everywhere('ls /opt')).toEqual(['', '']);
      await operator.play('-vvv');
      expect((await operator.play()).recap).toEqual(nothingChanged(2));
    } else {
      await Promise.all(operator.hosts.map((host) => install(operator.topology, host, ...COMPOSE_PACKAGES)));
      await operator.follow([1, 2, 3, 4]);
      expect(await operator.follow([1, 2, 3, 4])).not.toContain('changed: ');
      const services = `docker ps --format '{{.Label "com.docker.compose.service"}}' | sort | xargs`;
      expect(await on(FIRST, services)).toBe('consul registrar resolver');
    }
    await reachesWeb();
    expect(await on(SECOND, STARTS)).toContain(web);
    await expectSecretsKept();
    // The host stays opted in although it is idle now.
    await on(SECOND, 'docker rm -f web');
    // Compose needs no consul-start.sh.
    await takeOver(format === 'compose' ? ['record', 'file'] : []);
  }, 840_000);

it('leaves a cluster that survives a power cut, and that destroy removes', async () => {
  await withDiscovery(3);
  await operator.export('scripts');
  await operator.handOutSecrets();
  await operator.follow([1, 2, 3, 4]);
  await startWeb();
  await survivesPowerCut();
  await on(SECOND, 'docker rm -f web');
  await everywhere(`sh ${ON_HOST}/consul-dns.sh --undo`);
  await operator.must('destroy', operator.file, '--yes', '--no-snapshot');
  const left = await everywhere(
    `docker ps -aq; find /opt -mindepth 1; find /etc -name '*${operator.topology.id.slice(0, 8)}*'`,
  );
  expect(left).toEqual(['', '', '']);
}, 840_000);

it('lets Raftyard into a cluster that was started with its own gossip key', async () => {
  await operator.init(2, '--servers', '1');
  // The documents of earlier releases have no private ports.
  operator.set(['privatePorts'], []);
  await operator.export('scripts');
  const certificates = join(operator.folder, 'certificates');
  await operator.must('secrets', 'certificates', operator.file, '--out', certificates);
  for (const host of operator.hosts) await operator.copy(join(certificates, host), host, `${ON_HOST}/tls`);
  // These are the commands in the READMEs of earlier releases.
  const key = await on(FIRST, `docker run --rm ${CONSUL} keygen`);
  await everywhere(`set -e; cd ${ON_HOST}; (umask 077; echo ${key} >gossip.key)
mkdir -p /opt/consul; cp consul-start.sh /opt/consul/
CONSUL_GOSSIP_KEY_FILE=gossip.key CONSUL_TLS_DIR=tls /opt/consul/consul-start.sh`);
  await until('a leader', 60_000, async () =>
    (await on(FIRST, 'curl -s 127.0.0.1:8500/v1/status/leader')).includes(':'),
  );
  const server = await on(FIRST, STARTS);

  expect((await operator.unlocked('plan', operator.file)).text).toContain('secrets reclaim');
  await operator.must('secrets', 'reclaim', operator.file, '--confirm', operator.topology.name);
  await operator.must('apply', operator.file, '--yes');
  await operator.must('status', operator.file);
  expect(await on(FIRST, `grep -qF ${key} /opt/consul/.secret/agent/secret.json && ${STARTS}`)).toBe(server);
}, 400_000);
