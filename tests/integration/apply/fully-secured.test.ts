/** A cluster with a client that has ACLs, TLS and encrypted gossip from its first apply. */

import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { ConsulApi } from '../../../src/main/consul/client.js';
import { ANONYMOUS } from '../../../src/main/engine/acl/inventory.js';
import { nodeLocations } from '../../../src/main/engine/agents/servers.js';
import { persistAnonymousToken } from '../../../src/main/engine/apply/anonymous-token.js';
import type { ClusterSecrets } from '../../../src/main/engine/index.js';
import type { HostConnection } from '../../../src/main/host/types.js';
import { withHosts } from '../../../src/main/host/with-host.js';
import { DNS_POLICY, MANAGEMENT_TOKEN, READ_TOKEN, WRITE_TOKEN } from '../../../src/shared/desired/index.js';
import type { Topology } from '../../../src/shared/topology/types.js';
import { reaches } from '../../../src/shared/values/index.js';
import { putKey, readKey } from '../support/keys.js';
import {
  applyTo,
  bareHosts,
  consulVersion,
  destroyAll,
  rangeDocument,
  rootScript,
  sharedContext,
  statusOf,
  traces,
} from '../support/range.js';
import { ALL, asking, changesLeft, secretsFor, withClient } from '../support/secured.js';

/** How many addresses the agent's DNS has for the servers; a host has no dig, but Python. */
const DNS_ANSWERS = `python3 -c "
import socket
name = b''.join(bytes([len(part)]) + part for part in b'consul.service.consul'.split(b'.'))
asked = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
asked.settimeout(10)
asked.sendto(b'\\x12\\x34\\x01\\x00\\x00\\x01' + bytes(6) + name + b'\\x00\\x00\\x01\\x00\\x01', ('127.0.0.1', 8600))
print(asked.recv(2048)[7])
"`;

/** Expects that each server takes one Raft snapshot after a change of the anonymous token. */
async function expectRaftSnapshots(all: Topology, secrets: ClusterSecrets): Promise<void> {
  const nodes = nodeLocations(all);
  const onServers = <T>(work: (api: ConsulApi) => Promise<T>) =>
    Promise.all(
      nodes
        .filter(({ role }) => role === 'server')
        .map(({ host }) => asking(all, host, secrets.token(MANAGEMENT_TOKEN), work)),
    );
  const areCurrent = () =>
    onServers(
      async (api) => ((await api.self()).raft?.snapshotIndex ?? 0) >= (await api.aclTokenIndex(ANONYMOUS)),
    );
  const isAffected = reaches(consulVersion(), '1.15.0') === true;
  const persist = async () => {
    if (isAffected) {
      const { summary } = await applyTo(all, { secrets });
      expect(summary.changed).toBe(0);
      return summary.notes ?? [];
    }
    // An apply skips older versions, but their API is the same.
    const run = {
      topology: { ...all, image: 'hashicorp/consul:1.16.3' },
      secrets,
      signal: new AbortController().signal,
    };
    return await withHosts(all.hosts, sharedContext(all), (connectionOf) =>
      persistAnonymousToken({ ...run, connectionOf }, nodes),
    );
  };
  expect(await areCurrent()).toEqual([isAffected, isAffected]);
  await onServers((api) =>
    api.aclPutToken({ accessor: ANONYMOUS, description: 'Edited', policies: [DNS_POLICY.name] }, true),
  );
  expect(await areCurrent()).toEqual([false, false]);
  expect(await persist()).toEqual([]);
  expect(await areCurrent()).toEqual([true, true]);
  const list = () => rootScript(all, 'docker01', 'ls /var/lib/docker/volumes/*/_data/raft/snapshots');
  const taken = await list();
  await persist();
  expect(await list()).toBe(taken);
}

let topology: Topology;
beforeAll(async () => {
  topology = await rangeDocument();
  await bareHosts(topology);
}, 240_000);
afterAll(async () => {
  await bareHosts(topology);
}, 120_000);

describe('a cluster deployed fully secured', () => {
  it('deploys in one apply, denies unauthorized requests, leaks no tokens, and is destroyed cleanly', async () => {
    const all = withClient(await rangeDocument(ALL));
    const [first = '', , third = ''] = all.hosts.map(({ name }) => name);
    const before = await traces(all, first);
    const secrets = await secretsFor(all);
    const { plan, summary, events } = await applyTo(all, { secrets });
    expect(summary.failed).toEqual([]);
    expect(summary.result).toBe('done');
    expect((await statusOf(all, secrets)).problems).toEqual([]);
    expect(await changesLeft(all, secrets)).toBe(0);

    const management = secrets.token(MANAGEMENT_TOKEN);
    expect(management).not.toBeNull();
    const autopilot = await asking(all, first, management, (api) => api.autopilotConfiguration());
    expect(autopilot?.values.minQuorum).toBe(2);
    const put = (_api: unknown, connection: HostConnection): Promise<void> => putKey(connection, 'a', 'b');
    // Anonymous requests are denied, and the read-only token cannot write.
    for (const host of [first, third]) {
      await expect(asking(all, host, null, put)).rejects.toThrow(/403/);
      await expect(asking(all, host, null, (api) => api.self())).rejects.toThrow(/403/);
      await expect(asking(all, host, secrets.token(READ_TOKEN), put)).rejects.toThrow(/403/);
      await asking(all, host, secrets.token(WRITE_TOKEN), put);
      expect(
        await asking(all, host, secrets.token(READ_TOKEN), (_api, connection) => readKey(connection, 'a')),
      ).toBe('b');
      await expect(asking(all, host, secrets.token(WRITE_TOKEN), (api) => api.aclPolicies())).rejects.toThrow(
        /403/,
      );
    }
    // DNS answers everybody.
    expect(Number(await rootScript(all, third, DNS_ANSWERS))).toBe(2);
    await expectRaftSnapshots(all, secrets);
    for (const secret of secrets.all) expect(JSON.stringify([plan, summary, events])).not.toContain(secret);
    // An agent's token is only in its own file.
    for (const host of [first, third]) {
      const places = await rootScript(
        all,
        host,
        `pattern=/dev/shm/pattern; trap 'rm -f $pattern' EXIT
         sed -n 's/.*"agent": "\\([^"]*\\)".*/\\1/p' /opt/consul/.secret/agent/secret.json > $pattern
         [ -s $pattern ] || exit 7
         count() { grep -cF -f $pattern || true; }
         docker inspect $(docker ps -q) | count
         cat /proc/[0-9]*/cmdline 2>/dev/null | tr '\\0' '\\n' | count
         docker logs "$(docker ps -q)" 2>&1 | count
         grep -rlF -f $pattern /opt /etc /run /tmp /root /home /var/log 2>/dev/null | sort`,
      );
      expect(places.split('\n')).toEqual(['0', '0', '0', '/opt/consul/.secret/agent/secret.json']);
    }
    const gone = await destroyAll(all);
    expect(gone.result).toBe('done');
    expect(await traces(all, first)).toBe(before);

    // Deploy again with the tokens of the destroyed cluster.
    const again = await applyTo(all, { secrets });
    expect(again.summary.failed).toEqual([]);
    expect(secrets.token(MANAGEMENT_TOKEN)).not.toBe(management);
    expect((await statusOf(all, secrets)).problems).toEqual([]);
  }, 600_000);
});
