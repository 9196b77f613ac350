/** ACLs: enabled on a running cluster, and reset after losing the management token. */

import { randomUUID } from 'node:crypto';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { nodeLocations } from '../../../src/main/engine/agents/servers.js';
import { verifiedAgent } from '../../../src/main/engine/agents/verified-agent.js';
import { type ClusterSecrets, withReadToken } from '../../../src/main/engine/index.js';
import { watchCluster } from '../../../src/main/features/watch/index.js';
import { memoryStore } from '../../../src/main/store/secrets/memory.js';
import { agentToken, MANAGEMENT_TOKEN } from '../../../src/shared/desired/index.js';
import type { LiveState } from '../../../src/shared/live/index.js';
import { english } from '../../../src/shared/text/index.js';
import { NOT_SECURED } from '../../../src/shared/topology/index.js';
import type { Topology } from '../../../src/shared/topology/types.js';
import {
  applyTo,
  bareHosts,
  newContext,
  onHost,
  planFor,
  rangeDocument,
  rootScript,
  statusOf,
  until,
} from '../support/range.js';
import { secretsIn } from '../support/secrets.js';
import { asking, changesLeft, kinds, secretsFor } from '../support/secured.js';
import { afterEarlierSteps } from '../support/steps.js';
import { ONE_ELECTION_MS, writingWhile } from '../support/writing.js';

const ACL = { secure: { ...NOT_SECURED, acl: true } };

/** Listens on the agent's port, and records what it receives. */
const SQUATTER = `
import socket
door = socket.create_server(('127.0.0.1', 8500))
print('listening')
while True:
    guest = door.accept()[0]
    guest.settimeout(2)
    try: print(guest.recv(9999))
    except Exception as error: print(error)
    guest.close()
`;

let topology: Topology;
beforeAll(async () => {
  topology = await rangeDocument(ACL);
  await bareHosts(topology);
}, 240_000);
afterAll(async () => {
  await bareHosts(topology);
}, 120_000);

