/** `config`, Consul's own service definitions and `logLimit` on real agents. */
import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import type { ClusterSecrets } from '../../../src/main/engine/secrets/index.js';
import { importCluster } from '../../../src/main/features/import/index.js';
import { MANAGEMENT_TOKEN } from '../../../src/shared/desired/index.js';
import { renderMessages } from '../../../src/shared/text/index.js';
import { readServiceFile } from '../../../src/shared/topology/agent-config/paste.js';
import type { ConsulConfig } from '../../../src/shared/topology/agent-config/values.js';
import { addServices, readTopology, serialiseTopology } from '../../../src/shared/topology/index.js';
import type { Topology } from '../../../src/shared/topology/types.js';
import { plainConfigFiles } from '../support/config-files.js';
import {
  applyTo,
  bareHosts,
  CONSUL,
  destroyAll,
  planFor,
  RESTART_DOCKER,
  rangeDocument,
  rootScript,
  sharedContext,
  traces,
  until,
} from '../support/range.js';
import { ALL, asking, changesLeft, kinds, secretsFor } from '../support/secured.js';
import { afterEarlierSteps } from '../support/steps.js';

const HOST = 'docker01';
const CONFIG = {
  node_meta: { rack: 'a' },
  connect: { enabled: true },
  checks: [{ id: 'ssh', name: 'ssh', tcp: '127.0.0.1:22', interval: '10s' }],
};

let bare: Topology;
let cluster: Topology;
let secrets: ClusterSecrets;
let untouched: string;

const sh = (script: string): Promise<string> => rootScript(bare, HOST, script);
const get = async (path: string): Promise<unknown> =>
  JSON.parse(await sh(`curl -sf http://127.0.0.1:8500/v1/${path}`));
const ask = (method: 'GET' | 'PUT', path: string, body?: string) =>
  asking(cluster, HOST, secrets.token(MANAGEMENT_TOKEN), (_api, connection) =>
    connection.http({
      method,
      address: '127.0.0.1',
      port: 8500,
      path: `/v1/${path}`,
      ...(body === undefined ? {} : { body }),
    }),
  );
const started = (): Promise<string> => sh(`docker inspect -f '{{.Id}} {{.State.StartedAt}}' consul01`);
const logConfig = async (): Promise<unknown> =>
  JSON.parse(await sh(`docker inspect -f '{{json .HostConfig.LogConfig}}' consul01`));
/** Without the state file and the revision, which record a failed run too. */
const files = (): Promise<string> =>
  sh(
    `find /opt/consul -type f ! -name state.json ! -name revision.json | sort | xargs sha256sum; docker ps -a --format '{{.Names}}'`,
  );
const configured = (config: ConsulConfig): Topology => ({ ...cluster, config: { ...CONFIG, ...config } });

/** Applies a document, which has to succeed and leave nothing to do. */
async function applied(topology: Topology) {
  const { plan, summary } = await applyTo(topology, { secrets });
  expect(summary.failed).toEqual([]);
  expect(await changesLeft(topology, secrets)).toBe(0);
  return plan;
}

beforeAll(async () => {
  const three = await rangeDocument();
  bare = {
    ...three,
    hosts: three.hosts.slice(0, 1),
    datacenters: three.datacenters.map((datacenter) => ({
      ...datacenter,
      nodes: datacenter.nodes.slice(0, 1),
    })),
  };
  const services = [
    ...readServiceFile(readFileSync('tests/fixtures/service-files/common.json', 'utf8')).services,
    { name: 'meshed', port: 8080, connect: { sidecar_service: {} } },
  ];
  const text = serialiseTopology({ ...bare, ...ALL, config: CONFIG, logLimit: '50MB' });
  const { topology, findings } = readTopology(addServices(text, { datacenter: 0, node: 0 }, services));
  if (topology === undefined) throw new Error(JSON.stringify(renderMessages(findings)));
  cluster = topology;
  secrets = await secretsFor(cluster);
  await bareHosts(bare);
  untouched = await traces(bare, HOST);
}, 240_000);
afterAll(async () => await bareHosts(bare), 120_000);

