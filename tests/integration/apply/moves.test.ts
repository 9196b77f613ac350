/** The settings that move data, `data` and `workdir`, on a secured cluster. The judge is a key that is read back. */

import { beforeEach, describe, expect, it } from 'vitest';
import { preflight } from '../../../src/main/engine/index.js';
import { planDestroy } from '../../../src/shared/operations/destroy/plan.js';
import { readKey } from '../support/keys.js';
import { applyTo, onHost, sharedContext } from '../support/range.js';
import { secretsIn } from '../support/secrets.js';
import { afterEarlierSteps } from '../support/steps.js';
import {
  change,
  container,
  dataDirectory,
  expectCleanDestroy,
  host,
  MOVED,
  onServer,
  secrets,
  store,
  topology,
  withServer,
  withToken,
  written,
} from './moving-server.js';

const SNAPSHOT = 'snapshots/2020-01-01T00-00-00Z.snap';

const volumes = async (): Promise<string[]> => (await onServer('docker volume ls -q')).split('\n');

withServer();

describe('the only server of a secured cluster', () => {
  beforeEach(afterEarlierSteps);

  it('moves its data to a named volume, and sets aside the contents of an earlier volume', async () => {
    const name = `raftyard-${topology.id.slice(0, 8)}-${topology.datacenters[0]?.nodes[0]?.name}`;
    await change(
      { data: 'volume', logLimit: '10MB' },
      `docker volume create --label raftyard.cluster=${topology.id} ${name}
       echo stale >"$(docker volume inspect -f '{{.Mountpoint}}' ${name})/node-id"`,
    );
    expect(await volumes()).toEqual([name]);
    expect(await onServer(`cat "${dataDirectory()}"/raftyard-replaced-*/node-id`)).toBe('stale');
  });

  it('moves its data to an anonymous volume after a run that was killed while it copied', async () => {
    const [named = ''] = await volumes();
    await change(
      { data: 'anonymous' },
      `docker update --restart=no ${container}; docker stop ${container}; docker rename ${container} ${container}-before
       copy=$(docker volume create "$(printf 'anonymous %s' ${named} | sha256sum | cut -c1-64)")
       cd "$(docker volume inspect -f '{{.Mountpoint}}' "$copy")"; touch .raftyard-copying node-id`,
    );
    expect(await volumes()).toEqual([expect.stringMatching(/^[0-9a-f]{64}$/)]);
    expect(await onServer(`ls -d "${dataDirectory()}"/raftyard-replaced-* | wc -l`)).toBe('1');
  });

  it('refuses to destroy if the working directory differs from the deployed one', async () => {
    const other = { ...topology, workdir: MOVED };
    const { issues } = planDestroy(other, await preflight(other, sharedContext(other)), { snapshot: false });
    expect(issues.filter(({ severity }) => severity === 'blocker').map(({ code }) => code)).toEqual([
      'workdir-moves',
    ]);
  });

  it('moves its working directory, and keeps its anonymous data in the new container', async () => {
    const list = `find . -exec stat -c '%n %u:%g %a' {} + | sort; cat applications/shop.env`;
    await onServer(
      `cd /opt/consul; install -d -m 700 snapshots; install -m 600 /etc/hostname ${SNAPSHOT}
       install -m 600 /etc/hostname .raftyard/later.json; echo {} >config/mine.json`,
    );
    const before = (await onServer(`cd /opt/consul; ${list}`)).split('\n');
    const { plan } = await change({ workdir: MOVED });
    expect(plan.issues.map(({ code }) => code)).toContain('workdir-moves');
    expect((await onServer(`cd ${MOVED}; ${list}`)).split('\n')).toEqual(expect.arrayContaining(before));
    expect(
      await onServer(
        `find /opt/consul ! -type d; rm -r /opt/consul; cd ${MOVED}; rm config/mine.json .raftyard/later.json`,
      ),
    ).toBe('/opt/consul/config/mine.json');
    expect(await onServer('grep -rl /opt/consul /etc/systemd/system || true')).toBe('');
    expect(JSON.parse(await onServer(`cat ${MOVED}/.raftyard/state.json`)).history).toHaveLength(4);
  });

  it('runs on its original data again if the new container does not start', async () => {
    const broken = { ...topology, data: 'volume' as const, agentOptions: ['-no-such-option'] };
    const { summary } = await applyTo(broken, { secrets });
    expect(JSON.stringify(summary.failed)).toContain('the old container is running again');
    const read = (): Promise<string> => withToken((connection) => readKey(connection, 'kept'));
    await expect.poll(read, { timeout: 60_000 }).toBe(`value ${written}`);
  });

  it('is recognized by a computer that has its secrets, and no record of the host', async () => {
    const other = { ...topology, workdir: '/opt/consul' };
    await store.write({ [`hosts/${topology.id}`]: null });
    const second = await secretsIn(other, store);
    expect(await onHost(other, host, (connection) => second.heldBy(connection))).toBe(true);
  });

  it('leaves nothing behind when it is destroyed', expectCleanDestroy);
});
