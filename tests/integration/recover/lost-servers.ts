/** Ways to lose servers, and to interrupt their recovery. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, expect } from 'vitest';
import { snapshotFolder } from '../../../src/main/store/snapshots/index.js';
import type { StepKind } from '../../../src/shared/plan/types.js';
import { serialiseTopology } from '../../../src/shared/topology/index.js';
import type { Topology } from '../../../src/shared/topology/types.js';
import { temporaryFolder } from '../../support/temporary.js';
import {
  applyTo,
  bareHosts,
  CONSUL,
  outer,
  range,
  rangeDocument,
  rootScript,
  STEADY_LEADER,
  statusOf,
  until,
} from '../support/range.js';
import { afterEarlierSteps } from '../support/steps.js';

export const LOST = ['docker02', 'docker03'];
export const LOSE_DISK = 'docker rm -fv $(docker ps -aq); docker volume rm $(docker volume ls -q)';
export const STATE = `docker inspect -f '{{.State.Status}} {{.HostConfig.RestartPolicy.Name}}' consul01`;
export const machineOf = (name: string) =>
  outer.getContainer(range.hosts.find((host) => host.name === name)?.container ?? '');

/** Returns a figure of the Raft state of a server, by its number. */
export const raftFigure = async (topology: Topology, n: number, name: string): Promise<number> =>
  Number(
    await rootScript(
      topology,
      `docker0${n}`,
      `docker exec consul0${n} consul info | sed -n 's/^\\s*${name} = //p'`,
    ),
  );

/** Kills a recovery once a step of this kind is done. */
export async function killRecovery(after: StepKind, ...args: string[]): Promise<void> {
  const child = spawn(process.execPath, ['bin/raftyard.js', 'recover', '--yes', '--json', ...args], {
    stdio: ['ignore', 'pipe', 'ignore'],
  });
  let text = '';
  child.stdout.on('data', (chunk: Buffer) => {
    text += chunk.toString();
    if (new RegExp(`/${after}/.*"state":"done"`).test(text)) child.kill('SIGKILL');
  });
  await once(child, 'close');
  expect(child.signalCode, text).toBe('SIGKILL');
}

/** Deploys three servers with the key `kept` for the tests of a `describe`, which build on each other. */
export function threeServers(settings: Partial<Topology> = {}) {
  beforeEach(afterEarlierSteps);
  const file = join(temporaryFolder('raftyard-recover-'), 'shop.raftyard');
  let topology: Topology;
  const kept = (): Promise<string> =>
    rootScript(topology, 'docker01', 'docker exec consul01 consul kv get kept');

  beforeAll(async () => {
    // The recovered server is its own majority, and elects itself as soon as a heartbeat of the returned servers is late.
    topology = { ...(await rangeDocument({ image: CONSUL })), ...STEADY_LEADER, ...settings };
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
  return { file, topology: () => topology, kept, loseQuorum };
}
