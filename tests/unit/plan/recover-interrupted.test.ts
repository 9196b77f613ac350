/** A recovery of two of five servers that ends after any of its steps: it can be finished, or abandoned until a list is read. */
import { describe, expect, it } from 'vitest';
import {
  planRecover,
  type RecoverOptions,
  valuesToFinish,
} from '../../../src/shared/operations/recover/plan.js';
import type { ContainerFacts, Facts, ReachableFacts } from '../../../src/shared/plan/facts.js';
import { blockingIssues, planApply } from '../../../src/shared/plan/index.js';
import { sectionsOf } from '../../../src/shared/plan/sections.js';
import type { Plan, Step } from '../../../src/shared/plan/types.js';
import { actionsOf, english } from '../../../src/shared/text/index.js';
import { newTopology } from '../../support/plain-topology.js';
import { afterLoss, idOf } from './outage.js';

const hosts = [1, 2, 3, 4, 5].map((n) => ({ name: `docker0${n}`, address: `192.0.2.${n}` }));
const five = newTopology({ name: 'shop', hosts, image: 'hashicorp/consul:1.20.1' });
const all = afterLoss(five, 'alone', 'alone', 'alone', 'alone', 'alone');
const lost = afterLoss(five, 'alone', 'alone', 'lost', 'lost', 'lost');
const FIRST = { gone: ['node3', 'node4', 'node5'], at: '2026-12-23T01:00:00.000Z' };
const AGAIN = { ...FIRST, at: '2026-12-23T02:00:00.000Z' };
const ABANDON = { gone: [], abandon: true, at: '2026-12-23T03:00:00.000Z' };
const on = (facts: Facts, host: string) => facts[host] as ReachableFacts;

function answering(found: ReachableFacts, change: object): ReachableFacts {
  const { agent } = on(all, found.host);
  return { ...found, ...(agent && { agent: { ...agent, ...change } }) };
}

function afterStep(found: ReachableFacts, { action }: Step): ReachableFacts {
  const { agent: _, ...silent } = found;
  const container = (change: Partial<ContainerFacts>, base = found) => ({
    ...base,
    containers: base.containers.map((one) => ({ ...one, ...change })),
  });
  const hasPeerList = found.containers[0]?.hasPeerList === true;
  switch (action.kind) {
    case 'container-stop':
      return container(
        { running: false, restart: 'no', hasPeerList, nodeId: idOf(Number(found.host.at(-1))) },
        silent,
      );
    case 'raft-peers':
    case 'raft-peers-remove':
      return container({ hasPeerList: action.kind === 'raft-peers' });
    case 'restart-policy':
      return container({ restart: action.policy });
    case 'record':
      return {
        ...found,
        workdir: { ...found.workdir, state: { ...action.state, since: '', updated: '', lastPlan: '' } },
      };
    case 'container-start':
      return answering(
        container({ running: true, hasPeerList: false }),
        hasPeerList ? { peers: ['192.0.2.1:8300', '192.0.2.2:8300'], raft: { voters: [] } } : {},
      );
    case 'quorum':
      return answering(found, { ...found.agent, leader: '192.0.2.1:8300' });
    case 'container-remove':
      return { ...silent, containers: [] };
    default:
      return found;
  }
}

/** Returns the hosts after the first steps of a plan, with its record open. */
function killed(before: Facts, options: RecoverOptions, count?: number): Facts {
  const plan = planRecover(five, before, options);
  expect(blockingIssues(plan)).toEqual([]);
  const values = valuesToFinish(five, before, options);
  const work = [
    { run: 'r', who: 'ann', at: options.at, operation: 'recovery', hosts: [], state: 'stopped', values },
  ] as const;
  const facts: Record<string, Facts[string]> = { ...before, docker01: { ...on(before, 'docker01'), work } };
  for (const step of plan.steps.slice(0, count)) facts[step.host] = afterStep(on(facts, step.host), step);
  return facts;
}

const withoutRecord = (facts: Facts): Facts => ({
  ...facts,
  docker01: { ...on(facts, 'docker01'), work: [] },
});
const withMajority = (facts: Facts): Facts => ({
  ...facts,
  ...Object.fromEntries(
    hosts.slice(2).map(({ name }) => [name, answering(on(all, name), { leader: '192.0.2.3:8300' })]),
  ),
});
const advice = (plan: Plan) => [...new Set(blockingIssues(plan).flatMap(({ hint = '' }) => actionsOf(hint)))];
const kinds = ({ steps }: Plan) => steps.map(({ action }) => action.kind);

