import { existsSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { snapshotFolder } from '../../../src/main/store/snapshots/index.js';
import { imageFamily } from '../../../src/shared/consul/index.js';
import { serialiseTopology } from '../../../src/shared/topology/index.js';
import type { Topology } from '../../../src/shared/topology/types.js';
import { has } from '../../../src/shared/versions/index.js';
import { run } from '../../story/cluster-life.js';
import { temporaryFolder } from '../../support/temporary.js';
import {
  applyTo,
  bareHosts,
  CONSUL,
  changesLeft,
  planFor,
  raftyard,
  rangeDocument,
  rootScript,
  STEADY_LEADER,
  statusOf,
  until,
} from '../support/range.js';
import { afterEarlierSteps } from '../support/steps.js';
import { killRecovery, LOSE_DISK, LOST, machineOf, STATE } from './lost-servers.js';

describe('three servers, of which two are gone', () => {
  beforeEach(afterEarlierSteps);
  const file = join(temporaryFolder('raftyard-recover-'), 'shop.raftyard');
  let topology: Topology;
  /** Hosts with old data of a server that was given up. */
  const returned = async (): Promise<string[]> =>
    (await planFor(topology)).issues.flatMap(({ code, host = '' }) => (code === 'returned' ? [host] : []));
  const kept = (): Promise<string> =>
    rootScript(topology, 'docker01', 'docker exec consul01 consul kv get kept');

  beforeAll(async () => {
    // The recovered server is its own majority, and elects itself as soon as a heartbeat of the returned servers is late.
    topology = { ...(await rangeDocument({ image: CONSUL })), ...STEADY_LEADER };
    writeFileSync(file, serialiseTopology(topology));
    await bareHosts(topology);
    expect((await applyTo(topology)).summary.result).toBe('done');
    await rootScript(topology, 'docker01', 'docker exec consul01 consul kv put kept yes');
  });
  afterAll(async () => {
    rmSync(snapshotFolder(topology.id), { recursive: true, force: true });
    await Promise.all(
      LOST.map((name) =>
        machineOf(name)
          .start()
          .catch(() => undefined),
      ),
    );
    await until('the hosts are back', 60_000, async () => {
      await bareHosts(topology);
      return true;
    });
  });

  async function loseQuorum(): Promise<void> {
    await Promise.all(LOST.map((name) => machineOf(name).kill()));
    await until('the quorum is lost', 30_000, async () =>
      (await statusOf(topology)).problems.some((problem) => problem.includes('Missing: node2, node3')),
    );
  }

  it('keep the writes of a majority that returns after a recovery was killed', async () => {
    await loseQuorum();
    await killRecovery('raft-peers', file, '--gone', 'node2', 'node3');
    await Promise.all(LOST.map((name) => machineOf(name).start()));
    await until('the majority accepts a write', 90_000, async () =>
      (await rootScript(topology, 'docker02', 'docker exec consul02 consul kv put meanwhile yes')).includes(
        'Success',
      ),
    );
    for (const [command = '', ...more] of [
      ['status'],
      ['apply', '--yes'],
      ['restart', 'node1', '--yes'],
      ['doctor', '--fix', '--yes'],
      ['recover', '--yes', '--gone', 'node2', 'node3'],
    ]) {
      const { code, stdout, stderr } = await raftyard(command, file, ...more);
      expect(code, stdout + stderr).not.toBe(0);
      expect(stdout + stderr).toMatch(/Abandon the recovery .*--abandon/);
      expect(stdout + stderr).not.toContain('old data');
    }
    expect(await rootScript(topology, 'docker01', STATE)).toBe('exited no');
    await run(0, 'recover', file, '--abandon', '--yes');
    await run(0, 'status', file);
    expect(await rootScript(topology, 'docker01', STATE)).toBe('running always');
    expect(await rootScript(topology, 'docker01', 'docker exec consul01 consul kv get meanwhile')).toBe(
      'yes',
    );
    expect(await changesLeft(topology)).toBe(0);
  }, 400_000);

  it('recover with the remaining server, which keeps its data and a backup copy', async () => {
    await loseQuorum();
    const { code, stdout, stderr } = await raftyard('recover', file, '--yes', '--gone', ...LOST);
    expect({ code, stdout, stderr }).toMatchObject({ code: 0 });
    expect(stdout).toMatch(/docker01 has the longest Raft log \(last index \d+\)/);
    expect(existsSync(/A snapshot of dc1 is saved in (.+?\.snap)\./.exec(stdout)?.[1] ?? ''), stdout).toBe(
      true,
    );
    expect(await kept()).toBe('yes');
    // Waiting for them would make the new leader deregister its clients.
    const sinceStart =
      'docker logs --since "$(docker inspect -f {{.State.StartedAt}} consul01)" consul01 2>&1';
    expect(await rootScript(topology, 'docker01', sinceStart)).not.toMatch(
      /re-join to previously known node: node[23]:/,
    );
    const copy = /consul01:(\S+raft-before-\S+)/.exec(stderr)?.[1] ?? '';
    const log = has(imageFamily(CONSUL).version, 'data', 'raft/wal') ? 'wal' : 'raft.db';
    expect(await rootScript(topology, 'docker01', `docker exec consul01 ls ${copy}`)).toContain(log);
    await rootScript(topology, 'docker01', 'docker exec consul01 consul kv put after yes');
  });

  it('reject the lost servers when they return together', async () => {
    // If their term is ahead when the survivor hears from them, it follows their leader instead of adding them again.
    const raft = (n: number, field: string) =>
      rootScript(
        topology,
        `docker0${n}`,
        `docker exec consul0${n} consul info | sed -n 's/^\\s*${field} = //p'`,
      );
    const term = Number(await raft(1, 'term'));
    await rootScript(topology, 'docker01', 'docker pause consul01');
    await machineOf('docker02').start();
    await until('their term is ahead', 120_000, async () => Number(await raft(2, 'term')) > term);
    await machineOf('docker03').start();
    await until('they have a leader', 90_000, async () => Number(await raft(2, 'last_log_term')) > term);
    await rootScript(topology, 'docker01', 'docker unpause consul01');
    await until('they are back', 60_000, async () => (await returned()).length === 2);
    expect(await returned()).toEqual(LOST);
    await until('the status names them', 30_000, async () => {
      const { problems } = await statusOf(topology);
      return ['node2', 'node3'].every((name) =>
        problems.some((one) => one.startsWith(`${name} was declared permanently lost`)),
      );
    });
  });

  it('get their leader and their data back when the lost servers are wiped', async () => {
    const wiped = await raftyard('recover', file, '--yes');
    expect(wiped.code, wiped.stderr).toBe(0);
    expect(wiped.stdout).toContain('Restarts node1');
    expect(wiped.stdout.match(/(?<=is saved in )\S+\.tar\.gz/g)?.map(existsSync)).toEqual([true, true, true]);
    expect(await rootScript(topology, 'docker01', 'docker exec consul01 consul kv get after')).toBe('yes');
  });

  it('readmit the lost servers once they are wiped', async () => {
    expect(await returned()).toEqual([]);
    expect((await applyTo(topology)).summary).toMatchObject({ result: 'done', failed: [] });
    expect((await statusOf(topology)).problems).toEqual([]);
    expect(await kept()).toBe('yes');
    expect(await rootScript(topology, 'docker03', 'docker exec consul03 consul kv get after')).toBe('yes');
    expect(await changesLeft(topology)).toBe(0);
  });

  it('recover without extra confirmation when two have lost their disks', async () => {
    await Promise.all(LOST.map((name) => rootScript(topology, name, LOSE_DISK)));
    await until('the quorum is lost', 60_000, async () =>
      (await statusOf(topology)).problems.some((problem) => problem.includes('has lost quorum')),
    );
    const recovered = await raftyard('recover', file, '--yes');
    expect(recovered.code, recovered.stderr).toBe(0);
    expect((await applyTo(topology)).summary).toMatchObject({ result: 'done', failed: [] });
    expect((await statusOf(topology)).problems).toEqual([]);
    expect(await kept()).toBe('yes');
  });
});
