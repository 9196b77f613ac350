/** Tokens and catalog of a secured cluster through restores, a reset and a replaced machine, judged with an application's own token. */

import { randomUUID } from 'node:crypto';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { type ClusterSecrets, clusterPrefix } from '../../../src/main/engine/index.js';
import { saveSnapshot } from '../../../src/main/engine/snapshots/save.js';
import { scrapeCredentials } from '../../../src/main/operations/secrets/prometheus.js';
import { planRestore, type RestoreOptions } from '../../../src/main/operations/snapshot/restore.js';
import { previewOpenWork } from '../../../src/main/operations/snapshot/restore-record.js';
import { memoryStore } from '../../../src/main/store/secrets/memory.js';
import { readSnapshot } from '../../../src/main/store/snapshots/index.js';
import { applicationToken } from '../../../src/shared/capabilities/applications/desired/acl.js';
import { agentToken, MANAGEMENT_TOKEN } from '../../../src/shared/desired/index.js';
import { ArchivedCredentials } from '../../../src/shared/snapshots/archived-credentials.js';
import { english } from '../../../src/shared/text/index.js';
import type { Topology } from '../../../src/shared/topology/types.js';
import { restoreSnapshot } from '../../support/on-connections.js';
import { temporaryFolder } from '../../support/temporary.js';
import {
  applyTo,
  bareHosts,
  planFor,
  rangeDocument,
  rootScript,
  sharedContext,
  until,
} from '../support/range.js';
import { secretsIn } from '../support/secrets.js';
import { ALL, asking, changesLeft, kinds } from '../support/secured.js';
import { afterEarlierSteps } from '../support/steps.js';

const folder = temporaryFolder('raftyard-tokens-');
const file = (): string => join(folder, `${randomUUID()}.snap`);
const HOUR = 3600_000;
const APP = randomUUID();
/** A user's token that is revoked after the first snapshot. */
const LAPTOP = { accessor: randomUUID(), secret: randomUUID(), description: 'laptop' };

