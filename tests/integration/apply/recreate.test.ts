/** Changing the document of a running cluster re-creates the servers one at a time, and preserves the data. */

import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { preflight } from '../../../src/main/engine/index.js';
import type { ProgressEvent } from '../../../src/main/engine/types.js';
import { history } from '../../../src/main/features/history/read.js';
import type { Change } from '../../../src/main/operations/cluster.js';
import { holder } from '../../../src/main/store/process-identity.js';
import { blockingIssues, changeCount, driftOf, planApply } from '../../../src/shared/plan/index.js';
import type { Plan, Step } from '../../../src/shared/plan/types.js';
import { english } from '../../../src/shared/text/index.js';
import type { Topology } from '../../../src/shared/topology/types.js';
import { containerIds } from '../support/inspect.js';
import { putKey, readKey } from '../support/keys.js';
import {
  applyTo,
  bareHosts,
  CONSUL,
  changesLeft,
  onHost,
  operationsOn,
  PROGRIUM,
  planFor,
  rangeDocument,
  rootScript,
  sharedContext,
  statusOf,
} from '../support/range.js';
import { afterEarlierSteps } from '../support/steps.js';
import { lostOf, ONE_ELECTION_MS, writingWhile } from '../support/writing.js';

const stepsOf = (plan: Plan, kind: Step['action']['kind']): Step[] =>
  plan.steps.filter((step) => step.action.kind === kind);

const containerSteps = (plan: Plan): string[] =>
  plan.steps.filter((step) => step.action.kind.startsWith('container-')).map((step) => step.id);

async function leaderOf(topology: Topology): Promise<string> {
  const now = await statusOf(topology);
  expect(now.problems).toEqual([]);
  return now.datacenters[0]?.leader ?? '';
}

interface Absence {
  readonly host: string;
  readonly fromMs: number;
  readonly toMs: number;
}

/** When the engine of each host saw the server's container end, and when it saw one start again. */
async function absences(topology: Topology, sinceMs: number): Promise<Absence[]> {
  const each = await Promise.all(
    topology.hosts.map(async ({ name: host }): Promise<Absence[]> => {
      const text = await rootScript(
        topology,
        host,
        `docker events --since ${Math.floor(sinceMs / 1000)} --until "$(date +%s.%N)" \
           --filter type=container --filter event=die --filter event=start --format '{{json .}}'`,
      );
      const events = text.split('\n').map((line) => JSON.parse(line) as { Action: string; timeNano: number });
      const at = (action: string): number => {
        const found = events.filter((event) => event.Action === action).map(({ timeNano }) => timeNano / 1e6);
        expect(found, `${action} on ${host}`).toHaveLength(1);
        return found[0] ?? Number.NaN;
      };
      return [{ host, fromMs: at('die'), toMs: at('start') }];
    }),
  );
  return each.flat().sort((a, b) => a.fromMs - b.fromMs);
}

/** What the running agents themselves say of their Raft timing, in document order. */
async function electionTimeouts(topology: Topology): Promise<string[]> {
  return await Promise.all(
    topology.hosts.map(async ({ name }) => {
      const text = await rootScript(topology, name, 'curl -fsS http://127.0.0.1:8500/v1/agent/self');
      const self = JSON.parse(text) as { DebugConfig: { ConsulRaftElectionTimeout: string } };
      return self.DebugConfig.ConsulRaftElectionTimeout;
    }),
  );
}

