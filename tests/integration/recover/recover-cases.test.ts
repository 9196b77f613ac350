import { copyFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import Docker from 'dockerode';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { preflight } from '../../../src/main/engine/index.js';
import { type RangeStatus, rangeDown, rangeUp } from '../../../src/main/range/index.js';
import { readTopology } from '../../../src/shared/topology/index.js';
import type { Topology } from '../../../src/shared/topology/types.js';
import { ClusterLife, run, summaryOf } from '../../story/cluster-life.js';
import { rangeTopology } from '../../support/plain-range.js';
import { temporaryFolder } from '../../support/temporary.js';
import { givenConsul } from '../support/given.js';
import {
  applyTo,
  bareHosts,
  CONSUL,
  changesLeft,
  firstNodes,
  planFor,
  raftyard,
  range,
  rangeDocument,
  rootScript,
  SHORT_TIMERS,
  serverAndClient,
  sharedContext,
  statusOf,
  until,
} from '../support/range.js';
import { ALL } from '../support/secured.js';
import { afterEarlierSteps } from '../support/steps.js';
import { killRecovery, LOSE_DISK, LOST, machineOf, STATE, threeServers } from './lost-servers.js';

it('finishes a recovery that was killed while the only remaining server was stopped, and again after its start', async () => {
  const { plain, file } = new ClusterLife(firstNodes(await rangeDocument(), 2));
  const onSurvivor = (script: string) => rootScript(plain, 'docker01', script);
  await bareHosts(plain);
  expect((await applyTo(plain)).summary.result).toBe('done');
  await onSurvivor('docker exec consul01 consul kv put kept yes');
  await rootScript(plain, 'docker02', LOSE_DISK);
  await until('the quorum is lost', 60_000, async () =>
    (await statusOf(plain)).problems.some((problem) => problem.includes('has lost quorum')),
  );
  await killRecovery('raft-peers', file);
  expect(await onSurvivor('docker ps -q')).toBe('');
  await killRecovery('container-start', file);
  await until(
    'the server leads',
    60_000,
    async () => (await onSurvivor('docker exec consul01 consul kv get kept')) === 'yes',
  );
  expect(await run(0, 'recover', file, '--yes', '--json')).toMatch(/\/raft-index\/.*"state":"done"/);
  expect(await onSurvivor(STATE)).toBe('running always');
  expect(await onSurvivor('docker exec consul01 consul kv get kept')).toBe('yes');
  await onSurvivor('docker exec consul01 consul kv put after yes');
});

it('proves from its files that a stopped server which waited for the others has no data', async () => {
  const topology = firstNodes(await rangeDocument({ image: CONSUL }), 1);
  await bareHosts(topology);
  await rootScript(
    topology,
    'docker01',
    `docker run -d --name consul01 --net host --label raftyard.cluster=${topology.id} ${CONSUL} \\
      agent -server -bootstrap-expect 3 -bind 127.0.0.1 -hcl disable_update_check=true`,
  );
  await until('the agent runs', 60_000, async () =>
    (await rootScript(topology, 'docker01', 'docker logs consul01')).includes('agent running'),
  );
  await rootScript(topology, 'docker01', 'docker kill consul01');
  const facts = await preflight(topology, sharedContext(topology));
  expect(facts['docker01']).toMatchObject({ containers: [{ hasRaftData: false }] });
});

it('recovers with a stopped server that joined later, and so has all data but never voted', async () => {
  const two = { ...firstNodes(await rangeDocument(), 2), ...SHORT_TIMERS };
  const { plain, file } = new ClusterLife(two);
  const onSurvivor = (script: string) => rootScript(plain, 'docker02', script);
  await bareHosts(plain);
  expect((await applyTo(firstNodes(plain, 1))).summary.result).toBe('done');
  await rootScript(plain, 'docker01', 'docker exec consul01 consul kv put kept yes');
  expect((await applyTo(plain)).summary.result).toBe('done');
  await onSurvivor('docker kill consul02');
  await rootScript(plain, 'docker01', LOSE_DISK);

  const asClient = await planFor(serverAndClient(plain));
  expect(asClient.issues.map(({ code }) => code)).toContain('old-servers-unavailable');
  await run(0, 'recover', file, '--yes', '--no-snapshot', '--gone', 'node1');
  expect(await onSurvivor('docker exec consul02 consul kv get kept')).toBe('yes');
});

it('recovers from a computer whose tokens were revoked, which then resets them without the lost server', async ({
  onTestFinished,
}) => {
  const life = new ClusterLife(firstNodes(await rangeDocument(ALL), 2));
  const command = (code: number, name: string, ...options: string[]) =>
    run(code, name, life.file, ...options, ...life.unlock);
  await bareHosts(life.plain);
  await life.apply();
  await life.putValue();
  const colleague = join(life.folder, 'colleague.json');
  copyFileSync(life.vault, colleague);
  await run(0, 'acl-reset', life.file, '--yes', ...life.unlock.with(1, colleague));
  expect(await command(1, 'recover', '--yes')).toContain('dc1 has a leader');
  const id = await rootScript(life.plain, 'docker01', 'docker exec consul01 cat /consul/data/node-id');
  await machineOf('docker01').kill();
  onTestFinished(async () => {
    await machineOf('docker01').start();
    await until('the host is back', 60_000, () => bareHosts(life.plain).then(() => true));
  }, 90_000);
  await until('the quorum is lost', 60_000, async () =>
    /lost quorum|no leader/.test(await command(1, 'status')),
  );
  await command(0, 'recover', '--yes', '--gone', 'node1');
  expect(await preflight(life.plain, sharedContext(life.plain))).toMatchObject({
    docker02: { workdir: { state: { gone: [{ node: 'node1', id }] } } },
  });
  const { stdout } = await raftyard('acl-reset', life.file, '--yes', '--json', ...life.unlock);
  expect(summaryOf(stdout)).toMatchObject({ failed: [] });
  await life.valueKept();
}, 400_000);

it('continues with the returned servers once the survivor of a recovery has lost its data', async () => {
  const life = new ClusterLife(await rangeDocument(ALL));
  const command = (code: number, name: string, ...options: string[]) =>
    run(code, name, life.file, ...options, ...life.unlock);
  const onLost = (script: string) =>
    Promise.all(
      LOST.map((name) => rootScript(life.plain, name, script.replaceAll('NAME', `consul${name.slice(-2)}`))),
    );
  await bareHosts(life.plain);
  await life.apply();
  await life.putValue();
  await onLost('docker update --restart=no NAME && docker kill NAME');
  await until('the quorum is lost', 60_000, async () =>
    /lost quorum|no leader/.test(await command(1, 'status')),
  );
  await command(0, 'recover', '--yes', '--no-snapshot', '--gone', 'node2', 'node3');

  await rootScript(life.plain, 'docker01', 'docker rm -f consul01');
  await onLost('docker update --restart=always NAME && docker start NAME');
  await until('they have a leader', 90_000, async () =>
    (await onLost('docker logs --since "$(docker inspect -f {{.State.StartedAt}} NAME)" NAME 2>&1')).some(
      (log) => log.includes('cluster leadership acquired'),
    ),
  );
  expect(await command(1, 'status')).toContain('raftyard recover');
  expect(await command(1, 'apply', '--yes')).toContain('raftyard recover');
  const refusal = await command(1, 'recover', '--yes');
  expect(refusal).toContain('it is unknown whether node1 still has any');
  await rootScript(life.plain, 'docker01', /docker volume rm \S+/.exec(refusal)?.[0] ?? 'false');

  expect(await command(0, 'recover', '--yes')).toContain('continues with the old data of node2');
  await life.apply();
  await life.valueKept();
  await life.nothingLeft();
}, 600_000);

describe('three servers, of which two are gone', () => {
  const { file, topology, kept, loseQuorum } = threeServers();

  it('keep the writes of a majority that returns after a recovery was killed', async () => {
    await loseQuorum();
    await killRecovery('raft-peers', file, '--gone', 'node2', 'node3');
    await Promise.all(LOST.map((name) => machineOf(name).start()));
    await until('the majority accepts a write', 90_000, async () =>
      (await rootScript(topology(), 'docker02', 'docker exec consul02 consul kv put meanwhile yes')).includes(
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
    expect(await rootScript(topology(), 'docker01', STATE)).toBe('exited no');
    await run(0, 'recover', file, '--abandon', '--yes');
    await run(0, 'status', file);
    expect(await rootScript(topology(), 'docker01', STATE)).toBe('running always');
    expect(await rootScript(topology(), 'docker01', 'docker exec consul01 consul kv get meanwhile')).toBe(
      'yes',
    );
    expect(await changesLeft(topology())).toBe(0);
  }, 400_000);

  it('recover without extra confirmation when two have lost their disks', async () => {
    await Promise.all(LOST.map((name) => rootScript(topology(), name, LOSE_DISK)));
    await until('the quorum is lost', 60_000, async () =>
      (await statusOf(topology())).problems.some((problem) => problem.includes('has lost quorum')),
    );
    const recovered = await raftyard('recover', file, '--yes');
    expect(recovered.code, recovered.stderr).toBe(0);
    expect((await applyTo(topology())).summary).toMatchObject({ result: 'done', failed: [] });
    expect((await statusOf(topology())).problems).toEqual([]);
    expect(await kept()).toBe('yes');
  });
});

describe('five servers, of which three are gone', () => {
  beforeEach(afterEarlierSteps);
  const name = `${range.name}-five`;
  const file = join(temporaryFolder('raftyard-recover-'), 'five.raftyard');
  let own: RangeStatus;
  let five: Topology;
  const gone = ['--no-snapshot', '--gone', 'node3', 'node4', 'node5'];

  beforeAll(async () => {
    own = await rangeUp({ name, hosts: 5, consul: givenConsul() });
    const text = rangeTopology(name, { servers: 5 });
    writeFileSync(file, text);
    const { topology } = readTopology(text);
    if (topology === undefined) throw new Error('the range has no valid topology');
    five = topology;
    expect((await applyTo(five)).summary).toMatchObject({ result: 'done', failed: [] });
    await rootScript(five, 'docker01', 'docker exec consul01 consul kv put kept yes');
  });
  afterAll(async () => {
    await rangeDown(name);
  });

  it('recover with two, even though the first recovery was killed midway', async () => {
    const docker = new Docker({ socketPath: own.engine.socket });
    await Promise.all(own.hosts.slice(2).map(({ container }) => docker.getContainer(container).kill()));
    await until('the quorum is lost', 60_000, async () =>
      (await statusOf(five)).problems.some((problem) => problem.includes('Missing: node3, node4, node5')),
    );
    await killRecovery('raft-peers', file, ...gone);
    const again = await raftyard('recover', file, '--yes', ...gone);
    expect(again.code, again.stderr).toBe(0);
    expect(await rootScript(five, 'docker02', 'docker exec consul02 consul kv get kept')).toBe('yes');
    expect(
      await rootScript(five, 'docker01', 'docker exec consul01 consul operator raft list-peers'),
    ).toMatch(/^Node.*\n(node[12] .* true .*\n?){2}$/);
  });
});
