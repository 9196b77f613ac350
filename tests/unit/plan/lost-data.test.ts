/** Plans for a datacenter that has lost its data, and for the hosts' last copies of it. */

import { describe, expect, it } from 'vitest';
import { planDestroy } from '../../../src/shared/operations/destroy/plan.js';
import { planRecover } from '../../../src/shared/operations/recover/plan.js';
import type { Facts, PastRun, ReachableFacts } from '../../../src/shared/plan/facts.js';
import { blockingIssues, type PlanOptions, planApply } from '../../../src/shared/plan/index.js';
import { serverAddresses } from '../../../src/shared/plan/lineage/find.js';
import type { Plan } from '../../../src/shared/plan/types.js';
import type { FolderArchive, FolderFacts } from '../../../src/shared/probes/snapshot-folder.js';
import { english } from '../../../src/shared/text/index.js';
import { appliedFacts, bareFacts, threeServers } from './fixture.js';

const topology = threeServers({ dailySnapshots: 7 });
const bare = bareFacts(topology);
const lineage = { id: 'one', follows: [], name: 'shop', updated: '2026', servers: serverAddresses(topology) };
const run = (kind: PastRun['kind'], result: 'done' | 'partial'): PastRun => ({
  ...{ run: kind, at: '', who: '', kind, plan: '', image: '', operation: kind, what: [], titles: [] },
  end: { at: '', result, changed: 1 },
});
const archive = (day: number, change: Partial<FolderArchive> = {}): FolderArchive => ({
  ...{ file: `2026-01-${day}T03-00-00Z.snap`, index: 500, servers: ['id-docker01'], beforeLoss: false },
  ...change,
});
const folder = (...archives: FolderArchive[]): FolderFacts => ({ owner: topology.id, archives });

type Change = (found: ReachableFacts, index: number) => Partial<Record<keyof ReachableFacts, unknown>>;
const onEach = (facts: Facts, change: Change): Facts =>
  Object.fromEntries(
    Object.values(facts).map((found, index) => [
      found.host,
      { ...found, ...change(found as ReachableFacts, index) },
    ]),
  ) as Facts;

const running = onEach(appliedFacts(topology, bare, planApply(topology, bare)), (found, index) => ({
  workdir: { ...found.workdir, lineage, runs: [run('apply', 'done')] },
  agent: { ...found.agent, nodeId: `id-${found.host}`, lastIndex: 600 },
  snapshots: folder(archive(10 + index)),
}));
const lost = onEach(running, () => ({ containers: [], volume: undefined, agent: undefined }));
const onlyRecord = onEach(lost, () => ({ snapshots: undefined }));
const onlyArchives = onEach(lost, () => ({ workdir: { exists: true, files: [] } }));
const withRecord = (change: object): Facts =>
  onEach(onlyRecord, ({ workdir }) => ({ workdir: { ...workdir, ...change } }));

const lossIn = (facts: Facts, options: PlanOptions = {}) =>
  planApply(topology, facts, options).issues.find(({ code }) => code === 'data-lost');
const actions = ({ steps }: Plan, kind: string) =>
  steps.flatMap(({ action }) => (action.kind === kind ? action : []));