describe('a live cluster whose document changes', () => {
  beforeEach(afterEarlierSteps);
  let first: Topology;
  let changed: Topology;

  beforeAll(async () => {
    first = await rangeDocument({ image: CONSUL, raftMultiplier: 1 });
    changed = { ...first, raftMultiplier: 2, agentOptions: ['-log-level=debug'] };
    await bareHosts(first);
    expect((await applyTo(first)).summary.result).toBe('done');
    await onHost(first, 'docker01', (connection) => putKey(connection, 'raftyard/before', 'kept'));
  });
  afterAll(async () => {
    await bareHosts(first);
  });

  it('plans one server at a time, the leader last, and a quorum at the end', async () => {
    const leader = await leaderOf(first);
    const plan = await planFor(changed);
    const replaced = stepsOf(plan, 'container-replace');
    expect(replaced).toHaveLength(3);
    expect(replaced[2]?.node).toBe(leader);
    for (const [index, step] of replaced.slice(1).entries())
      expect(step.needs, step.id).toContain(replaced[index]?.id);
    expect(stepsOf(plan, 'quorum').map(({ needs }) => needs)).toEqual([replaced.map(({ id }) => id)]);
  });

  it('re-creates the servers one by one: writes pause for one election only, and none is lost', async () => {
    const leader = await leaderOf(first);
    const began = Date.now();
    const steps: (ProgressEvent & { type: 'step' })[] = [];
    let plan: Plan | undefined;
    const written = await writingWhile(changed, async () => {
      const applied = await applyTo(changed);
      expect(applied.summary.failed).toEqual([]);
      expect(applied.summary.result).toBe('done');
      plan = applied.plan;
      for (const event of applied.events)
        if (event.type === 'step' && event.message === undefined) steps.push(event);
    });
    if (plan === undefined) throw new Error('nothing was applied');

    // According to the events, each server is replaced and healthy before the next, with quorum at the end.
    const reported = steps
      .filter(({ step }) => /\/(container-replace|quorum)\//.test(step))
      .map(({ step, state }) => `${step.split('/')[1]} ${state}`);
    const once = ['container-replace running', 'container-replace done'];
    expect(reported).toEqual([...once, ...once, ...once, 'quorum running', 'quorum done']);

    // According to the hosts' engines, no two servers were down at once, and the leader was last.
    const gone = await absences(changed, began);
    expect(gone).toHaveLength(3);
    for (const [index, { fromMs, toMs }] of gone.entries()) {
      expect(toMs).toBeGreaterThan(fromMs);
      const before = gone[index - 1];
      if (before !== undefined) expect(fromMs).toBeGreaterThan(before.toMs);
    }
    const leaderHost = changed.datacenters[0]?.nodes.find((node) => node.name === leader)?.host;
    expect(gone[2]?.host).toBe(leaderHost);

    // As a user of the cluster saw it.
    expect(written.longestGapMs).toBeLessThan(ONE_ELECTION_MS);
    expect(await lostOf(changed, written)).toEqual([]);
    expect(written.acknowledged.length).toBeGreaterThan(20);
  });

  it('is healthy, keeps its data, runs with the new settings, and plans no more changes', async () => {
    const now = await statusOf(changed);
    expect(now.problems).toEqual([]);
    expect(now.datacenters[0]?.nodes.map((node) => node.voter)).toEqual([true, true, true]);
    const value = await onHost(changed, 'docker03', (connection) => readKey(connection, 'raftyard/before'));
    expect(value).toBe('kept');
    expect(await electionTimeouts(changed)).toEqual(['2s', '2s', '2s']);
    expect(await changesLeft(changed)).toBe(0);
  });

  it('reports manual changes, and who applied what', async () => {
    const container = 'docker update "$(docker ps -q --filter label=raftyard.cluster)" --restart';
    const script = `${changed.workdir}/consul-start.sh`;
    await rootScript(changed, 'docker02', `${container}=no && echo '# by hand' >> ${script}`);
    const facts = await preflight(changed, sharedContext(changed));
    await rootScript(changed, 'docker02', `${container}=always && sed -i '$d' ${script}`);
    const { groups } = driftOf(changed, facts, planApply(changed, facts));
    expect(groups.map(({ cause, differences }) => [cause, differences.map(({ host }) => host)])).toEqual([
      ['container', ['docker02']],
      ['file', ['docker02']],
    ]);
    expect(await changesLeft(changed)).toBe(0);
    const { runs, unread } = await history(changed, sharedContext(changed));
    expect(unread).toEqual([]);
    expect(runs.slice(0, 2).map(({ who, kind, end }) => [who, kind, end?.result])).toEqual([
      [holder(), 'apply', 'done'],
      [holder(), 'apply', 'done'],
    ]);
  });

  it('refuses a different image family when the data is kept', async () => {
    const other: Topology = { ...changed, image: PROGRIUM };
    const before = await containerIds(changed);
    const plan = await planFor(other);
    const refused = plan.issues.filter((issue) => issue.code === 'unsupported-upgrade');
    expect(refused.map(({ host, severity }) => [host, severity])).toEqual(
      other.hosts.map(({ name }) => [name, 'blocker']),
    );
    expect(changeCount(plan)).toBe(0);
    await expect(applyTo(other)).rejects.toMatchObject({ code: 'blocked' });
    expect(await containerIds(changed)).toEqual(before);
  });

  it('defers a change of the expected server count, used only for bootstrapping, to the next re-creation', async () => {
    const fewer: Topology = {
      ...changed,
      hosts: changed.hosts.slice(0, 2),
      datacenters: changed.datacenters.map((datacenter) => ({
        ...datacenter,
        nodes: datacenter.nodes.slice(0, 2),
      })),
    };
    const plan = await planFor(fewer);
    expect(containerSteps(plan)).toEqual([]);
    const later = plan.issues.filter((issue) => issue.code === 'at-next-re-creation');
    expect(later.map(({ host, severity }) => [host, severity])).toEqual([
      ['docker01', 'note'],
      ['docker02', 'note'],
    ]);
  });

  it('restarts no agent whose disk is full, whether the plan or only the run finds that', async () => {
    const ids = await containerIds(changed);
    const further = { ...changed, raftMultiplier: 3 };
    const [{ host = '', node = '' } = {}] = stepsOf(await planFor(further), 'container-replace');
    const data = await rootScript(changed, host, 'echo /var/lib/docker/volumes/raftyard-*/_data');
    // The running container keeps the directory that this hides.
    await rootScript(changed, host, `mount -t tmpfs -o size=20m,nr_inodes=150 small ${data}`);
    onTestFinished(async () => void (await rootScript(changed, host, `umount ${data}`)));
    const refusal = `${node} cannot be restarted, because the disk at ${data} is full`;
    const operations = operationsOn(changed);
    const { signal } = new AbortController();
    const blockers = async (topology: Topology, change: Change): Promise<string[]> =>
      blockingIssues((await operations.plan(topology, change, { signal })).plan).map(({ message }) =>
        english(message),
      );

    await rootScript(changed, host, `cd ${data}; touch $(seq 60)`);
    expect(await blockers(changed, { kind: 'restart', request: {} })).toEqual([
      `${refusal}: almost no inodes are left`,
    ]);
    const fill = `head -c 15M /dev/zero >${data}/filler`;
    await rootScript(changed, host, `rm ${data}/*; ${fill}`);
    expect(await blockers(further, { kind: 'apply', options: {} })).toEqual([refusal]);
    expect(await blockers(changed, { kind: 'destroy', keepData: false })).toEqual([]);

    await rootScript(changed, host, `rm ${data}/filler`);
    const review = async (): Promise<boolean> => (await rootScript(changed, host, fill)) === '';
    const run = { signal, review, onEvent: () => undefined, breakLock: false };
    const summary = await operations.planAndApply(further, { kind: 'apply', options: {} }, run);
    expect(summary?.failed.map(({ error }) => english(error.message))).toContain(refusal);
    expect(await containerIds(changed)).toEqual(ids);
  });
});
