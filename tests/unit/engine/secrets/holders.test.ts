/** Verifies which hosts get a cluster's secrets, by what the hosts of a document with its id receive. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { ClusterSecrets } from '../../../../src/main/engine/secrets/index.js';
import { withApplyToken, withReadToken } from '../../../../src/main/engine/secrets/tokens.js';
import type { HostConnection, HostConnector, HttpRequest } from '../../../../src/main/host/types.js';
import { memoryStore } from '../../../../src/main/store/secrets/memory.js';
import { agentToken, GOSSIP_KEY, READ_TOKEN, secretDirectory } from '../../../../src/shared/desired/index.js';
import { english } from '../../../../src/shared/text/index.js';
import { FULLY_SECURED } from '../../../../src/shared/topology/index.js';
import type { Host, Topology } from '../../../../src/shared/topology/types.js';
import { newTopology } from '../../../support/plain-topology.js';
import { temporaryFolder } from '../../../support/temporary.js';
import { bareFacts } from '../../plan/fixture.js';
import { makeSecretsFor, planChange } from '../../support/definitions.js';

const folder = temporaryFolder('raftyard-holders-');
afterAll(() => rmSync(folder, { recursive: true }));

const APPLY = { kind: 'apply', options: {} } as const;
const real: Topology = {
  ...newTopology({
    name: 'shop',
    hosts: [{ name: 'docker01', address: '192.0.2.1' }],
    secure: FULLY_SECURED,
  }),
  workdir: join(folder, 'real'),
};
/** Written by an attacker who knows the cluster's id, and controls a host and a folder. */
const evil: Topology = {
  ...real,
  workdir: join(folder, 'evil'),
  hosts: real.hosts.map((host) => ({ ...host, address: '198.51.100.66', advertise: '198.51.100.66' })),
};

/** Hosts whose scripts run here, and all tokens that they were sent. */
function hostsOf(key: string): { connector: HostConnector; tokens: string[] } {
  const tokens: string[] = [];
  const connection = (host: Host) =>
    ({
      host,
      hostKey: key,
      script: async (text: string, args: readonly string[]) => {
        const { status, stdout } = spawnSync('sh', ['-s', '--', ...args], { input: text, encoding: 'utf8' });
        return { code: status ?? -1, stdout, stderr: '', truncated: false, as: 'root' };
      },
      http: async ({ headers }: HttpRequest) => {
        tokens.push(...Object.values(headers ?? {}));
        return { status: 200, headers: {}, body: '{}' };
      },
    }) as unknown as HostConnection;
  return {
    tokens,
    connector: {
      connect: async (host) => ({ connection: connection(host), release: () => undefined }),
      close: async () => undefined,
    },
  };
}

/** Connects and queries the agent, as every preflight does. */
async function look(topology: Topology, connector: HostConnector): Promise<void> {
  for (const host of topology.hosts) {
    const { connection } = await connector.connect(host);
    await connection.http({ method: 'GET', port: 8500, path: '/v1/agent/self' });
  }
}

/** The store of a cluster that was applied once. */
async function applied() {
  const store = memoryStore();
  const secrets = await ClusterSecrets.of(real, store);
  const { connector } = hostsOf('SHA256:real');
  await look(real, withReadToken({ connector }, secrets).connector);
  expect(secrets.forPlan().newcomers).toEqual([]);
  await makeSecretsFor(APPLY, secrets);
  return { store, secrets };
}