describe('a datacenter without data', () => {
  it('blocks the plan first of all, and names the newest snapshot and the way to restore it', () => {
    const [first] = planApply(topology, lost).issues;
    expect(first).toMatchObject({ code: 'data-lost', severity: 'blocker' });
    expect(english(first?.message ?? '')).toBe(
      'dc1 has lost its data: none of its servers has any. The newest snapshot is docker03:2026-01-12T03-00-00Z.snap',
    );
    expect(english(first?.hint ?? '')).toMatch(
      /apply --start-empty dc1.*snapshot restore FILE docker03:2026-01-12T03-00-00Z\.snap.*same document and vault/,
    );
  });

  it('names a newer snapshot on this computer, but none that is damaged or dated in the future', () => {
    const toRestore = [{ datacenter: 'dc1', name: 'here.snap', takenAt: '2026-01-13T00:00:00.000Z' }];
    expect(english(lossIn(lost, { known: { lineages: [], toRestore } })?.message ?? '')).toMatch(
      /is here\.snap$/,
    );
    const odd = [archive(10), archive(11, { index: 0 }), archive(12, { future: true })];
    const facts = onEach(lost, (_, index) => ({ snapshots: folder(...odd.slice(index, index + 1)) }));
    expect(english(lossIn(facts)?.message ?? '')).toMatch(
      /The newest snapshot is docker01:\S+ Raftyard skipped damaged snapshots: docker02:2026-01-11T03-00-00Z\.snap$/,
    );
  });

  it('offers no damaged snapshot, even if there is no other', () => {
    const facts = onEach(lost, (_, index) => ({
      snapshots: index === 0 ? folder(archive(11, { index: 0 })) : undefined,
    }));
    expect(english(lossIn(facts)?.message ?? '')).toBe(
      'dc1 has lost its data: none of its servers has any. Raftyard skipped damaged snapshots: docker01:2026-01-11T03-00-00Z.snap',
    );
  });

  it.each([[[]], [['dc1']]])(
    'says once where it looked, and that a bucket may have more: %j',
    (startEmpty) => {
      const hint = english(lossIn(onlyRecord, { startEmpty })?.hint ?? '');
      expect(
        hint.match(/looked only on this computer and on the servers’ hosts.*?snapshot list --bucket/g),
      ).toHaveLength(1);
    },
  );

  it.each<[string, Facts]>([
    ['only the record remains', onlyRecord],
    ['only the archives remain', onlyArchives],
    ['only one host has a record', { ...bare, docker02: onlyRecord['docker02'] as ReachableFacts }],
    [
      'the volumes were emptied',
      onEach(running, ({ volume }) => ({
        containers: [],
        agent: undefined,
        volume: { ...volume, hasRaftData: false },
      })),
    ],
    [
      'the stopped servers are empty',
      onEach(running, ({ containers }) => ({
        agent: undefined,
        containers: containers.map((one) => ({ ...one, running: false, hasRaftData: false })),
      })),
    ],
  ])('needs --start-empty if %s', (_case, facts) => {
    expect(lossIn(facts)?.severity).toBe('blocker');
    expect(blockingIssues(planApply(topology, facts, { startEmpty: ['dc1'] }))).toEqual([]);
  });

  it.each<[string, Facts, PlanOptions?]>([
    ['the hosts are clean', bare],
    [
      'a volume remains',
      {
        ...lost,
        docker02: onEach(running, () => ({ containers: [], agent: undefined }))['docker02'],
      } as Facts,
    ],
    ['a Docker does not answer', onEach(lost, (_, index) => (index === 0 ? { docker: undefined } : {}))],
    [
      'an agent is being adopted',
      onEach(lost, ({ workdir }) => ({
        workdir: { ...workdir, state: { ...workdir.state, adopting: true } },
      })),
    ],
    [
      'the servers run in containers of others',
      onEach(running, ({ containers }) => ({
        volume: undefined,
        containers: containers.map((one) => ({ ...one, labels: {} })),
      })),
    ],
    ['the first apply never finished', withRecord({ runs: [run('apply', 'partial')] })],
    ['a destroy left the record', withRecord({ runs: [run('apply', 'done'), run('destroy', 'done')] })],
    [
      'a host missed the destroy',
      onlyRecord,
      { known: { lineages: [{ ...lineage, updated: '2027', servers: [] }] } },
    ],
    [
      'a destroy left the archives',
      onEach(onlyArchives, ({ snapshots }) => ({ snapshots: { ...snapshots, left: true } })),
    ],
    ['an earlier release’s destroy left them', onlyArchives, { known: { lineages: [], destroyed: true } }],
  ])('is not called lost if %s', (_case, facts, options) => {
    expect(lossIn(facts, options)).toBeUndefined();
  });

  it('is what a recovery reports, instead of having nothing to do', () => {
    expect(planRecover(topology, lost, { gone: [], at: '2026' }).issues[0]).toEqual(lossIn(lost));
  });

  it('marks each host’s newest archive before its server starts', () => {
    const { steps } = planApply(topology, lost, { startEmpty: ['dc1'] });
    const own = steps.filter(({ host }) => host === 'docker02');
    const spare = own.find(({ action }) => action.kind === 'snapshot-spare');
    expect(spare?.action).toMatchObject({ file: '2026-01-11T03-00-00Z.snap' });
    expect(own.find(({ action }) => action.kind === 'container-run')?.needs).toContain(spare?.id);
    expect(actions(planApply(topology, running), 'snapshot-spare')).toEqual([]);
  });
});

