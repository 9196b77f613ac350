/** The history and the summary of a run say what happened, not what was planned. */
import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { nodeLocations } from '../../../../src/main/engine/agents/servers.js';
import { leadersAfter } from '../../../../src/main/engine/apply/leaders.js';
import { planOperation } from '../../../../src/main/engine/runner/planned.js';
import { RunRecord } from '../../../../src/main/engine/runner/record.js';
import { Journal } from '../../../../src/main/engine/state/journal.js';
import { parseRuns } from '../../../../src/main/engine/state/recorded-runs.js';
import type { Site, UseCaseContext } from '../../../../src/main/engine/types.js';
import { history } from '../../../../src/main/features/history/read.js';
import { define } from '../../../../src/main/operations/apply/definition.js';
import * as restoring from '../../../../src/main/operations/snapshot/restore.js';
import type { RestoreRecord } from '../../../../src/main/operations/snapshot/restore-record.js';
import { RaftyardError } from '../../../../src/shared/errors.js';
import { planApply } from '../../../../src/shared/plan/index.js';
import type { PlannedOperation } from '../../../../src/shared/plan/operation.js';
import { requestOf } from '../../../../src/shared/plan/request/index.js';
import type { Step } from '../../../../src/shared/plan/types.js';
import {
  endOf,
  mergedRuns,
  type NamedRun,
  progressAfter,
  type RecordedRun,
  withRun,
} from '../../../../src/shared/run/history.js';
import type { PlannedRestore, Restored } from '../../../../src/shared/snapshots/index.js';
import { english, msg } from '../../../../src/shared/text/index.js';
import { restoreSnapshot } from '../../../support/on-connections.js';
import { temporaryFolder } from '../../../support/temporary.js';
import { bareFacts, threeServers } from '../../plan/fixture.js';

const topology = threeServers();
const plan = planApply(topology, bareFacts(topology));
const starts = plan.steps.filter(({ action }) => action.kind === 'container-run');
const released = {
  run: '1',
  at: '1',
  who: 'ann@laptop',
  kind: 'apply',
  plan: 'p',
  image: 'consul',
  what: [],
} as const;
const applied = { ...released, operation: 'apply', titles: [] } as const;
const isDeployment = (stored: object): boolean => parseRuns([stored]).some((run: NamedRun) => run.deployment);

const applying = planOperation(topology, 'apply', define(topology, { options: {} }), {
  plan: async () => ({ plan, needsConfirmation: true }),
  begin: async () => true,
});

/** Starts the record of a run of the plan, as the runner does. */
function startRecord(journalDir: string, operation: PlannedOperation = 'apply'): RunRecord {
  const site = { topology, context: { journalDir, holder: 'ann' }, secrets: undefined } as Site;
  const record = new RunRecord(site, { operation, plan: plan.id, hosts: [] }, { holds: () => true });
  record.start();
  return record;
}

const afterSteps = (steps: readonly Step[]) => progressAfter(plan, new Set(steps.map(({ id }) => id)));

it.each([
  ['done', `Deploy ${topology.name}: 3 servers`],
  ['partial', ''],
] as const)('names a run after its request only if it is done: %s', async (result, title) => {
  const record = startRecord(temporaryFolder('raftyard-journal-'));
  const request = requestOf({ topology, facts: bareFacts(topology), plan }, 'apply');
  const outcome = applying.outcome?.(
    { result, changed: 1, skipped: 0, failed: [], hosts: {} },
    { planned: { plan, request, needsConfirmation: true } as never, recorder: undefined },
  );
  await record.end(outcome ?? { result: 'failed', changed: 0 });
  expect(
    mergedRuns([record.journal.runs()]).map(({ request = msg`` }: NamedRun) => english(request)),
  ).toEqual([title]);
  const [stored] = mergedRuns([record.journal.runs()]);
  expect(isDeployment({ ...stored, request: msg`Other words` })).toBe(result === 'done');
});

it('recognizes the deployment that a release recorded', () => {
  const titled = (template: string) => ({ ...released, request: { template, values: [] } });
  expect(['Deploy {0}: {1}', 'Destroy {0}'].map(titled).map(isDeployment)).toEqual([true, false]);
});

it('lists only completed steps, also for a run that is killed', async () => {
  const record = startRecord(temporaryFolder('raftyard-journal-'), 'recovery');
  const { journal } = record;
  expect(mergedRuns([journal.runs()])).toMatchObject([{ what: [], agents: 0 }]);
  const last = starts.slice(-1);
  record.update(afterSteps(last));
  const done = {
    kind: 'apply',
    operation: 'recovery',
    what: last.map(({ title }) => english(title)),
    agents: 1,
  };
  expect(mergedRuns([journal.runs()])).toMatchObject([done]);
  await record.end({ result: 'partial', changed: 1 });
  expect(mergedRuns([journal.runs()])).toMatchObject([{ ...done, end: { result: 'partial' } }]);
});

