/** Snapshots: saved from a running cluster, without a leader too, and restored; with ACLs and lost tokens. */

import { join } from 'node:path';
import { beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { downloadSnapshot, findSnapshots } from '../../../src/main/operations/snapshot/on-hosts.js';
import { memoryStore } from '../../../src/main/store/secrets/memory.js';
import { recordOf } from '../../../src/main/store/snapshots/index.js';
import { snapshotToken } from '../../../src/shared/capabilities/scheduled-snapshots/desired/acl.js';
import { MANAGEMENT_TOKEN, snapshotPaths } from '../../../src/shared/desired/index.js';
import type { SavedSnapshot } from '../../../src/shared/snapshots/index.js';
import { NOT_SECURED, serialiseTopology } from '../../../src/shared/topology/index.js';
import type { Topology } from '../../../src/shared/topology/types.js';
import { temporaryFolder } from '../../support/temporary.js';
import { putKey, readKey } from '../support/keys.js';
import {
  applyTo,
  bareHosts,
  changesLeft,
  consulVersion,
  destroyAll,
  rangeDocument,
  rootScript,
  sharedContext,
  statusOf,
  until,
} from '../support/range.js';
import { ALL, asking, changesLeft as changesWith, secretsFor } from '../support/secured.js';
import { afterEarlierSteps } from '../support/steps.js';
import { inStore, restore, save } from './own-store.js';

describe('a cluster without ACLs', () => {
  beforeEach(afterEarlierSteps);
  let topology: Topology;
  let saved: SavedSnapshot;
  const others = ['docker02', 'docker03'];
  const onFirst = (text: string): Promise<string> => rootScript(topology, 'docker01', text);

  beforeAll(async () => {
    topology = await rangeDocument({ dailySnapshots: 2 });
    await bareHosts(topology);
    expect((await applyTo(topology)).summary.result).toBe('done');
  }, 240_000);

  it('is saved, from the most up-to-date server if there is no leader', async () => {
    await onFirst('docker exec consul01 consul kv put app/color blue');
    saved = await save(topology);
    expect(saved).toMatchObject({ consul: consulVersion(), datacenter: 'dc1', records: { KVS: 1 } });
    expect(saved.nodes.map(({ id }) => id).sort()).toEqual(saved.servers.map(({ id }) => id).sort());
    await Promise.all(others.map((name) => rootScript(topology, name, 'docker stop $(docker ps -q)')));
    await until('there is no leader', 60_000, async () =>
      (await statusOf(topology)).datacenters.every(({ leader }) => leader === null),
    );
    await expect(save(topology)).rejects.toThrow(/have no leader/);
    expect(await save(topology, undefined, true)).toMatchObject({ stale: true, records: { KVS: 1 } });
  }, 120_000);

  it('is restored, and the previous state can be recovered', async () => {
    await Promise.all(others.map((name) => rootScript(topology, name, 'docker start $(docker ps -aq)')));
    await until('all are well', 60_000, async () => (await statusOf(topology)).problems.length === 0);
    await onFirst('docker exec consul01 consul kv put app/color red');
    await onFirst('docker exec consul01 consul kv put app/size 3');
    const { before, tokens, found } = await restore(topology, saved);
    expect({ tokens, found }).toEqual({ tokens: null, found: { services: ['consul'], keys: 1 } });
    expect(await onFirst('docker exec consul01 consul kv get app/color')).toBe('blue');
    expect(await restore(topology, before)).toMatchObject({ found: { keys: 2 } });
  }, 120_000);

  it('is saved by its hosts every day, until it is destroyed', async () => {
    const { unit, folder } = snapshotPaths(topology.id, topology.workdir);
    expect(await changesLeft(topology)).toBe(0);
    expect(await onFirst(`systemctl list-timers --all ${unit}.timer`)).toContain('1 timers listed');
    const { snapshots, unread } = await inStore(() => findSnapshots(topology, sharedContext(topology)));
    // The apply has saved the first one on each host.
    expect(snapshots.flatMap(({ host = [] }) => host).sort()).toEqual(['docker01', ...others]);
    expect(unread).toEqual([]);
    const daily = snapshots.find(({ host }) => host === 'docker01');
    expect(daily).toMatchObject({ host: 'docker01', index: expect.any(Number) });
    const copy = join(temporaryFolder('raftyard-daily-'), 'daily.snap');
    expect(
      await downloadSnapshot(topology, daily?.name ?? '', { out: copy }, sharedContext(topology)),
    ).toMatchObject({
      index: daily?.index,
      records: { Register: expect.any(Number) },
    });
    expect(recordOf(copy)).toMatchObject({ consul: consulVersion(), document: serialiseTopology(topology) });
    expect(recordOf(copy)?.nodes).toHaveLength(3);
    expect(await onFirst(`stat -c %a ${folder} ${folder}/*`)).toBe('700\n600\n600\n600');
    expect((await destroyAll(topology)).failed).toEqual([]);
    expect(
      await onFirst(`ls -d ${folder} /etc/systemd/system/*/${unit}* /etc/systemd/system/${unit}* || true`),
    ).toBe('');
  }, 120_000);
});

describe('daily snapshots of a cluster with ACLs', () => {
  beforeEach(afterEarlierSteps);
  const store = memoryStore();
  let without: Topology;
  let agreed: Topology;
  const onFirst = (text: string): Promise<string> => rootScript(agreed, 'docker01', text);
  const statusWith = (token: string): Promise<string> =>
    onFirst(`curl -so /dev/null -w '%{http_code}' -H 'X-Consul-Token: ${token}' 127.0.0.1:8500/v1/snapshot`);
  const applied = async (topology: Topology): Promise<string> => {
    const secrets = await secretsFor(topology, store);
    expect((await applyTo(topology, { secrets })).summary.failed).toEqual([]);
    expect(await changesWith(topology, secrets)).toBe(0);
    return secrets.token(snapshotToken('node1')) ?? '';
  };
  let token = '';

  beforeAll(async () => {
    const three = await rangeDocument({
      autopilot: { lastContactThreshold: '60s', cleanupDeadServers: false },
      dailySnapshots: 2,
      secure: { ...NOT_SECURED, acl: true },
    });
    await bareHosts(three);
    const datacenters = three.datacenters.map(({ name, nodes }) => ({ name, nodes: nodes.slice(0, 1) }));
    without = { ...three, datacenters, hosts: three.hosts.slice(0, 1) };
    agreed = { ...without, snapshotToken: true };
  });

  it('are saved with a token that only root can read, and that no other program on the port gets', async () => {
    token = await applied(agreed);
    const { folder, script, token: file } = snapshotPaths(agreed.id, agreed.workdir);
    expect(await onFirst(`stat -c %a ${file} $(dirname ${file})`)).toBe('600\n700');
    expect(await onFirst(`tar tzf ${folder}/*.snap`)).toContain('state.bin');
    // To another container, the agent is such a program.
    const other = `docker run -d --name other --net host --entrypoint sleep ${agreed.image} 60
      sed s/^container=.*/container=other/ ${script} | sh 2>&1; docker rm -fv other`;
    expect(await onFirst(other)).toContain('the token is not sent');
  });

  it('have their token permanently revoked when consent is withdrawn', async () => {
    expect(await statusWith(token)).toBe('200');
    await applied(without);
    expect(await onFirst('ls /opt/consul/.secret')).toBe('agent');
    const next = await applied(agreed);
    expect([await statusWith(token), await statusWith(next)]).toEqual(['403', '200']);
    token = next;
  });

  it('lose their token on destroy, even if the data is kept', async () => {
    expect((await destroyAll(agreed, true)).failed).toEqual([]);
    expect(await onFirst('ls -A /opt/consul')).toBe('snapshots');
    await applied(without);
    expect(await statusWith(token)).toBe('403');
  });
});

describe('a secured cluster', () => {
  it('is restored although its tokens have changed since, and keeps the current ones', {
    tags: ['further'],
    timeout: 400_000,
  }, async () => {
    const topology = await rangeDocument(ALL);
    await bareHosts(topology);
    const secrets = await secretsFor(topology);
    expect((await applyTo(topology, { secrets })).summary.failed).toEqual([]);
    const put = (value: string): Promise<void> =>
      asking(topology, 'docker01', secrets.token(MANAGEMENT_TOKEN), (_api, connection) =>
        putKey(connection, 'color', value),
      );
    await put('blue');
    await expect(save(topology)).rejects.toMatchObject({ code: 'secrets-needed' });
    const saved = await save(topology, secrets);
    expect(await restore(topology, saved, secrets)).toMatchObject({ tokens: true, found: { keys: 1 } });

    expect((await applyTo(topology, { secrets, asked: 'reset-acl' })).summary.failed).toEqual([]);
    await put('red');
    expect(await restore(topology, saved, secrets)).toMatchObject({ tokens: false, found: { keys: 1 } });
    expect((await statusOf(topology, secrets)).problems).toEqual([]);
    expect(await changesWith(topology, secrets)).toBe(0);
    const token = secrets.token(MANAGEMENT_TOKEN);
    expect(
      await asking(topology, 'docker01', token, (_api, connection) => readKey(connection, 'color')),
    ).toBe('blue');
  });
});
