/** A plan that deletes a server's data begins with a snapshot, or says first that none can be saved. */
import { describe, expect, it } from 'vitest';
import { planDestroy } from '../../../src/shared/operations/destroy/plan.js';
import { afterRecovery, planRecover } from '../../../src/shared/operations/recover/plan.js';
import type { AgentFacts, Facts, ReachableFacts } from '../../../src/shared/plan/facts.js';
import { blockingIssues, driftOf, outlineOf, planApply } from '../../../src/shared/plan/index.js';
import type { Plan } from '../../../src/shared/plan/types.js';
import { withSavedSnapshots } from '../../../src/shared/run/snapshots.js';
import { english, renderMessages } from '../../../src/shared/text/index.js';
import { NOT_SECURED } from '../../../src/shared/topology/index.js';
import type { Node, Topology } from '../../../src/shared/topology/types.js';
import { newTopology } from '../../support/plain-topology.js';
import { appliedFacts, bareFacts, threeServers } from './fixture.js';
import { afterLoss, idOf } from './outage.js';
import { before, stepsOfKind } from './secured.js';

const AT = '2026-12-23T01:02:03.456Z';
const hosts = [1, 2, 3, 4, 5].map((n) => ({ name: `docker0${n}`, address: `192.0.2.${n}` }));
const five = {
  ...newTopology({ name: 'shop', hosts, servers: 3, image: 'hashicorp/consul:1.20.1' }),
  id: '11111111-2222-4333-8444-555555555555',
};
const having = (topology: Topology, change: (nodes: readonly Node[]) => readonly Node[]): Topology => ({
  ...topology,
  datacenters: topology.datacenters.map((one) => ({ ...one, nodes: change(one.nodes) })),
});
const without = (name: string): Topology =>
  having(five, (nodes) => nodes.filter((node) => node.name !== name));

function deployed(topology: Topology): Facts {
  const bare = bareFacts(topology);
  return { ...bare, ...appliedFacts(topology, bare, planApply(topology, bare)) };
}
const on = (facts: Facts, host: string, change: (found: ReachableFacts) => ReachableFacts): Facts => {
  const found = facts[host];
  return found?.reachable === true ? { ...facts, [host]: change(found) } : facts;
};
const saying = (facts: Facts, host: string, change: Partial<AgentFacts>): Facts =>
  on(facts, host, (found) =>
    found.agent === undefined ? found : { ...found, agent: { ...found.agent, ...change } },
  );
const outline = (plan: Plan): string[] => outlineOf(plan).map(({ text }) => english(text));
const sources = (plan: Plan) =>
  plan.steps.flatMap(({ action }) => (action.kind === 'snapshot' ? [action.source] : []));
const facts = deployed(five);