describe('a datacenter that was started empty', () => {
  const started = onEach(running, () => ({ snapshots: folder(archive(10, { beforeLoss: true })) }));
  const reminderIn = (facts: Facts) =>
    planApply(topology, facts).issues.find(({ code }) => code === 'not-restored');

  it('has a reminder in every plan, even before its servers answer', () => {
    for (const facts of [started, onEach(started, () => ({ agent: undefined }))])
      expect(english(reminderIn(facts)?.hint ?? '')).toMatch(
        /snapshot restore FILE \w+:2026-01-10T03-00-00Z/,
      );
  });

  it('has none after a restore', () => {
    const end = { at: '2026-01-11T00:00:00.000Z', result: 'done', changed: 1 };
    const restored = onEach(started, ({ workdir }) => ({
      workdir: { ...workdir, runs: [{ ...run('apply', 'done'), operation: 'restore', end }] },
    }));
    expect([restored, running].map(reminderIn)).toEqual([undefined, undefined]);
  });
});

describe('servers that have started a new cluster by themselves', () => {
  const restarted = onEach(running, ({ agent }) => ({ agent: { ...agent, lastIndex: 20 } }));

  it('are found by their Raft index, and the user can accept the empty cluster', () => {
    expect(lossIn(running)).toBeUndefined();
    expect(english(lossIn(restarted)?.message ?? '')).toContain('have started a new, empty cluster');
    expect(actions(planApply(topology, restarted), 'snapshot-spare')).toEqual([]);
    expect(actions(planApply(topology, restarted, { startEmpty: ['dc1'] }), 'snapshot-spare')).toHaveLength(
      3,
    );
  });

  it('are not concluded from one archive, which a returned server may have saved', () => {
    const ahead = onEach(running, (_, index) =>
      index === 0 ? { snapshots: folder(archive(20, { index: 900 })) } : {},
    );
    expect(lossIn(ahead)).toBeUndefined();
  });
});

describe('a destroy', () => {
  const downloads = (facts: Facts, options = {}) =>
    planDestroy(topology, facts, options).steps.flatMap(({ action }) =>
      action.kind === 'snapshot-timer' && action.folder !== undefined ? (action.download ?? 'nothing') : [],
    );
  const silent = {
    snapshotAccess: {
      token: true,
      refused: { docker01: 'no-forwarding', docker02: 'no-forwarding', docker03: 'no-forwarding' },
    },
  };

  it.each<[string, string, Facts, object?]>([
    ['before-loss', 'a snapshot has the current data', running],
    ['newest', 'no server has data', lost],
    ['newest', 'no snapshot can be saved', running, silent],
    [
      'newest',
      'the index went back',
      onEach(running, ({ agent }) => ({ agent: { ...agent, lastIndex: 20 } })),
    ],
    [
      'newest',
      'the servers are new',
      onEach(running, ({ agent }) => ({ agent: { ...agent, nodeId: 'new' } })),
    ],
    ['nothing', 'the user wants no snapshot', lost, { snapshot: false }],
  ])('downloads %s if %s', (expected, _case, facts, options) => {
    expect(downloads(facts, options)).toEqual([expected, expected, expected]);
  });

  it('names what it downloads', () => {
    const spared = onEach(running, () => ({
      snapshots: folder(archive(20), archive(10, { beforeLoss: true })),
    }));
    const note = planDestroy(topology, spared).issues.find(({ code }) => code === 'last-copy');
    expect(english(note?.message ?? '')).toMatch(/first: 2026-01-10T03-00-00Z\.snap$/);
  });

  it('marks a folder that it keeps', () => {
    expect(actions(planDestroy(topology, running, { keepData: true }), 'snapshot-timer')).toMatchObject(
      Array(3).fill({ leaves: '/opt/consul/snapshots' }),
    );
  });
});

describe('another cluster’s folder', () => {
  const theirs = () => ({ snapshots: { owner: 'another', archives: [archive(10)] } });

  it('is a conflict for a timer, and no sign of lost data', () => {
    for (const facts of [
      onEach(bare, theirs),
      onEach(bare, () => ({ snapshots: { archives: [archive(10)] } })),
    ])
      expect(blockingIssues(planApply(topology, facts)).map(({ code }) => code)).toEqual(
        Array(3).fill('foreign-file'),
      );
    expect(blockingIssues(planApply(threeServers(), onEach(bare, theirs)))).toEqual([]);
  });

  it('is not deleted, even without a snapshot', () => {
    const plan = planDestroy(topology, onEach(running, theirs), { snapshot: false });
    expect(JSON.stringify(plan.steps.map(({ action }) => action))).not.toContain('/opt/consul/snapshots');
  });
});
