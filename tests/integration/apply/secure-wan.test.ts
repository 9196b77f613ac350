/** Two fully secured datacenters: adding the second to a running cluster, deploying both at once, and removing the second. */

import { randomUUID } from 'node:crypto';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { putToken } from '../../../src/main/engine/acl/write.js';
import type { ClusterSecrets } from '../../../src/main/engine/index.js';
import { accessorOf } from '../../../src/main/engine/secrets/tokens.js';
import { setMaintenance } from '../../../src/main/operations/maintenance/mode.js';
import { memoryStore } from '../../../src/main/store/secrets/memory.js';
import { agentToken, MANAGEMENT_TOKEN, READ_TOKEN, WRITE_TOKEN } from '../../../src/shared/desired/index.js';
import type { Topology } from '../../../src/shared/topology/types.js';
import { reaches } from '../../../src/shared/values/index.js';
import { withFirewalld, withSteadyLeader } from '../../support/shortcuts.js';
import { putKey } from '../support/keys.js';
import {
  applyTo,
  bareHosts,
  consulVersion,
  destroyAll,
  rangeDocument,
  rootScript,
  SHORT_TIMERS,
  sharedContext,
  statusOf,
  traces,
  until,
} from '../support/range.js';
import { ALL, asking, changesLeft, kinds, secretsFor, withEast } from '../support/secured.js';
import { afterEarlierSteps } from '../support/steps.js';

withFirewalld();
withSteadyLeader();

let both: Topology;
let withoutEast: Topology;
let before: string;
beforeAll(async () => {
  both = withEast(await rangeDocument({ ...ALL, ...SHORT_TIMERS }));
  withoutEast = { ...both, datacenters: both.datacenters.slice(0, 1) };
  await bareHosts(both);
  before = await traces(both, 'docker03');
}, 240_000);
afterAll(async () => {
  await bareHosts(both);
}, 120_000);

/** Asks the east through the first datacenter's agent: forwarded over WAN, encrypted, with a token that both know. */
async function forwarded(secrets: ClusterSecrets): Promise<string> {
  const kv = (command: string): Promise<string> =>
    rootScript(
      both,
      'docker01',
      `docker exec -e CONSUL_HTTP_TOKEN='${secrets.token(WRITE_TOKEN)}' consul01 consul kv ${command}`,
    );
  await kv('put -datacenter=east raftyard/there yes');
  return await kv('get -datacenter=east raftyard/there');
}

/** Asserts that both datacenters are healthy, and deny requests without a token. */
async function secured(secrets: ClusterSecrets): Promise<void> {
  const { problems, datacenters } = await statusOf(both, secrets);
  expect(problems).toEqual([]);
  expect(datacenters.filter(({ leader }) => leader !== null).map(({ name }) => name)).toEqual([
    'dc1',
    'east',
  ]);
  expect(await changesLeft(both, secrets)).toBe(0);
  for (const host of ['docker01', 'docker03']) {
    await expect(asking(both, host, null, (api) => api.self())).rejects.toThrow(/403/);
    await expect(
      asking(both, host, secrets.token(READ_TOKEN), (_api, connection) => putKey(connection, 'a', 'b')),
    ).rejects.toThrow(/403/);
    const self = await asking(both, host, secrets.token(READ_TOKEN), (api) => api.self());
    expect(self.acl).toMatchObject({ enabled: true, deny: true });
    expect(self.tls).toMatchObject({ verifyIncoming: true, verifyServerHostname: true });
  }
  expect(await forwarded(secrets)).toBe('yes');
}