describe('the snapshot before a deletion', () => {
  const anonymous = { ...five, data: 'anonymous' as const };
  const onAnonymous = on(deployed(anonymous), 'docker02', (found) => ({
    ...found,
    containers: found.containers.map((one) => ({
      ...one,
      mounts: [{ type: 'volume', source: 'a'.repeat(64), target: '/consul/data', readOnly: false }],
    })),
  }));

  it.each<[string, (options: { snapshot?: false }) => Plan]>([
    ['destroy', (options) => planDestroy(five, facts, options)],
    [
      'destroy that cannot keep the data',
      (options) => planDestroy(anonymous, onAnonymous, { ...options, keepData: true }),
    ],
    ['removal of a server', (options) => planApply(without('node3'), facts, options)],
    [
      'recovery',
      (options) =>
        planRecover(threeServers(), afterLoss(threeServers(), 'alone', 'lost', 'lost'), {
          ...options,
          gone: ['node2', 'node3'],
          at: AT,
        }),
    ],
  ])('precedes every step of a %s, unless it is declined', (_what, make) => {
    const plan = make({});
    const [first, ...rest] = plan.steps;
    expect(stepsOfKind(plan, 'snapshot')).toEqual([first]);
    for (const step of rest) expect(before(plan, step)).toContain(first?.id);
    expect(make({ snapshot: false }).steps.map(({ id }) => id)).toEqual(rest.map(({ id }) => id));
  });

  it('is the only one if the servers are upgraded as well', () => {
    const plan = planApply({ ...without('node3'), image: 'hashicorp/consul:1.21.0' }, facts);
    expect(sources(plan)).toMatchObject([{ stale: false }]);
    const ids = plan.steps.map(({ id }) => id);
    expect(ids).toEqual(expect.arrayContaining([...new Set(plan.steps.flatMap(({ needs }) => needs))]));
  });

  it('is left out where no server loses data', () => {
    expect(sources(planDestroy(five, facts, { keepData: true }))).toEqual([]);
    expect(sources(planApply(without('node3'), facts, { keepData: true }))).toEqual([]);
    const plan = planApply(without('node5'), facts);
    expect(sources(plan)).toEqual([]);
    expect(renderMessages(stepsOfKind(plan, 'volume-remove'))).toMatchObject([
      { risk: 'low', before: expect.not.stringContaining('Raft') },
    ]);
  });

  it('comes from a former server if no node of the document runs', () => {
    const moved = having(five, (nodes) =>
      nodes.slice(0, 1).map((node) => ({ ...node, name: 'new1', host: 'docker05' })),
    );
    const old = deployed(having(five, (nodes) => nodes.slice(0, 1)));
    expect(sources(planDestroy(moved, old))).toMatchObject([{ server: { node: 'node1', host: 'docker01' } }]);
  });

  it('comes from another server if one refuses', () => {
    const snapshotAccess = { token: true, refused: { docker01: 'no-forwarding' } } as const;
    expect(sources(planDestroy(five, facts, { snapshotAccess }))).toMatchObject([
      { server: { node: 'node2' } },
    ]);
  });

  it.each<[string, Plan]>([
    ['no server with that data responds', planDestroy(five, afterLoss(five, 'stopped', 'stopped', 'lost'))],
    [
      'this computer has no management token, or its vault is locked',
      planDestroy(
        { ...five, secure: { ...NOT_SECURED, acl: true } },
        saying(facts, 'docker01', { acl: { enabled: true, deny: true } }),
        { snapshotAccess: { token: false, refused: {} } },
      ),
    ],
  ])('is replaced by copies of the data in a destroy if %s', (why, plan) => {
    expect(sources(plan)).toEqual([]);
    expect(blockingIssues(plan)).toEqual([]);
    const copies = stepsOfKind(plan, 'data-backup');
    expect(renderMessages(copies[0])).toMatchObject({ before: `no snapshot is possible: ${why}` });
    for (const step of stepsOfKind(plan, 'volume-remove'))
      expect([...before(plan, step)]).toEqual(expect.arrayContaining(copies.map(({ id }) => id)));
  });

  it('blocks a destroy that cannot copy the data either, until it is declined', () => {
    const stopped = afterLoss(five, 'stopped', 'stopped', 'lost');
    const withoutRoot = on(stopped, 'docker01', (found) => ({ ...found, root: 'none' }));
    const noCopy = (plan: Plan) => renderMessages(plan.issues.filter(({ code }) => code === 'no-copy'));
    expect(noCopy(planDestroy(five, withoutRoot))).toMatchObject([
      { severity: 'blocker', hint: expect.stringMatching(/destroy FILE --keep-data.*--no-snapshot/) },
    ]);
    expect(noCopy(planDestroy(five, withoutRoot, { snapshot: false }))).toEqual([]);
  });

  it('is named in the summary, with the way to restore it', () => {
    const plan = planDestroy(five, facts);
    const done = { result: 'done', changed: 1, skipped: 0, failed: [], hosts: {} } as const;
    const paths = new Map([[plan.steps[0]?.id ?? '', '/x.snap']]);
    expect(renderMessages(withSavedSnapshots(done, plan, paths, five.datacenters))).toMatchObject({
      snapshots: [{ datacenter: 'dc1', path: '/x.snap' }],
      notes: [
        expect.stringMatching(/\(raftyard apply\), then .*\(raftyard snapshot restore FILE \/x\.snap\)\.$/),
      ],
    });
    expect(withSavedSnapshots(done, plan, new Map(), five.datacenters)).toBe(done);
  });
});

