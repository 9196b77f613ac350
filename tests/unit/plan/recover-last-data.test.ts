/** node1 survived a recovery and then lost its data, while node2 and node3 have returned with theirs. */
import { describe, expect, it } from 'vitest';
import { afterRecovery, missingServers, planRecover } from '../../../src/shared/operations/recover/plan.js';
import type { ContainerFacts, Facts, ReachableFacts } from '../../../src/shared/plan/facts.js';
import { blockingIssues, changeCount, planApply } from '../../../src/shared/plan/index.js';
import { traitsOf } from '../../../src/shared/plan/step-kinds.js';
import type { Plan } from '../../../src/shared/plan/types.js';
import { actionsOf, english } from '../../../src/shared/text/index.js';
import { bareFacts, threeServers } from './fixture.js';
import { afterLoss, idOf, type Seat } from './outage.js';
import { servers, withNodes, withUnreachable } from './six-hosts.js';

const three = threeServers();
const AT = '2026-12-23T01:02:03.456Z';
const markOf = (n: number, since = AT) => ({ node: `node${n}`, id: idOf(n), since });
const on = (facts: Facts, host: string) => facts[host] as ReachableFacts;
const change = (facts: Facts, host: string, to: (found: ReachableFacts) => object): Facts =>
  ({ ...facts, [host]: to(on(facts, host)) }) as Facts;
const marking = (facts: Facts, host: string, gone: readonly object[]): Facts =>
  change(facts, host, (found) => ({
    ...found,
    workdir: { ...found.workdir, state: { ...found.workdir.state, gone } },
  }));
const members = [1, 2, 3].map((n) => ({ name: `node${n}`, address: `192.0.2.${n}`, alive: n > 1 }));
const peers = members.map(({ address }) => `${address}:8300`);
const leading = (found: ReachableFacts) => ({
  ...found,
  agent: { ...found.agent, leader: '192.0.2.2:8300', members, peers },
});
const withoutContainer = ({ agent: _, ...found }: ReachableFacts) => ({ ...found, containers: [] });
const withoutData = ({ volume: _, ...found }: ReachableFacts) => withoutContainer(found);
const stoppedWith =
  (more: Partial<ContainerFacts>) =>
  ({ agent: _, ...found }: ReachableFacts) => ({
    ...found,
    containers: found.containers.map((one) => ({ ...one, running: false, ...more })),
  });

const marked = (...seats: Seat[]): Facts =>
  marking(afterLoss(three, ...seats), 'docker01', [markOf(2), markOf(3)]);
const back = ['docker02', 'docker03'].reduce(
  (facts, host) => change(facts, host, leading),
  marked('alone', 'alone', 'alone'),
);
const recover = (facts: Facts, ...gone: string[]): Plan => planRecover(three, facts, { gone, at: AT });
const kinds = ({ steps }: Plan) => steps.map(({ action }) => action.kind);
const deletes = ({ steps }: Plan): boolean => steps.some((step) => traitsOf(step).deletesData);
const hints = (plan: Plan): string =>
  blockingIssues(plan)
    .map(({ hint = '' }) => english(hint))
    .join();
const advice = (plan: Plan) => [...new Set(blockingIssues(plan).flatMap(({ hint = '' }) => actionsOf(hint)))];

/** Returns the hosts after a plan that takes servers back. */
function readmitted(facts: Facts, plan: Plan): Facts {
  expect(blockingIssues(plan)).toEqual([]);
  expect(deletes(plan)).toBe(false);
  return plan.steps.reduce(
    (all, { host, action }) =>
      action.kind === 'lost-marks-remove' ? marking(all, host, action.state.gone ?? []) : all,
    facts,
  );
}

it.each([
  ['has lost its container and its volume', withoutData],
  ['is empty', stoppedWith({ hasRaftData: false })],
])('continues with the returned servers if the current one %s', (_, lose) => {
  const facts = change(back, 'docker01', lose);
  expect(advice(planApply(three, facts))).toEqual(['wipe-returned']);
  const plan = recover(facts);
  expect(changeCount(plan)).toBe(1);
  expect(
    plan.issues.filter(({ severity }) => severity === 'confirm').map(({ message }) => english(message)),
  ).toEqual([
    expect.stringMatching(/continues with the old data of node2.*node3.*writes since the recovery/),
  ]);
  expect(actionsOf(afterRecovery(plan) ?? '')).toContain('apply');
  const next = planApply(three, readmitted(facts, plan));
  expect(blockingIssues(next)).toEqual([]);
  expect(deletes(next)).toBe(false);
  expect(next.steps.filter((step) => traitsOf(step).startsAgent).map(({ host }) => host)).toEqual([
    'docker01',
  ]);
});