describe('a cluster without ACLs', () => {
  beforeEach(afterEarlierSteps);
  let secrets: ClusterSecrets;
  beforeAll(async () => {
    const plain = await rangeDocument();
    const { summary } = await applyTo(plain);
    expect(summary.result).toBe('done');
    // The harder case: the first server, which is asked first, is not the leader, and so knows no token for a while.
    const [{ name = '' } = {}] = topology.hosts;
    const leader = async () => (await statusOf(plain)).datacenters[0]?.leader;
    // A server that returns can cause an election, and win it.
    do {
      await rootScript(plain, name, 'docker stop "$(docker ps -q)"');
      await until('an election without it', 60_000, async () =>
        ['node2', 'node3'].includes((await leader()) ?? ''),
      );
      await rootScript(plain, name, 'docker start "$(docker ps -aq)"');
      await until('it is back', 60_000, async () => {
        expect((await statusOf(plain)).problems).toEqual([]);
        return true;
      });
    } while ((await leader()) === 'node1');
    secrets = await secretsFor(topology, store);
  }, 240_000);
  const store = memoryStore();

  it('enforces ACLs after three rounds, with concurrent writes', async () => {
    const written = await writingWhile(
      topology,
      async () => {
        const { summary, plan } = await applyTo(topology, { secrets });
        expect(summary.failed).toEqual([]);
        expect(summary.result).toBe('done');
        expect(kinds(plan.steps, 'container-replace')).toHaveLength(3);
        expect(kinds(plan.steps, 'container-restart')).toHaveLength(6);
      },
      () => secrets.token(MANAGEMENT_TOKEN),
    );
    expect(written.longestGapMs).toBeLessThan(ONE_ELECTION_MS);
    expect(written.acknowledged.length).toBeGreaterThan(20);
    const [{ name = '' } = {}] = topology.hosts;
    await expect(asking(topology, name, null, (api) => api.self())).rejects.toThrow(/403/);
    expect((await statusOf(topology, secrets)).problems).toEqual([]);
    expect(await changesLeft(topology, secrets)).toBe(0);
  }, 400_000);

  it('sends no tokens to another program listening on the agent’s port', async () => {
    const [node] = nodeLocations(topology);
    if (node === undefined) throw new Error('no node');
    const ask = (): Promise<unknown> =>
      onHost(topology, node.host, (connection) =>
        verifiedAgent(connection, node, secrets, MANAGEMENT_TOKEN).aclPolicies(),
      );
    expect(await ask()).toHaveProperty('raftyard-read');
    // Any user of the host can do this while the agent is down.
    await rootScript(
      topology,
      node.host,
      `docker stop ${node.container} >/dev/null
       cat > /tmp/squatter.py <<'END'${SQUATTER}END
       systemd-run -q --collect --unit=squatter --uid=nobody sh -c 'exec python3 -u /tmp/squatter.py > /tmp/squatter 2>&1'
       for i in $(seq 100); do grep -q listening /tmp/squatter && exit 0; sleep 0.1; done; exit 1`,
    );
    try {
      await asking(topology, node.host, null, (api) => api.leader()).catch(() => undefined);
      await expect(ask()).rejects.toMatchObject({ code: 'consul-api', message: /does not belong/ });
      expect((await statusOf(topology, secrets)).problems).not.toEqual([]);
      const got = await rootScript(topology, node.host, 'cat /tmp/squatter');
      expect(got).toContain('GET /v1/status/leader');
      expect(got).not.toMatch(/x-consul-token|acl/i);
    } finally {
      await rootScript(
        topology,
        node.host,
        `systemctl stop squatter; rm -f /tmp/squatter /tmp/squatter.py; docker start ${node.container} >/dev/null`,
      );
    }
    await until('all is well', 60_000, async () => (await statusOf(topology, secrets)).problems.length === 0);
  }, 120_000);

  it('is watched with the token, and reports what is unavailable without it', {
    tags: ['further'],
    timeout: 120_000,
  }, async () => {
    const watched = async (known: ClusterSecrets | null): Promise<LiveState> => {
      const context = newContext(topology);
      let latest: LiveState | null = null;
      const watch = watchCluster(topology, withReadToken(context, known), {
        onState: (liveState) => {
          latest = liveState;
        },
        onEvents: () => undefined,
      });
      try {
        const settled = (): boolean => {
          const alive = latest?.datacenters[0]?.nodes.filter(({ status }) => status === 'alive').length;
          return known === null
            ? latest?.problems.some(({ code }) => code === 'token-needed') === true
            : alive === 3;
        };
        await until('the picture is there', 30_000, async () => settled());
        if (latest === null) throw new Error('no picture');
        return latest;
      } finally {
        await watch.close();
        await context.close();
      }
    };
    const open = await watched(secrets);
    expect(open.problems.map(({ code }) => code)).not.toContain('token-needed');
    const shut = await watched(null);
    // Data available through DNS is visible without a token; the rest is reported as unknown.
    expect(shut.datacenters[0]?.leader).toMatch(/^node\d$/);
    expect(shut.datacenters[0]?.raft).toBeNull();
    for (const node of shut.datacenters[0]?.nodes ?? []) expect(node.voter).toBeNull();
    expect(shut.problems.map(({ code }) => code)).not.toContain('not-a-voter');
  });

  it('gets new tokens when the management token is lost, and its agents keep working', async () => {
    const [{ name = '' } = {}] = topology.hosts;
    const old = secrets.token(MANAGEMENT_TOKEN);
    const former = secrets.value(agentToken('node1'));
    // A manually created token with the same rights.
    const [person, accessor] = [randomUUID(), randomUUID()];
    const policies = ['global-management'];
    await asking(topology, name, old, (api) =>
      api.aclPutToken({ accessor, secret: person, description: 'Break glass', policies }, false),
    );
    const lost = await secretsIn(topology, memoryStore());
    const plain = await planFor(topology, { secrets: lost.forPlan() }, lost);
    const blockers = plain.issues.filter(({ severity }) => severity === 'blocker');
    expect(blockers.map(({ code }) => code)).toEqual(Array(3).fill('secrets-missing'));
    expect(english(blockers[0]?.hint ?? '')).toContain('acl-reset');

    const reset = await applyTo(topology, { secrets: lost, asked: 'reset-acl' });
    expect(reset.summary.failed).toEqual([]);
    const now = lost.token(MANAGEMENT_TOKEN);
    expect(now).not.toBeNull();
    expect(now).not.toBe(old);
    expect((await statusOf(topology, lost)).problems).toEqual([]);
    expect(await changesLeft(topology, lost)).toBe(0);
    // The agents' former tokens and the lost one are revoked; the manually created one stays valid.
    await expect(asking(topology, name, former, (api) => api.aclPolicies())).rejects.toThrow(/ACL not found/);
    await expect(asking(topology, name, old, (api) => api.aclPolicies())).rejects.toThrow(/ACL not found/);
    expect(await asking(topology, name, person, (api) => api.aclPolicies())).toHaveProperty('raftyard-read');
    expect(
      kinds(reset.plan.steps, 'container-restart').concat(kinds(reset.plan.steps, 'container-replace')),
    ).toEqual([]);
    secrets = lost;
  }, 240_000);

  it('refuses to disable ACLs', async () => {
    const off = await planFor(await rangeDocument());
    expect(off.issues.filter(({ code }) => code === 'acl-off')).toHaveLength(3);
  });
});