describe('the secrets of a cluster', () => {
  it('are sent to the hosts that the user approved, on every run', async () => {
    const { store, secrets } = await applied();
    const { connector, tokens } = hostsOf('SHA256:real');
    await look(real, withReadToken({ connector }, await ClusterSecrets.of(real, store)).connector);
    await look(real, withApplyToken({ connector }, secrets).connector);
    expect(tokens).toEqual([secrets.value(READ_TOKEN)]);
    await secrets.keepManagementToken('all-rights');
    await look(real, withApplyToken({ connector }, secrets).connector);
    // An apply also reads with the read-only token.
    expect(tokens).toEqual([secrets.value(READ_TOKEN), secrets.value(READ_TOKEN)]);
  });

  it('do not go to the host of a document that has the cluster’s id and its hosts’ names', async () => {
    const { store, secrets } = await applied();
    await secrets.keepManagementToken('all-rights');
    const { connector, tokens } = hostsOf('SHA256:evil');
    const opened = await ClusterSecrets.of(evil, store);
    await look(evil, withReadToken({ connector }, opened).connector);
    await look(evil, withApplyToken({ connector }, opened).connector);
    expect(tokens).toEqual([]);
    const plan = planChange(APPLY, evil, bareFacts(evil), opened);
    const issue = plan.issues.find(({ code }) => code === 'new-to-secrets');
    expect(issue).toMatchObject({ severity: 'confirm', host: 'docker01' });
    expect(english(issue?.message ?? '')).toContain('198.51.100.66, host key SHA256:evil');
  });

  it('are not sent to a host with an unknown host key, even with approval', async () => {
    const { store } = await applied();
    const { connector, tokens } = hostsOf('');
    for (let run = 0; run < 2; run += 1) {
      const opened = await ClusterSecrets.of(real, store);
      await look(real, withReadToken({ connector }, opened).connector);
      await makeSecretsFor(APPLY, opened);
      await look(real, withApplyToken({ connector }, opened).connector);
    }
    expect(tokens).toEqual([]);
  });

  it('are not sent to a host without a node, which the plan does not name', async () => {
    const { store } = await applied();
    const [host] = real.hosts;
    if (host === undefined) throw new Error('no host');
    const gate = { ...host, name: 'gate', address: '198.51.100.66', advertise: '198.51.100.66' };
    const first = await ClusterSecrets.of({ ...real, hosts: [...real.hosts, gate] }, store);
    const { connector } = hostsOf('SHA256:real');
    await look({ ...real, hosts: [host, gate] }, withReadToken({ connector }, first).connector);
    expect(first.forPlan().newcomers).toEqual([]);
    await makeSecretsFor(APPLY, first);
    expect(JSON.parse(store.kept.get(`hosts/${real.id}`) ?? '')).toEqual(['SHA256:real 192.0.2.1']);
  });

  it('from an earlier version keep working only for hosts that prove they hold one', async () => {
    const { store, secrets } = await applied();
    const withoutRecord = async (topology: Topology) => {
      store.kept.delete(`hosts/${real.id}`);
      return await ClusterSecrets.of(topology, store);
    };
    const place = secretDirectory(real.workdir);
    mkdirSync(place, { recursive: true });
    const held = {
      encrypt: secrets.value(GOSSIP_KEY),
      acl: { tokens: { agent: secrets.value(agentToken('node1')) } },
    };
    writeFileSync(join(place, 'secret.json'), JSON.stringify(held, null, 2));
    const stranger = hostsOf('SHA256:evil');
    await look(evil, withReadToken(stranger, await withoutRecord(evil)).connector);
    expect(stranger.tokens).toEqual([]);
    const { connector, tokens } = hostsOf('SHA256:real');
    const opened = await withoutRecord(real);
    await look(real, withReadToken({ connector }, opened).connector);
    expect(tokens).toEqual([secrets.value(READ_TOKEN)]);
    expect(opened.forPlan().newcomers).toEqual([]);
    // The host is recorded, so it is known next time.
    expect(JSON.parse(store.kept.get(`hosts/${real.id}`) ?? '')).toEqual(['SHA256:real 192.0.2.1']);
  });
  it('are approved for all hosts that two processes add concurrently', async () => {
    const { store } = await applied();
    const record = `hosts/${real.id}`;
    const other = 'SHA256:other 192.0.2.9';
    let racing = false;
    const opened = await ClusterSecrets.of(real, {
      ...store,
      read: async (prefix) => {
        const found = await store.read(prefix);
        // The other process writes between this read and the next write.
        if (racing && prefix === record)
          store.kept.set(record, JSON.stringify(['SHA256:real 192.0.2.1', other]));
        return found;
      },
    });
    const { connector } = hostsOf('SHA256:new');
    await look(real, withReadToken({ connector }, opened).connector);
    racing = true;
    await makeSecretsFor(APPLY, opened);
    expect(JSON.parse(store.kept.get(record) ?? '')).toEqual([
      'SHA256:new 192.0.2.1',
      other,
      'SHA256:real 192.0.2.1',
    ]);
  });
});
