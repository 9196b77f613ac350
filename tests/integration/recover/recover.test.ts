import { existsSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { imageFamily } from '../../../src/shared/consul/index.js';
import { has } from '../../../src/shared/versions/index.js';
import {
  applyTo,
  CONSUL,
  changesLeft,
  planFor,
  raftyard,
  rootScript,
  statusOf,
  until,
} from '../support/range.js';
import { LOST, machineOf, raftFigure, threeServers } from './lost-servers.js';

describe('three servers, of which two are gone', () => {
  const { file, topology, kept, loseQuorum } = threeServers();
  /** Hosts with old data of a server that was given up. */
  const returned = async (): Promise<string[]> =>
    (await planFor(topology())).issues.flatMap(({ code, host = '' }) => (code === 'returned' ? [host] : []));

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
    expect(await rootScript(topology(), 'docker01', sinceStart)).not.toMatch(
      /re-join to previously known node: node[23]:/,
    );
    const copy = /consul01:(\S+raft-before-\S+)/.exec(stderr)?.[1] ?? '';
    const log = has(imageFamily(CONSUL).version, 'data', 'raft/wal') ? 'wal' : 'raft.db';
    expect(await rootScript(topology(), 'docker01', `docker exec consul01 ls ${copy}`)).toContain(log);
    await rootScript(topology(), 'docker01', 'docker exec consul01 consul kv put after yes');
  });

  it('reject the lost servers when they return together', async () => {
    // If their term is ahead when the survivor hears from them, it follows their leader instead of adding them again.
    const raft = (n: number, name: string) => raftFigure(topology(), n, name);
    const term = await raft(1, 'term');
    await rootScript(topology(), 'docker01', 'docker pause consul01');
    await machineOf('docker02').start();
    await until('their term is ahead', 120_000, async () => (await raft(2, 'term')) > term);
    await machineOf('docker03').start();
    await until('they have a leader', 90_000, async () => (await raft(2, 'last_log_term')) > term);
    await rootScript(topology(), 'docker01', 'docker unpause consul01');
    await until('they are back', 60_000, async () => (await returned()).length === 2);
    expect(await returned()).toEqual(LOST);
    await until('the status names them', 30_000, async () => {
      const { problems } = await statusOf(topology());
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
    expect(await rootScript(topology(), 'docker01', 'docker exec consul01 consul kv get after')).toBe('yes');
  });

  it('readmit the lost servers once they are wiped', { tags: ['further'] }, async () => {
    expect(await returned()).toEqual([]);
    expect((await applyTo(topology())).summary).toMatchObject({ result: 'done', failed: [] });
    expect((await statusOf(topology())).problems).toEqual([]);
    expect(await kept()).toBe('yes');
    expect(await rootScript(topology(), 'docker03', 'docker exec consul03 consul kv get after')).toBe('yes');
    expect(await changesLeft(topology())).toBe(0);
  });
});
