/** Autopilot's MinQuorum in a plan: where it follows the number of servers, and where it is only offered. */

import { describe, expect, it } from 'vitest';
import type { Facts, ReachableFacts } from '../../../src/shared/plan/facts.js';
import { changeCount, type PlanOptions, planApply } from '../../../src/shared/plan/index.js';
import type { Plan, Step } from '../../../src/shared/plan/types.js';
import { english, renderMessages } from '../../../src/shared/text/index.js';
import type { Topology } from '../../../src/shared/topology/types.js';
import { newTopology } from '../../support/plain-topology.js';
import { appliedFacts, bareFacts, threeServers } from './fixture.js';

const stepOf = (plan: Plan): Step | undefined => plan.steps.find(({ action }) => action.kind === 'autopilot');
const offers = (plan: Plan): string[] =>
  plan.issues.filter(({ code }) => code === 'min-quorum').map(({ severity }) => severity);

function servers(count: number): Topology {
  const hosts = Array.from({ length: count }, (_, index) => ({
    name: `docker0${index + 1}`,
    address: `192.0.2.${index + 1}`,
  }));
  const made = newTopology({ name: 'shop', hosts, servers: count, image: 'hashicorp/consul:1.20.1' });
  return { ...made, id: '11111111-2222-4333-8444-555555555555' };
}

/** What the leader says, which is the first host's agent. */
const saying = (facts: Facts, minQuorum: number, more = {}): Facts =>
  Object.fromEntries(
    Object.entries(facts).map(([host, found]) =>
      found.reachable && host === 'docker01' && found.agent !== undefined
        ? [host, { ...found, agent: { ...found.agent, autopilot: { minQuorum, ...more } } }]
        : [host, found],
    ),
  );

/** As left by a Raftyard version without MinQuorum support. */
const asByAnOlderOne = (facts: Facts): Facts =>
  Object.fromEntries(
    Object.entries(facts).map(([host, found]) => {
      if (!found.reachable || found.workdir.state === undefined) return [host, found];
      const { minQuorum: _minQuorum, ...state } = found.workdir.state;
      return [host, { ...found, workdir: { ...found.workdir, state } }];
    }),
  );

function deployed(topology: Topology, minQuorum: number): Facts {
  const bare = bareFacts(topology);
  return saying(appliedFacts(topology, bare, planApply(topology, bare)), minQuorum);
}

describe('MinQuorum of a new cluster', () => {
  it.each([1, 2, 3, 5])('is the number of servers: %i', (count) => {
    const topology = servers(count);
    const plan = planApply(topology, bareFacts(topology));
    const step = stepOf(plan);
    expect(renderMessages(step)).toMatchObject({
      action: { kind: 'autopilot', datacenter: 'dc1', minQuorum: count },
      before: 'MinQuorum 0, the default',
      commands: [
        `docker exec ${english(plan.steps.find(({ action }) => action.kind === 'container-run')?.title ?? '').replace(/.*container (.*)\)/, '$1')} consul operator autopilot set-config -min-quorum=${count}`,
      ],
    });
    const quorum = plan.steps.filter(({ action }) => action.kind === 'quorum').map(({ id }) => id);
    expect(step?.needs).toEqual(quorum);
    const followed = deployed(topology, count);
    expect(changeCount(planApply(topology, followed))).toBe(0);
    expect(offers(planApply(topology, followed))).toEqual([]);
  });

  it('waits for the tokens where ACLs are on', () => {
    const topology = threeServers({ secure: { gossip: false, tls: false, acl: true } });
    const plan = planApply(topology, bareFacts(topology), {
      secrets: { rotate: false, digest: () => undefined },
    });
    const needs = stepOf(plan)?.needs ?? [];
    const kinds = plan.steps.filter(({ id }) => needs.includes(id)).map(({ action }) => action.kind);
    expect(kinds).toEqual(expect.arrayContaining(['quorum', 'acl-bootstrap', 'acl-tokens', 'agent-token']));
  });

  it('is recorded on the servers’ hosts', () => {
    const topology = threeServers();
    const states = planApply(topology, bareFacts(topology)).steps.flatMap(({ action }) =>
      action.kind === 'record' ? [action.state] : [],
    );
    expect(states.map(({ minQuorum }) => minQuorum)).toEqual([true, true, true]);
  });

  it('is set by the next apply if the first was interrupted', () => {
    const topology = threeServers();
    const plan = planApply(topology, deployed(topology, 0));
    expect(changeCount(plan)).toBe(1);
    expect(renderMessages(stepOf(plan))).toMatchObject({ before: 'MinQuorum 0', action: { minQuorum: 3 } });
  });

  it('is left alone where it cannot be read', () => {
    const topology = threeServers();
    const bare = bareFacts(topology);
    expect(changeCount(planApply(topology, appliedFacts(topology, bare, planApply(topology, bare))))).toBe(0);
  });

  it('blocks a plan that requests it but cannot set it', () => {
    const topology = threeServers();
    const bare = bareFacts(topology);
    const unread = appliedFacts(topology, bare, planApply(topology, bare));
    const blockers = planApply(topology, unread, { minQuorum: true }).issues.filter(
      ({ severity }) => severity === 'blocker',
    );
    expect(blockers.map(({ code }) => code)).toEqual(['min-quorum-unknown']);
    const old = threeServers({ image: 'consul:1.6.1' });
    const codes = planApply(old, bareFacts(old), { minQuorum: true }).issues.map(({ code }) => code);
    expect(codes).toContain('min-quorum-unknown');
  });

  it('stays as it is before 1.6.2', () => {
    const topology = threeServers({ image: 'consul:1.6.1' });
    expect(stepOf(planApply(topology, bareFacts(topology)))).toBeUndefined();
    const newer = threeServers({ image: 'consul:1.6.2' });
    expect(stepOf(planApply(newer, bareFacts(newer)))).toBeDefined();
  });
});