describe('a current server that may have data', () => {
  it.each([
    ['cannot be read', stoppedWith({}), /docker start consul01/],
    ['has only its volume', withoutContainer, /run sh \/opt\/consul\/\S+ on docker01/],
  ])('blocks the wipe if it %s, with both ways on', (_, hide, start) => {
    const plan = recover(change(back, 'docker01', hide));
    expect(plan.steps).toEqual([]);
    expect(hints(plan)).toMatch(start);
    expect(hints(plan)).toMatch(/docker volume rm raftyard-\w+-node1/);
    expect(advice(plan)).toEqual(['recover']);
  });

  it('allows the wipe once its files prove that it has', () => {
    const plan = recover(change(back, 'docker01', stoppedWith({ hasRaftData: true })));
    expect(blockingIssues(plan)).toEqual([]);
    expect(kinds(plan).filter((kind) => kind === 'volume-remove')).toHaveLength(2);
  });

  it('must be declared lost if it cannot be reached', () => {
    const facts = withUnreachable(marking(back, 'docker02', [markOf(2), markOf(3)]), 'docker01');
    expect(missingServers(three, facts, []).map(({ name }) => name)).toEqual(['node1']);
    expect(recover(facts).steps).toEqual([]);
    expect(hints(recover(facts))).toContain('--gone node1');
    const next = planApply(three, readmitted(facts, recover(facts, 'node1')));
    expect(next.issues.map(({ code }) => code)).not.toContain('returned');
  });
});

it('recovers the quorum with a single returned server, after taking it back', () => {
  const facts = marked('wiped', 'alone', 'lost');
  const next = recover(readmitted(facts, recover(facts, 'node3')), 'node3');
  expect(blockingIssues(next)).toEqual([]);
  expect(next.steps.filter(({ action }) => action.kind === 'raft-peers')).toMatchObject([
    { host: 'docker02' },
  ]);
});

it('takes back the servers of the latest recovery, and then wipes those of an earlier one', () => {
  const marks = [markOf(2), markOf(3, '2026-01-01T00:00:00.000Z')];
  const facts = change(marking(back, 'docker01', marks), 'docker01', withoutData);
  const next = recover(readmitted(facts, recover(facts)));
  expect(next.steps.filter(({ action }) => action.kind === 'volume-remove')).toMatchObject([
    { host: 'docker03' },
  ]);
});

it('keeps the volume that an interrupted wipe has left, and lets that recovery be abandoned', () => {
  const volumes = [{ host: 'docker02', name: on(back, 'docker02').volume?.name }];
  const work = [
    {
      run: 'r',
      who: 'ann',
      at: AT,
      operation: 'recovery',
      hosts: [],
      state: 'stopped',
      values: { recoveries: [], volumes },
    },
  ];
  const wiping = change(change(back, 'docker02', withoutContainer), 'docker03', withoutData);
  const facts = change(wiping, 'docker01', (found) => ({ ...withoutData(found), work }));
  expect(deletes(recover(facts))).toBe(false);
  expect(advice(recover(facts))).toEqual(['abandon-recovery']);
  expect(blockingIssues(planRecover(three, facts, { gone: [], at: AT, abandon: true }))).toEqual([]);
});

it('does not let an apply remove returned servers from their former hosts', () => {
  const six = servers(3);
  const moved = withNodes(six, (nodes) =>
    nodes.map((node, index) => (index === 0 ? node : { ...node, host: `docker0${index + 3}` })),
  );
  const before = marking(afterLoss(six, 'wiped', 'alone', 'alone'), 'docker01', [markOf(2), markOf(3)]);
  const bare = bareFacts(moved);
  const old = ['docker02', 'docker03'].reduce((all, host) => change(all, host, leading), before);
  const facts = { ...old, ...Object.fromEntries(Object.entries(bare).slice(3)) };
  expect(
    blockingIssues(planApply(moved, facts, { startEmpty: ['dc1'] })).filter(
      ({ code }) => code === 'returned',
    ),
  ).toHaveLength(2);
  const next = planApply(moved, readmitted(facts, planRecover(moved, facts, { gone: [], at: AT })));
  expect(blockingIssues(next)).toEqual([]);
});