describe('servers that return after being abandoned and replaced', () => {
  const three = having(five, (nodes) => nodes.slice(0, 3));
  const places: Readonly<Record<string, string>> = { node2: 'docker04', node3: 'docker05' };
  const replaced = having(three, (nodes) =>
    nodes.map((node) => ({ ...node, host: places[node.name] ?? node.host })),
  );
  const gone = [2, 3].map((n) => ({ node: `node${n}`, id: idOf(n), since: AT }));
  const recorded = on(deployed(replaced), 'docker01', ({ workdir, ...found }) => ({
    ...found,
    workdir: workdir.state === undefined ? workdir : { ...workdir, state: { ...workdir.state, gone } },
  }));
  const peers = [1, 4, 5].map((n) => `192.0.2.${n}:8300`);
  const back: Facts = {
    ...['docker01', 'docker04', 'docker05'].reduce((all, host) => saying(all, host, { peers }), recorded),
    ...Object.fromEntries(
      [2, 3].flatMap((n) =>
        Object.entries(
          saying(deployed(three), `docker0${n}`, { nodeId: idOf(n), leader: '192.0.2.2:8300' }),
        ).filter(([host]) => host === `docker0${n}`),
      ),
    ),
  };

  it.each<[string, Plan]>([
    ['apply', planApply(replaced, back)],
    ['recover', planRecover(replaced, back, { gone: [], at: AT })],
  ])('are removed by %s, after a snapshot of their own data, and without leaving', (_what, plan) => {
    expect(blockingIssues(plan)).toEqual([]);
    expect(sources(plan)).toMatchObject([{ server: { host: 'docker02' }, diverged: true, stale: false }]);
    expect(stepsOfKind(plan, 'leave')).toEqual([]);
    expect(stepsOfKind(plan, 'volume-remove').map(({ host }) => host)).toEqual(['docker02', 'docker03']);
    expect(outline(plan)).toEqual([
      'First: Save a snapshot of the diverged data of node2, node3 on this computer.',
      'Cleans up docker02, the old host of node2, and deletes Consul’s data there: this cannot be undone.',
      'Cleans up docker03, the old host of node3, and deletes Consul’s data there: this cannot be undone.',
    ]);
  });

  describe('without a firewall', () => {
    const voters = [1, 2, 3].map((n) => ({ id: idOf(n), address: `192.0.2.${n}:8300` }));
    const stalled = { leader: '192.0.2.2:8300', raft: { stalled: true, voters: [] } } as const;
    const mixed = { ...stalled, raft: { stalled: true, mixed: true, voters } } as const;
    const reverted = { leader: '', raft: { voters } };
    const foreign = { leader: stalled.leader, diverged: 'stalled' } as const;
    const overwritten = { ...foreign, diverged: 'mixed' } as const;
    const intact = { leader: '', raft: { voters: [] } };
    const withAgents = (from: Facts, ...agents: Partial<AgentFacts>[]): Facts =>
      [1, 4, 5].reduce((all, n, at) => saying(all, `docker0${n}`, agents[at] ?? {}), from);
    const recover = (found: Facts): Plan => planRecover(replaced, found, { gone: [], at: AT });
    const hostsOf = (plan: Plan, kind: Parameters<typeof stepsOfKind>[1]): string =>
      stepsOfKind(plan, kind)
        .map(({ host }) => host.at(-1))
        .join('');

    it.each([
      ['none follows them', back, [intact, intact, intact], '23', '23', '', true],
      ['two follow them', back, [stalled, stalled, intact], '12345', '23', '14', true],
      ['one has mixed data', back, [mixed, intact, intact], '12345', '123', '', true],
      ['a second one is about to get it', back, [mixed, stalled, intact], '12345', '1423', '', false],
      ['one follows two leaders', back, [{}, { leader: stalled.leader }, {}], '12345', '423', '', true],
      ['two follow them in their own term', back, [foreign, foreign, intact], '12345', '23', '14', true],
      ['one is mixed in its own term', back, [overwritten, foreign, foreign], '12345', '123', '45', true],
      ['all have mixed data', back, [mixed, mixed, mixed], '12345', '23', '145', true],
      ['they have gone again', recorded, [reverted, reverted, intact], '145', '', '14', true],
    ])('repairs the current servers if %s', (_, from, agents, copied, wiped, restarted, elects) => {
      const plan = recover(withAgents(from, ...agents));
      expect(blockingIssues(plan)).toEqual([]);
      const kinds = ['snapshot', 'leave', 'data-backup', 'volume-remove', 'container-restart'] as const;
      expect(kinds.map((kind) => hostsOf(plan, kind))).toEqual(['', '', copied, wiped, restarted]);
      expect(stepsOfKind(plan, 'quorum')).toHaveLength(Number(elects));
      expect(english(afterRecovery(plan) ?? '').includes('Run the recovery again')).toBe(!elects);
    });

    it('wipes them before it recovers the server that an interrupted repair has left', () => {
      const found = ['docker01', 'docker04'].reduce(
        (all, host) =>
          on(all, host, ({ agent: _, volume: _volume, ...rest }) => ({ ...rest, containers: [] })),
        withAgents(back, {}, {}, { ...intact, nodeId: idOf(5) }),
      );
      const kinds = ['volume-remove', 'raft-peers', 'quorum'] as const;
      expect(kinds.map((kind) => hostsOf(recover(found), kind))).toEqual(['23', '', '']);
    });

    it('leaves the current servers alone while they have a leader', () => {
      const plan = recover(withAgents(back, {}, {}, stalled));
      expect([hostsOf(plan, 'volume-remove'), hostsOf(plan, 'container-restart')]).toEqual(['23', '']);
    });

    it('blocks an apply, and makes destroy copy every server', () => {
      const found = withAgents(back, stalled, stalled, intact);
      expect(blockingIssues(planApply(replaced, found)).map(({ code }) => code)).toContain('returned');
      const plan = planDestroy(replaced, found);
      expect([hostsOf(plan, 'snapshot'), hostsOf(plan, 'data-backup')]).toEqual(['', '12345']);
    });
  });

  it('are named by drift', () => {
    const { groups } = renderMessages(driftOf(replaced, back, planApply(replaced, back)));
    const reported = groups.flatMap(({ differences }) => differences.map(({ what }) => what));
    expect(reported.filter((what) => what.includes('was declared permanently lost'))).toHaveLength(2);
  });
});