describe('MinQuorum when the number of servers changes', () => {
  it('is raised after the added ones are voters', () => {
    const before = deployed(servers(3), 3);
    const five = servers(5);
    const plan = planApply(five, { ...bareFacts(five), ...before });
    const step = stepOf(plan);
    expect(renderMessages(step)).toMatchObject({ before: 'MinQuorum 3', action: { minQuorum: 5 } });
    const waits = plan.steps.filter(({ id }) => step?.needs.includes(id) === true);
    expect(waits.flatMap(({ action }) => (action.kind === 'quorum' ? [action.servers.length] : []))).toEqual([
      5,
    ]);
    const fresh = plan.steps.flatMap(({ host, action }) =>
      action.kind === 'record' ? [[host, action.state.minQuorum]] : [],
    );
    expect(fresh.slice(-2)).toEqual([
      ['docker04', true],
      ['docker05', true],
    ]);
  });

  it('is lowered when the document has fewer', () => {
    const plan = planApply(servers(3), deployed(servers(5), 5));
    expect(renderMessages(stepOf(plan))).toMatchObject({ before: 'MinQuorum 5', action: { minQuorum: 3 } });
  });
});

describe('MinQuorum of a cluster that was adopted, or deployed by an older Raftyard', () => {
  const topology = threeServers();
  const older = (minQuorum: number): Facts => asByAnOlderOne(deployed(topology, minQuorum));
  const planned = (facts: Facts, options: PlanOptions = {}): Plan => planApply(topology, facts, options);

  it('is suggested, and does not count as a change', () => {
    const plan = planned(older(0));
    expect(changeCount(plan)).toBe(0);
    expect(plan.steps.map(({ action }) => action.kind)).toEqual(['quorum']);
    expect(offers(plan)).toEqual(['note']);
  });

  it('is not suggested if it is already set or would have no effect', () => {
    expect(offers(planned(older(3)))).toEqual([]);
    const two = servers(2);
    expect(offers(planApply(two, asByAnOlderOne(deployed(two, 0))))).toEqual([]);
  });

  it('is set and maintained once the user requests it', () => {
    const plan = planned(older(0), { minQuorum: true });
    expect(changeCount(plan)).toBe(1);
    expect(stepOf(plan)).toMatchObject({ action: { minQuorum: 3 } });
    const recorded = plan.steps.flatMap(({ action }) => (action.kind === 'record' ? [action.state] : []));
    expect(recorded.map(({ minQuorum }) => minQuorum)).toEqual([true, true, true]);
    // And again: the hosts remember.
    expect(planned(deployed(topology, 3), { minQuorum: true }).steps).toHaveLength(1);
  });

  it('is not set as for a new cluster just because the containers are gone', () => {
    const gone = Object.fromEntries(
      Object.entries(older(0)).map(([host, found]) => {
        const { agent: _agent, ...rest } = found as ReachableFacts;
        return [host, { ...rest, containers: [] }];
      }),
    );
    expect(stepOf(planned(gone))).toBeUndefined();
  });

  it('is suggested on adoption', () => {
    const facts = Object.fromEntries(
      Object.entries(older(0)).map(([host, found]) => {
        const { state: _state, ...workdir } = (found as ReachableFacts).workdir;
        const containers = (found as ReachableFacts).containers.map((one) => ({ ...one, labels: {} }));
        return [host, { ...found, workdir, containers } as ReachableFacts];
      }),
    );
    const plan = planned(facts, { adopt: true });
    expect(stepOf(plan)).toBeUndefined();
    expect(offers(plan)).toEqual(['note']);
  });
});

describe('the settings of autopilot in a document', () => {
  const topology = { ...servers(3), autopilot: { lastContactThreshold: '60s', maxTrailingLogs: 500 } };
  const planWith = (maxTrailingLogs: number) =>
    planApply(
      topology,
      saying(deployed(topology, 3), 3, {
        lastContactThreshold: '1m0s',
        maxTrailingLogs,
        cleanupDeadServers: false,
      }),
    );

  it('are changed where they differ, and restart nothing', () => {
    expect(changeCount(planWith(500))).toBe(0);
    expect(changeCount(planWith(250))).toBe(1);
    expect(stepOf(planWith(250))?.action).toEqual({
      kind: 'autopilot',
      datacenter: 'dc1',
      maxTrailingLogs: 500,
    });
    expect(renderMessages(stepOf(planWith(250)))?.before).toBe('MaxTrailingLogs 250');
  });

  it('are set in a new cluster, and reported as unknown without a leader', () => {
    const bare = bareFacts(topology);
    const first = planApply(topology, bare);
    expect(first.steps.map(({ action }) => action)).toContainEqual(
      expect.objectContaining(topology.autopilot),
    );
    const silent = planApply(topology, appliedFacts(topology, bare, first));
    expect(stepOf(silent)).toBeUndefined();
    expect(silent.issues.map(({ code }) => code)).toContain('autopilot-unknown');
  });
});