it('shows a run without a result as interrupted only once its process has exited', async () => {
  const journalDir = temporaryFolder('raftyard-journal-');
  const ends = async (): Promise<string[]> => {
    const { runs } = await history({ ...topology, hosts: [] }, { journalDir } as UseCaseContext);
    return runs.map((run) => english(endOf(run))).sort();
  };
  startRecord(journalDir).update(afterSteps(starts.slice(0, 1)));
  await startRecord(journalDir).end({ result: 'done', changed: 1 });
  expect(await ends()).toEqual(['done', 'no result recorded']);
  const path = join(journalDir, `${topology.id}.jsonl`);
  const { pid } = spawnSync(process.execPath, ['--version']);
  writeFileSync(path, readFileSync(path, 'utf8').replaceAll(`"pid":${process.pid},`, `"pid":${pid},`));
  expect(await ends()).toEqual(['done', 'interrupted']);
});

it('calls an apply that changes the version of Consul an upgrade', () => {
  const issues = [{ severity: 'note', code: 'upgrade', message: msg`done` }] as const;
  const { describe } = define(topology, { options: {} });
  expect([describe(plan).operation, describe({ ...plan, issues }).operation]).toEqual(['apply', 'upgrade']);
});

it('reads records of earlier and later versions, and prefers the copy that names its operation', () => {
  const runs = parseRuns([released, { ...released, kind: 'destroy' }, { ...released, operation: 'unknown' }]);
  expect(runs.map(({ operation }) => operation)).toEqual(['apply', 'destroy', 'apply']);
  expect(runs[0]).toStrictEqual(applied);
  expect(parseRuns([{ ...released, what: ['Start node1'] }])[0]?.titles.map(english)).toEqual([
    'Start node1',
  ]);
  expect(mergedRuns([[{ ...applied, operation: 'restore' }], parseRuns([released])])).toMatchObject([
    { operation: 'restore' },
  ]);
});

it('keeps an apply on a host however often maintenance mode is changed', () => {
  let runs: readonly RecordedRun[] = [applied];
  for (let n = 0; n < 50; n += 1)
    runs = withRun(runs, { ...applied, run: `m${n}`, operation: 'maintenance' });
  expect([runs[0], runs.length, runs.at(-1)?.run]).toEqual([applied, 16, 'm49']);
});

it.each([
  { sends: true, fails: false, recorded: [['restore', 'done']] },
  { sends: true, fails: true, recorded: [['restore', 'failed']] },
  { sends: false, fails: true, recorded: [] },
])(
  'records a restore once it is sent, even if no host stores the record: %j',
  async ({ sends, fails, recorded }) => {
    const context: UseCaseContext = {
      journalDir: temporaryFolder('raftyard-journal-'),
      holder: 'ann',
      connector: {
        connect: () => Promise.reject(new RaftyardError('host-unreachable', 'host is down')),
        close: async () => undefined,
      },
    };
    const spy = vi
      .spyOn(restoring, 'restoreSnapshot')
      .mockImplementation(async (_topology, _planned, _context, _secrets, _options, recording) => {
        if (sends) await recording.start({} as RestoreRecord);
        if (fails) throw new Error('refused');
        return { notes: [] } as unknown as Restored;
      });
    onTestFinished(() => spy.mockRestore());
    const planned = { datacenter: 'dc1', record: null } as PlannedRestore;
    const [outcome] = await Promise.allSettled([
      restoreSnapshot(topology, planned, context, undefined, { skipWait: true, onPart: () => undefined }),
    ]);
    expect(outcome.status).toBe(fails ? 'rejected' : 'fulfilled');
    const runs = mergedRuns([new Journal(context.journalDir, topology.id).runs()]);
    expect(runs.map(({ operation, end }) => [operation, end?.result])).toEqual(recorded);
  },
);

it('gives the time to quorum only after a bootstrap, and never a leader that has left', async () => {
  const clock = {
    quorum: new Map([['dc1', { at: 3000, leader: 'node1' }]]),
    firstCreate: new Map([['dc1', 1000]]),
    away: new Map(),
  };
  const after = (steps: readonly Step[], now?: string) =>
    leadersAfter(steps, nodeLocations(topology), clock, async () => now);
  expect(await after(plan.steps)).toEqual({ leader: { dc1: 'node1' }, quorumMs: { dc1: 2000 } });
  expect(await after(starts.slice(1))).toEqual({ leader: { dc1: 'node1' } });
  const leaves = starts.map(
    (step): Step => ({
      ...step,
      action: { kind: 'leave', datacenter: 'dc1', member: 'old', address: '192.0.2.9', server: true },
    }),
  );
  expect(await after([...starts, ...leaves], 'node2')).toEqual({ leader: { dc1: 'node2' } });
  expect(await after(leaves)).toEqual({});
});