describe('a secured agent with config', () => {
  beforeEach(afterEarlierSteps);

  it('starts with its settings, a limited log, and Consul’s own service definitions', async () => {
    await applied(cluster);
    await until(
      'the sidecar and the node’s check are registered',
      60_000,
      async () =>
        /meshed-sidecar-proxy/.test(JSON.stringify(await get('catalog/services'))) &&
        /"CheckID":"ssh"/.test(JSON.stringify(await get('health/node/node1'))),
    );
    expect(await get('catalog/node/node1')).toMatchObject({
      Node: { Meta: { rack: 'a' } },
      Services: {
        weights: { Weights: { Passing: 10 } },
        override: { EnableTagOverride: true },
        'n1:api:8443': {},
      },
    });
    expect(await get('health/checks/named')).toMatchObject([{ Name: 'Heartbeat', Status: 'passing' }]);
    expect(await get('health/checks/grpc')).toMatchObject([{ Type: 'grpc' }]);
    expect(await logConfig()).toEqual({ Type: 'json-file', Config: { 'max-size': '10m', 'max-file': '5' } });
  }, 240_000);

  it('is not touched if Consul rejects a key, and reloads one that it accepts', async () => {
    const before = [await started(), await files()];
    const { summary } = await applyTo(configured({ limits: { http_max_conns: 1 } }), { secrets });
    expect(summary).toMatchObject({ result: 'failed', changed: 0 });
    expect(summary.failed[0]?.error.message).toMatch(/rejects the configuration of node1: .*http_max_conns/);
    expect([await started(), await files()]).toEqual(before);

    await applied(configured({ node_meta: { rack: 'b' } }));
    expect(JSON.parse((await ask('GET', 'agent/self')).body)).toMatchObject({ Meta: { rack: 'b' } });
    expect(await started()).toBe(before[0]);
  }, 240_000);

  it('keeps its files if Consul rejects them only on reload', async () => {
    const settings = 'cat /opt/consul/config/raftyard-settings.json';
    const before = await sh(settings);
    const { summary } = await applyTo(
      { ...configured({ watches: [{ type: 'none' }] }), scriptChecks: true },
      { secrets },
    );
    expect(summary.failed[0]?.error.message).toContain('the previous configuration was restored');
    expect(await sh(settings)).toBe(before);
    await applied(cluster);
  }, 240_000);

  it('validates user-supplied files on the host together with its own', async () => {
    await sh(`echo 'no_such_key = 1' >/opt/consul/config/mine.hcl`);
    const { summary } = await applyTo(configured({ log_level: 'warn' }), { secrets });
    await sh('rm /opt/consul/config/mine.hcl');
    expect(summary.failed[0]?.error.message).toMatch(/mine\.hcl.*no_such_key/);
  }, 240_000);

  it('raises the connection limit while all connections are in use', async () => {
    await applied(configured({ limits: { http_max_conns_per_client: 30 } }));
    const before = await started();
    await sh(
      `systemd-run --unit=hold-connections bash -c 'for i in $(seq 40); do exec {fd}<>/dev/tcp/127.0.0.1/8500; done; sleep 600'`,
    );
    try {
      await until(
        'the agent refuses connections',
        30_000,
        async () =>
          (await sh(
            `curl -s -o /dev/null -w '%{http_code}' http://127.0.0.1:8500/v1/status/leader || true`,
          )) !== '200',
      );
      await applied(configured({ limits: { http_max_conns_per_client: 1000 } }));
      expect(await started()).toBe(before);
    } finally {
      await sh('systemctl stop hold-connections');
    }
  }, 240_000);

  it('is re-created for a key that Consul reads only at start, and when that key is removed', async () => {
    const put = async (): Promise<number> => (await ask('PUT', 'kv/a', 'x'.repeat(200))).status;
    const plan = await applied(configured({ limits: { kv_max_value_size: 100 } }));
    expect(kinds(plan.steps, 'container-replace')).toHaveLength(1);
    expect(await put()).toBe(413);
    const { config: _, ...plain } = cluster;
    await applied(plain);
    expect(await put()).toBe(200);
    expect(await sh('LC_ALL=C ls /opt/consul/config')).toBe(plainConfigFiles());
    await applied(cluster);
  }, 400_000);

  it('leaves nothing after destroy', async () => {
    expect((await destroyAll(cluster)).result).toBe('done');
    expect(await traces(bare, HOST)).toBe(untouched);
  }, 120_000);
});

describe('on a host', () => {
  beforeEach(async () => await bareHosts(bare), 120_000);

  it('a log without a limit is reported, and the start script sets one', async () => {
    const { logLimit: _, ...old } = bare;
    await applyTo(old);
    expect((await planFor(old)).issues.map(({ code }) => code)).toContain('log-unlimited');
    expect((await applyTo({ ...old, logLimit: '1GB' })).summary.failed).toEqual([]);
    await sh('/opt/consul/consul-start.sh');
    expect(await logConfig()).toMatchObject({ Config: { 'max-size': '200m' } });
  }, 400_000);

  it('an engine with another log driver keeps it', async () => {
    const driver = (name: string): string =>
      `python3 -c 'import json,os;p="/etc/docker/daemon.json";c=json.load(open(p)) if os.path.exists(p) else {};c["log-driver"]="${name}";json.dump(c,open(p,"w"))'`;
    await sh(`cp -a /etc/docker /root/docker-before; ${driver('journald')}; ${RESTART_DOCKER}`);
    try {
      const topology = { ...bare, logLimit: '50MB', config: { log_level: 'warn' } };
      expect((await applyTo(topology)).summary.failed).toEqual([]);
      await sh('/opt/consul/consul-start.sh');
      expect(await logConfig()).toEqual({ Type: 'journald', Config: {} });
    } finally {
      await sh(`rm -r /etc/docker; mv /root/docker-before /etc/docker; ${RESTART_DOCKER}`);
    }
  }, 400_000);

  it('import carries the settings of a running agent, without its secrets', async () => {
    const key = Buffer.alloc(32, 7).toString('base64');
    await sh(`mkdir -p /opt/mine; printf '%s\\n' 'encrypt = "${key}"' 'limits { rpc_rate = 50 }' >/opt/mine/agent.hcl
      docker run -d --name mine --net=host -v /opt/mine:/etc/mine -e CONSUL_LOCAL_CONFIG='{"log_level":"warn"}' ${CONSUL} \\
        agent -server -bootstrap -advertise ${bare.hosts[0]?.advertise} -config-dir=/etc/mine -hcl='dns_config { node_ttl = "5s" }'`);
    try {
      await until('it answers', 60_000, async () =>
        (await sh('curl -s http://127.0.0.1:8500/v1/status/leader || true')).includes('8300'),
      );
      const { text, notes, errors } = renderMessages(await importCluster(bare.hosts, sharedContext(bare)));
      expect(errors).toEqual([]);
      expect(readTopology(text).topology?.config).toEqual({
        log_level: 'warn',
        limits: { rpc_rate: 50 },
        dns_config: { node_ttl: '5s' },
      });
      expect(notes.join('\n')).toMatch(/config omits .*: encrypt/);
      expect(text + notes.join()).not.toContain(key);
    } finally {
      await sh('docker rm -fv mine; rm -r /opt/mine');
    }
  }, 240_000);
});