describe('the tokens of a secured cluster', () => {
  beforeEach(afterEarlierSteps);
  const store = memoryStore();
  let three: Topology;
  let topology: Topology;
  let secrets: ClusterSecrets;
  let first: string;
  /** A snapshot whose tokens the store has lost. */
  let unknown: string;
  let prometheus: string;
  /** The secrets of Raftyard's tokens in the first snapshot. */
  let inFirst: readonly string[];

  /** One server, and a client on each of these hosts. */
  const withClients = (clients: Readonly<Record<string, string>>): Topology => ({
    ...three,
    snapshotToken: true,
    applications: [
      {
        name: 'shop',
        hosts: ['docker01'],
        services: ['shop'],
        keys: { read: [], write: ['shop/'] },
        locks: false,
        readAgent: false,
      },
    ],
    datacenters: three.datacenters.map(({ name, nodes }) => ({
      name,
      nodes: nodes.flatMap((node, index) => {
        const client = clients[node.host];
        if (index === 0) return [node];
        return client === undefined
          ? []
          : [{ ...node, name: client, role: 'client' as const, bootstrap: false }];
      }),
    })),
  });
  const apply = async (asked?: 'reset-acl') => {
    secrets = await secretsIn(topology, store);
    const { plan, summary } = await applyTo(topology, { secrets, ...(asked && { asked }) });
    expect(summary.failed).toEqual([]);
    return plan;
  };
  const restore = async (archive: string, onPart: RestoreOptions['onPart'] = () => undefined) => {
    const context = sharedContext(topology);
    const planned = await planRestore(topology, archive, undefined, context, secrets);
    const options = { onPart, before: file() };
    return { ...planned, ...(await restoreSnapshot(topology, planned, context, secrets, options)) };
  };
  const scrapeToken = async (): Promise<string> =>
    (await scrapeCredentials(topology, sharedContext(topology), secrets, false)).at(-1)?.content.trim() ?? '';
  const curl = (host: string, token: string, args: string): Promise<string> =>
    rootScript(
      topology,
      host,
      `curl -s -H 'X-Consul-Token: ${token}' ${args.replace('/v1', '127.0.0.1:8500/v1')}`,
    );
  const valid = (tokens: readonly string[]): Promise<boolean[]> =>
    Promise.all(
      tokens.map(async (one) => (await curl('docker01', one, '/v1/acl/token/self')).includes('AccessorID')),
    );
  const stored = (): string[] =>
    secrets.names.filter((name) => name.startsWith('acl-')).map((name) => secrets.value(name));

  /** The application registers a service on every node, and Raftyard's tokens are exactly the stored ones. */
  async function works(): Promise<void> {
    const nodes = topology.datacenters.flatMap((datacenter) => datacenter.nodes);
    const name = `app-${randomUUID()}`;
    for (const { host } of nodes)
      await curl(host, APP, `-X PUT -d '{"Name":"${name}"}' /v1/agent/service/register`);
    await until('the service is in the catalog on every node', 20_000, async () => {
      const found = await curl('docker01', APP, `/v1/catalog/service/${name}`);
      return nodes.every((node) => found.includes(`"Node":"${node.name}"`));
    });
    expect(await valid([...stored(), prometheus])).not.toContain(false);
    const all = await asking(topology, 'docker01', secrets.token(MANAGEMENT_TOKEN), (api) => api.aclTokens());
    expect(all.filter(({ description }) => description.startsWith('Raftyard'))).toHaveLength(
      stored().length + 1,
    );
    expect(await changesLeft(topology, secrets)).toBe(0);
  }

  beforeAll(async () => {
    three = await rangeDocument({ ...ALL, dailySnapshots: 2 });
    await bareHosts(three);
    topology = withClients({ docker02: 'web1' });
    await apply();
    await asking(topology, 'docker01', secrets.token(MANAGEMENT_TOKEN), async (api) => {
      await api.aclPutPolicy(
        {
          name: 'app',
          description: '',
          rules: 'service_prefix "app" { policy = "write" }\nnode_prefix "" { policy = "read" }',
        },
        undefined,
      );
      await api.aclPutToken(
        { accessor: randomUUID(), secret: APP, description: 'app', policies: ['app'] },
        false,
      );
      const role = JSON.stringify({ Name: 'admins', Policies: [{ Name: 'global-management' }] });
      await curl('docker01', secrets.value(MANAGEMENT_TOKEN), `-X PUT -d '${role}' /v1/acl/role`);
      await api.aclPutToken({ ...LAPTOP, policies: [], roles: ['admins'] }, false);
      await api.aclCreateExpiring({ accessor: randomUUID(), description: 'guest', policies: ['app'] }, HOUR);
    });
    prometheus = await scrapeToken();
    inFirst = [...stored(), prometheus];
    first = (await saveSnapshot(topology, { out: file() }, sharedContext(topology), secrets)).path;
  }, 400_000);

  it('are read from a snapshot, except those that have expired', async () => {
    const at = async (now: number) => {
      const credentials = new ArchivedCredentials(now);
      await readSnapshot(first, undefined, { credentials });
      return credentials.tokens.filter(({ description }) => description === 'guest');
    };
    expect(await at(Date.now())).toMatchObject([{ privileged: false }]);
    expect(await at(Date.now() + HOUR)).toEqual([]);
  });

  it('are replaced for a node that moves to another machine', async () => {
    const old = secrets.value(agentToken('web1'));
    topology = withClients({ docker03: 'web1' });
    expect(kinds((await apply()).steps, 'acl-bootstrap')).toEqual([]);
    expect(await valid([old])).toEqual([false]);
    await works();
  }, 240_000);

  it('are all replaced by a reset, after which an older store is refused', async () => {
    const kit = memoryStore();
    await kit.write(await store.read(clusterPrefix(topology.id)));
    const old = [...stored(), prometheus];
    const plan = await apply('reset-acl');
    expect(plan.issues.map(({ code }) => code)).toContain('prometheus-token');
    expect(await valid(old)).not.toContain(true);
    prometheus = await scrapeToken();
    await works();
    const outdated = await secretsIn(topology, kit);
    const { issues } = await planFor(topology, { secrets: outdated.forPlan() }, outdated);
    expect(issues).toContainEqual(expect.objectContaining({ severity: 'blocker', code: 'other-tokens' }));
    await expect(saveSnapshot(topology, { out: file() }, sharedContext(topology), outdated)).rejects.toThrow(
      /outdated/,
    );
  }, 240_000);

  it('survive the restore of a snapshot from before the reset and the move', async () => {
    await asking(topology, 'docker01', secrets.token(MANAGEMENT_TOKEN), (api) =>
      api.aclDeleteToken(LAPTOP.accessor),
    );
    const { oldCredentials, ...restored } = await restore(first);
    const own = inFirst.map(() =>
      expect.objectContaining({ description: expect.stringMatching(/^Raftyard/) }),
    );
    expect(restored.tokens).toBe(false);
    expect(restored.notes.map((note) => english(note))).toEqual([
      expect.stringMatching(/revoked again: .*rotate --all/),
      `Deleted these tokens again: ${LAPTOP.accessor}`,
    ]);
    expect(restored.revokedAgain).toEqual(oldCredentials.revokedTokens?.map(({ accessor }) => accessor));
    expect(oldCredentials).toEqual({
      replacedTokens: own,
      revokedTokens: own,
      deletedTokens: [{ accessor: LAPTOP.accessor, description: 'laptop', privileged: true }],
      otherTokens: [],
      connectRoot: null,
      unknown: [],
    });
    expect(await valid([...inFirst, LAPTOP.secret])).not.toContain(true);
    const shop = secrets.value(applicationToken('shop'));
    expect(await curl('docker01', shop, '-X PUT -d 1 /v1/kv/shop/a')).toContain('true');
    await works();
  }, 240_000);

  it('survive a restore onto wiped machines, whose client needs a certificate of the snapshot’s CA', async () => {
    unknown = (await saveSnapshot(topology, { out: file() }, sharedContext(topology), secrets)).path;
    await bareHosts(three);
    await store.write(
      Object.fromEntries(secrets.names.map((name) => [clusterPrefix(topology.id) + name, null])),
    );
    await apply();
    const { notes, oldCredentials } = await restore(unknown);
    expect(oldCredentials.connectRoot).toMatch(/^[\da-f:]+$/);
    // The new servers never had the application's token, which proves no deletion.
    expect(oldCredentials.deletedTokens).toBeUndefined();
    expect(await valid([prometheus, APP])).toEqual([false, true]);
    prometheus = await scrapeToken();
    expect(notes.map((note) => english(note))).toEqual([expect.stringContaining('new certificate: web1')]);
    await works();
  }, 400_000);

  it('survive an interrupted restore that leaves only unknown tokens, and stay out of its record', async () => {
    const interrupted = restore(unknown, (_title, part) => {
      if (part === 'tokens') throw new Error('interrupted');
    });
    await expect(interrupted).rejects.toThrow('interrupted');
    expect(await valid([...stored(), prometheus])).not.toContain(true);
    const [work] = await previewOpenWork(topology, sharedContext(topology));
    const record = gunzipSync(Buffer.from(String(work?.values), 'base64')).toString();
    for (const secret of [...stored(), prometheus]) expect(record).not.toContain(secret);
    expect(await restore(unknown)).toMatchObject({ finishes: 'same', tokens: false, notes: [] });
    await works();
  }, 240_000);

  it('are repaired by an apply, as is a node name that the catalog lists under another ID', async () => {
    const management = secrets.value(MANAGEMENT_TOKEN);
    await asking(topology, 'docker01', management, async (api) => {
      const own = (await api.aclTokens()).find(({ description }) => description.endsWith('agent web1'));
      await api.aclDeleteToken(own?.accessor ?? '');
      await api.deregisterNode('web1');
    });
    const Check = { CheckID: 'serfHealth', Name: 'Serf', Status: 'passing' };
    const other = JSON.stringify({ Node: 'web1', ID: randomUUID(), Address: '192.0.2.1', Check });
    expect(await curl('docker01', management, `-X PUT -d '${other}' /v1/catalog/register`)).toContain('true');
    const { steps } = await apply();
    expect([...kinds(steps, 'acl-tokens'), ...kinds(steps, 'node-register')]).toHaveLength(2);
    await works();
  }, 240_000);
});
