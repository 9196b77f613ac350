/** A sole server in a container that was started by hand, for the tests of its adoption. */
import { readFileSync, writeFileSync } from 'node:fs';
import { afterAll, beforeAll, beforeEach, expect } from 'vitest';
import { imageFamily } from '../../../src/shared/consul/index.js';
import type { Topology } from '../../../src/shared/topology/index.js';
import { has } from '../../../src/shared/versions/index.js';
import { startByHand } from '../../foreign/containers.js';
import { machinesOf, removeAgents } from '../../foreign/hosts.js';
import { AdoptionStory } from '../../foreign/story.js';
import type { Machine } from '../../lifecycle/machine.js';
import { CONSUL, range } from '../support/range.js';
import { afterEarlierSteps } from '../support/steps.js';

export const [server, client] = machinesOf(range) as [Machine, Machine];
export const ignoresWal = !has(imageFamily(CONSUL).version, 'data', 'raft/wal');
export const DELETE_LOG = 'rm -rf raft.db wal';
/** The file stays the same, so only the agent's answers show the loss. */
export const EMPTY_LOG = ignoresWal ? ': >raft.db' : DELETE_LOG;

export const containers = (): Promise<string> =>
  server.run(
    `docker inspect -f '{{.Name}} {{.State.Status}} {{.HostConfig.RestartPolicy.Name}}' $(docker ps -aq)`,
  );

/** Starts and imports the server for the tests of a `describe`, which build on each other. */
export function soleContainer() {
  const ended = new AbortController();
  const story = new AdoptionStory(ended.signal, [server]);
  beforeAll(async () => {
    await removeAgents([server]);
    // The entrypoint then runs setcap on the program, which Docker lists as changed.
    const lowPorts = '-e CONSUL_ALLOW_PRIVILEGED_PORTS=yes';
    await startByHand([server], CONSUL, `-hcl 'performance { raft_multiplier = 1 }'`, '', lowPorts);
    await story.begin();
  });
  beforeEach(afterEarlierSteps);
  afterAll(async () => {
    ended.abort();
    await removeAgents([server]);
  });

  async function withEdit<T>(change: Partial<Topology>, work: () => Promise<T>): Promise<T> {
    const text = readFileSync(story.file, 'utf8');
    story.edit(() => change);
    return await work().finally(() => writeFileSync(story.file, text));
  }

  /** Checks that every acknowledged write is in the cluster, or in the damaged copy that an error names. */
  async function expectOriginalData(output: string): Promise<void> {
    const { application } = story;
    const damaged = /is kept in (\S+raftyard-damaged-\w+)/.exec(output)?.[1];
    expect(damaged, output).toBeDefined();
    const kept = await server.run(
      `cd ${damaged}/raft && { grep --exclude-dir=snapshots -rahoE '"shop/[0-9]+"' . || true; }`,
    );
    expect(kept).not.toContain('"shop/1"');
    application.expectOnly(
      new Set([...application.acknowledged()].filter((key) => !kept.includes(`"${key}"`))),
    );
    expect(await containers()).toBe('/consul01 running always');
    await story.judge();
  }
  return { story, withEdit, expectOriginalData };
}