describe('two fully secured datacenters', () => {
  beforeEach(afterEarlierSteps);
  const store = memoryStore();

  it('adds the second while the first is running, with its own certificates and the first one’s tokens', async () => {
    const one: Topology = {
      ...both,
      hosts: both.hosts.slice(0, 2),
      datacenters: both.datacenters.slice(0, 1),
    };
    const first = await secretsFor(one, store);
    const raised = await applyTo(one, { secrets: first });
    expect(raised.summary.failed).toEqual([]);
    const management = first.token(MANAGEMENT_TOKEN);
    const startOfFirst = () =>
      rootScript(one, 'docker01', "docker inspect -f '{{.State.StartedAt}}' consul01");
    const started = await startOfFirst();

    const secrets = await secretsFor(both, store);
    const { summary, plan } = await applyTo(both, { secrets });
    expect(summary.failed).toEqual([]);
    expect(summary.result).toBe('done');
    // The management token is kept, and no server is re-created.
    expect(secrets.token(MANAGEMENT_TOKEN)).toBe(management);
    expect(kinds(plan.steps, 'container-replace').map(({ node }) => node)).toEqual([]);
    expect(await startOfFirst()).toBe(started);
    await secured(secrets);
    const consulOn = (n: number, command: string) =>
      rootScript(
        both,
        `docker0${n}`,
        `docker exec -e CONSUL_HTTP_TOKEN=${management} consul0${n} consul ${command}`,
      );
    expect(await consulOn(3, 'kv get raftyard/there')).toBe('yes');
    // Over WAN gossip, through closed firewalls.
    for (const n of [1, 2])
      expect((await consulOn(n, 'members -wan')).match(/^\S+(?=\s.*alive)/gm)).toEqual([
        'node1.dc1',
        'node2.dc1',
        'node3.east',
      ]);
  }, 300_000);

  it('toggles maintenance for a service in the second datacenter, and keeps no token for it', async () => {
    const secrets = await secretsFor(both, store);
    const register = `consul services register -name web`;
    await rootScript(
      both,
      'docker03',
      `docker exec -e CONSUL_HTTP_TOKEN='${secrets.token(WRITE_TOKEN)}' consul03 ${register}`,
    );
    const tokens = async (): Promise<number> =>
      (await asking(both, 'docker01', secrets.token(MANAGEMENT_TOKEN), (api) => api.aclTokens())).length;
    const count = await tokens();
    for (const on of [true, false]) {
      const request = { node: 'node3', service: 'web', on, reason: '' };
      const done = await setMaintenance(both, request, sharedContext(both), secrets);
      expect(done).toMatchObject({ changed: true, told: true });
    }
    expect(await tokens()).toBe(count);
  });

  it('resets the tokens in both, also if the second has missed a deletion', {
    tags: ['further'],
    timeout: 500_000,
  }, async () => {
    const secrets = await secretsFor(both, store);
    const worksInEast = (token: string | null): Promise<boolean> =>
      asking(both, 'docker03', token, async (api) => (await api.aclSelf()) !== null);
    const [old, missed] = [secrets.token(WRITE_TOKEN), randomUUID()];
    const marker = randomUUID();
    await rootScript(both, 'docker03', 'docker pause consul03');
    await asking(both, 'docker01', secrets.token(MANAGEMENT_TOKEN), async (api) => {
      // The first write ends the request for changes that the second datacenter has left open.
      await api.aclPutToken({ accessor: randomUUID(), description: 'unused', policies: [] }, false);
      const { description = '', policies = [] } =
        (await api.aclToken(accessorOf(both.id, WRITE_TOKEN))) ?? {};
      // A token that changes in more than its secret is the harder case. Its repair needs a Consul that lists secrets.
      const changed = reaches(consulVersion(), '1.10.0') ? '' : description;
      await putToken(api, both.id, { name: WRITE_TOKEN, secret: missed, description: changed, policies });
      await api.aclPutToken(
        { accessor: randomUUID(), secret: marker, description: 'marker', policies: [] },
        false,
      );
    }).finally(() => rootScript(both, 'docker03', 'docker unpause consul03'));
    await until(
      'the second datacenter has replicated the changes, or refused them',
      60_000,
      async () =>
        (await worksInEast(marker)) ||
        (await rootScript(both, 'docker03', 'docker logs consul03 2>&1')).includes(
          'SecretID field is immutable',
        ),
    );
    expect(await worksInEast(old)).toBe(true);

    const { summary } = await applyTo(both, { secrets, asked: 'reset-acl' });
    expect(summary).toMatchObject({ result: 'done', failed: [] });
    expect([await worksInEast(old), await worksInEast(missed)]).toEqual([false, false]);
    await secured(secrets);
  });

  it('destroys both cleanly, and deploys both in one apply', {
    tags: ['further'],
    timeout: 300_000,
  }, async () => {
    expect((await destroyAll(both)).result).toBe('done');
    expect(await traces(both, 'docker03')).toBe(before);
    const secrets = await secretsFor(both, store);
    const { summary } = await applyTo(both, { secrets });
    expect(summary.failed).toEqual([]);
    await secured(secrets);
  });

  /** Applies a document with the keys of the cluster; nothing is left to do afterwards. */
  async function applySecured(topology: Topology): Promise<void> {
    const secrets = await secretsFor(topology, store);
    expect((await applyTo(topology, { secrets })).summary).toMatchObject({ result: 'done', failed: [] });
    expect((await statusOf(topology, secrets)).problems).toEqual([]);
    expect(await changesLeft(topology, secrets)).toBe(0);
  }
  const tokenOf = async (node: string) => {
    const secrets = await secretsFor(withoutEast, store);
    const accessor = accessorOf(withoutEast.id, agentToken(node));
    return await asking(withoutEast, 'docker01', secrets.token(MANAGEMENT_TOKEN), (api) =>
      api.aclToken(accessor),
    );
  };

  it('removes one datacenter, deletes its token and cleans up its host', async () => {
    expect(await tokenOf('node3')).not.toBeNull();
    await applySecured(withoutEast);
    expect(await tokenOf('node3')).toBeNull();
    expect(await rootScript(both, 'docker03', 'docker ps -aq; docker volume ls -q; ls /opt')).toBe('');
  });

  it('removes a server', async () => {
    await applySecured({
      ...withoutEast,
      datacenters: withoutEast.datacenters.map((datacenter) => ({
        ...datacenter,
        nodes: datacenter.nodes.slice(0, 1),
      })),
    });
    expect(await tokenOf('node2')).toBeNull();
  });
});