function expectVoters(facts: Facts, voters: number): void {
  for (const { containers, agent, workdir } of [on(facts, 'docker01'), on(facts, 'docker02')]) {
    expect(containers).toMatchObject([{ running: true, restart: 'always' }]);
    expect(agent?.peers).toHaveLength(voters);
    expect(workdir.state?.gone ?? []).toHaveLength(5 - voters);
  }
}

const whole = planRecover(five, lost, FIRST);
const ends = whole.steps.map(({ id }, index) => [id, index + 1] as const);
const unread = kinds(whole).indexOf('container-start');

it.each(ends)('is finished after %s, with the first index', (_, count) => {
  const facts = killed(lost, FIRST, count);
  expect(planRecover(five, facts, AGAIN).steps.at(-1)?.action).toMatchObject({
    kind: 'raft-index',
    index: 101,
  });
  expectVoters(killed(facts, AGAIN), 2);
});

it.each(ends.slice(0, unread))('is abandoned if the majority returns after %s', (_, count) => {
  const facts = withMajority(killed(lost, FIRST, count));
  expect(advice(planRecover(five, facts, AGAIN))).toEqual(['abandon-recovery']);
  expect(advice(planApply(five, facts))).not.toContain('wipe-returned');
  for (const done of planRecover(five, facts, ABANDON).steps.keys())
    expectVoters(killed(killed(facts, ABANDON, done), ABANDON), 5);
});

it.each(ends)('marks the present ID of a server that was lost once before, after %s', (_, count) => {
  const first = on(lost, 'docker01');
  const gone = [{ node: 'node3', id: idOf(9), since: '2026-01-01T00:00:00.000Z' }];
  const workdir = {
    ...first.workdir,
    ...(first.workdir.state && { state: { ...first.workdir.state, gone } }),
  };
  const facts = killed(killed({ ...lost, docker01: { ...first, workdir } }, FIRST, count), AGAIN);
  expect(on(facts, 'docker01').workdir.state?.gone?.map(({ id }) => id)).toEqual([9, 3, 4, 5].map(idOf));
});

describe('lists without a record', () => {
  const facts = withoutRecord(killed(lost, FIRST, unread));

  it('block an apply, and are read in a recovery', () => {
    const messages = blockingIssues(planApply(five, facts)).map(({ message }) => english(message));
    expect(messages.join()).toMatch(/peers\.json.*after a reboot/);
    expect(advice(planApply(five, facts))).toEqual(['recover', 'abandon-recovery']);
    expectVoters(killed(facts, AGAIN), 2);
  });

  it('do not make an apply offer --without-leader', () => {
    const changed = { ...five, agentOptions: ['-log-level=debug'] };
    const offers = (seen: Facts) =>
      JSON.stringify(planApply(changed, seen).issues).includes('--without-leader');
    expect([offers(lost), offers(facts)]).toEqual([true, false]);
  });

  it('are abandoned if the majority leads', () => {
    const led = withMajority(facts);
    expect(advice(planApply(five, led))).toEqual(['abandon-recovery']);
    expect(advice(planRecover(five, led, AGAIN))).toEqual(['abandon-recovery']);
    expectVoters(killed(led, ABANDON), 5);
  });
});

it('cannot be abandoned once one list is read, and saves a returned majority before the next start', () => {
  const facts = withMajority(killed(lost, FIRST, unread + 1));
  expect(advice(planRecover(five, facts, ABANDON))).toContain('recover');
  const plan = planRecover(five, facts, AGAIN);
  expect(plan.steps[0]?.action).toMatchObject({ kind: 'snapshot', source: { server: { node: 'node3' } } });
  expect(plan.steps.find(({ action }) => action.kind === 'container-start')?.needs).toEqual(
    expect.arrayContaining(['docker03/volume-remove/1', 'docker05/volume-remove/1']),
  );
});

it('removes the volume of a returned server whose container an interrupted wipe has removed', () => {
  const facts = withMajority(withoutRecord(killed(lost, FIRST)));
  const count = kinds(planRecover(five, facts, AGAIN)).lastIndexOf('container-remove') + 1;
  const plan = planRecover(five, killed(facts, AGAIN, count), AGAIN);
  expect(blockingIssues(plan)).toEqual([]);
  expect(plan.steps.map(({ id }) => id)).toContain('docker05/volume-remove/1');
  expect(sectionsOf(plan).map(({ phase }) => phase)).not.toContain('prepare');
});
