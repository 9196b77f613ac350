/** Nodes that leave a running cluster, move to another host, or change their role. */
import { describe, expect, it } from 'vitest';
import { planDestroy } from '../../../src/shared/operations/destroy/plan.js';
import type { Facts, HostFacts, ReachableFacts } from '../../../src/shared/plan/facts.js';
import { changeCount, type PlanOptions, planApply } from '../../../src/shared/plan/index.js';
import type { Plan } from '../../../src/shared/plan/types.js';
import { actionsOf, english } from '../../../src/shared/text/index.js';
import { NOT_SECURED } from '../../../src/shared/topology/index.js';
import type { Node, Topology } from '../../../src/shared/topology/types.js';
import { appliedFacts, bareFacts } from './fixture.js';
import { KNOWN } from './secured.js';
import {
  type Agent,
  deployed,
  issuesToResolve,
  nodesThatLeave,
  runsAfter,
  servers,
  stepsOfKind,
  withAgents,
  withDeadMembers,
  withNodes,
  withUnreachable,
} from './six-hosts.js';

const five = servers(5);
const three = withNodes(five, (nodes) => nodes.slice(0, 3));
const shrink = (facts: Facts = deployed(five), options: PlanOptions = {}): Plan =>
  planApply(three, facts, options);

describe('servers removed from the document', () => {
  it('can keep their data volumes, unless a wipe has already removed them', () => {
    const offers = (facts?: Facts) =>
      shrink(facts).issues.flatMap(({ code, hint = '' }) =>
        code === 'node-leaves' ? [actionsOf(hint)] : [],
      );
    expect(offers()).toEqual([['keep-data']]);
    const facts = deployed(five);
    const wiped = (host: string): HostFacts => {
      const { volume: _volume, agent: _agent, ...rest } = facts[host] as ReachableFacts;
      return { ...rest, containers: [] };
    };
    expect(offers({ ...facts, docker04: wiped('docker04'), docker05: wiped('docker05') })).toEqual([[]]);
  });

  it('leave one at a time; then their hosts are cleaned up and MinQuorum is updated', () => {
    const plan = shrink();
    expect(issuesToResolve(plan)).toEqual(['confirm node-leaves', 'confirm tolerance-falls']);
    const [first, second] = stepsOfKind(plan, 'leave');
    expect(nodesThatLeave(plan)).toEqual(['node4', 'node5']);
    expect([first?.host, second?.host]).toEqual(['docker04', 'docker05']);
    expect(runsAfter(plan, first, stepsOfKind(plan, 'quorum')[0])).toBe(true);
    expect(runsAfter(plan, second, first)).toBe(true);
    const removed = stepsOfKind(plan, 'container-remove');
    expect(removed.map(({ host }) => host)).toEqual(['docker04', 'docker05']);
    expect(runsAfter(plan, removed[0], first)).toBe(true);
    const [autopilot] = stepsOfKind(plan, 'autopilot');
    expect(autopilot?.action).toMatchObject({ minQuorum: 3 });
    expect(runsAfter(plan, autopilot, second)).toBe(true);
    const closed = stepsOfKind(plan, 'firewall-close').filter(({ host }) => host === 'docker01');
    expect(closed).toHaveLength(1);
    expect(runsAfter(plan, closed[0], second)).toBe(true);
    const record = stepsOfKind(plan, 'record').findLast(({ host }) => host === 'docker01');
    expect(record?.action).toMatchObject({
      state: { nodes: [{ name: 'node1' }, { name: 'node2' }, { name: 'node3' }] },
    });
  });

  it('cause no further changes once they are gone', () => {
    expect(changeCount(planApply(three, deployed(three)))).toBe(0);
  });

  it('do not remove the rule that an earlier version added for a host without a node', () => {
    const facts = deployed(three);
    const found = facts['docker01'];
    if (found?.reachable !== true || found.workdir.state === undefined) throw new Error('no facts');
    const { state } = found.workdir;
    const more = state.rules.map((rule) => rule.replace('192.0.2.2"', '192.0.2.6"'));
    const rules = [...new Set([...state.rules, ...more])];
    expect(rules.length).toBeGreaterThan(state.rules.length);
    const firewall = { ...found.firewall, runtime: rules, permanent: rules };
    const workdir = { ...found.workdir, state: { ...state, rules } };
    expect(changeCount(planApply(three, { ...facts, docker01: { ...found, firewall, workdir } }))).toBe(0);
  });

  it('lose their data, unless a user keeps them', () => {
    expect(stepsOfKind(shrink(), 'volume-remove').map(({ host }) => host)).toEqual(['docker04', 'docker05']);
    expect(stepsOfKind(shrink(deployed(five), { keepData: true }), 'volume-remove')).toEqual([]);
  });

  it('leave in an order that costs the fewest elections: the dead, the followers, the leader', () => {
    const led = withAgents(withDeadMembers(deployed(five), 'node5'), (agent) => ({
      ...agent,
      leader: '192.0.2.3:8300',
    }));
    const two = withNodes(five, (nodes) => nodes.slice(0, 2));
    expect(nodesThatLeave(planApply(two, led))).toEqual(['node5', 'node4', 'node3']);
  });

  it('are removed by the others if they are dead and their host is unreachable', () => {
    const plan = shrink(withUnreachable(withDeadMembers(deployed(five), 'node5'), 'docker05'));
    expect(issuesToResolve(plan)).toEqual([
      'confirm node-leaves',
      'confirm node-dead',
      'confirm tolerance-falls',
    ]);
    const [first, second] = stepsOfKind(plan, 'leave');
    expect([first?.host, first?.action]).toMatchObject(['docker01', { member: 'node5' }]);
    expect(first?.action).not.toHaveProperty('container');
    expect(second?.host).toBe('docker04');
  });

  it('stay while they are alive on an unreachable host', () => {
    const plan = shrink(withUnreachable(deployed(five), 'docker05'));
    expect(issuesToResolve(plan)).toContain('blocker node-still-member');
    expect(nodesThatLeave(plan)).toEqual(['node4']);
  });

  it('stay where the others would have no quorum without them', () => {
    const facts = withUnreachable(
      withUnreachable(withDeadMembers(deployed(five), 'node2', 'node3'), 'docker02'),
      'docker03',
    );
    expect(issuesToResolve(shrink(facts))).toContain('blocker quorum-at-risk');
  });

  it('stay if there is no leader, which is reported', () => {
    const plan = shrink(
      withAgents(deployed(five), ({ members: _members, ...agent }) => ({ ...agent, leader: '' })),
    );
    expect(issuesToResolve(plan)).toEqual(['warning leave-waits']);
    expect(stepsOfKind(plan, 'leave', 'container-remove')).toEqual([]);
  });

  it('are found by destroy, too', () => {
    const removed = stepsOfKind(planDestroy(three, deployed(five)), 'container-remove');
    expect(removed.map(({ host }) => host)).toEqual([
      'docker01',
      'docker02',
      'docker03',
      'docker04',
      'docker05',
    ]);
  });
});

describe('a server moved to another host', () => {
  const before = servers(3);
  const moved = withNodes(before, (nodes) =>
    nodes.map((node) => (node.name === 'node3' ? { ...node, host: 'docker04' } : node)),
  );

  it('leaves the old one when everything is ready on the new one', () => {
    const plan = planApply(moved, deployed(before));
    expect(issuesToResolve(plan)).toEqual(['confirm node-leaves']);
    const [leave, ...others] = stepsOfKind(plan, 'leave');
    expect(others).toEqual([]);
    expect(leave).toMatchObject({ host: 'docker03', action: { member: 'node3', address: '192.0.2.3' } });
    expect(english(leave?.title ?? '')).toBe('Move node3: remove its agent on docker03 from the cluster');
    const [run] = stepsOfKind(plan, 'container-run');
    expect(run?.host).toBe('docker04');
    expect(runsAfter(plan, leave, stepsOfKind(plan, 'image-pull')[0])).toBe(true);
    expect(runsAfter(plan, run, leave)).toBe(true);
    // The old data stay until the new server has a vote.
    expect(runsAfter(plan, stepsOfKind(plan, 'container-remove')[0], stepsOfKind(plan, 'quorum')[0])).toBe(
      true,
    );
  });

  it('takes the place of a dead machine, which the others remove first', () => {
    const plan = planApply(moved, withUnreachable(withDeadMembers(deployed(before), 'node3'), 'docker03'));
    expect(issuesToResolve(plan)).toEqual(['confirm node-dead']);
    const [leave] = stepsOfKind(plan, 'leave');
    expect(english(leave?.title ?? '')).toBe(
      'Replace node3: remove its failed agent (192.0.2.3) from the cluster',
    );
    expect([leave?.host, leave?.action]).toMatchObject([
      'docker01',
      { member: 'node3', address: '192.0.2.3' },
    ]);
    expect(runsAfter(plan, stepsOfKind(plan, 'container-run')[0], leave)).toBe(true);
  });

  it('is refused while the old one is alive but unreachable', () => {
    const plan = planApply(moved, withUnreachable(deployed(before), 'docker03'));
    expect(issuesToResolve(plan)).toEqual(['blocker node-still-member']);
  });

  it('keeps its token, which the document still needs', () => {
    const secure = { ...NOT_SECURED, acl: true };
    const locked = { ...before, secure };
    const bare = bareFacts(locked);
    const first = appliedFacts(locked, bare, planApply(locked, bare, { secrets: KNOWN }));
    const facts = {
      ...bare,
      ...withAgents(first, (agent) => ({ ...agent, acl: { enabled: true, deny: true } })),
    };
    const plan = planApply({ ...moved, secure }, facts, { secrets: KNOWN });
    expect(nodesThatLeave(plan)).toEqual(['node3']);
    expect(stepsOfKind(plan, 'acl-token-remove')).toEqual([]);
  });

  it('is not assumed if only its host’s address changed', () => {
    const readdressed = {
      ...before,
      hosts: before.hosts.map((host) =>
        host.name === 'docker03' ? { ...host, address: '192.0.2.33', advertise: '192.0.2.33' } : host,
      ),
    };
    const plan = planApply(readdressed, deployed(before));
    const steps = stepsOfKind(plan, 'leave', 'container-remove', 'container-run', 'container-replace');
    expect(steps.filter(({ host }) => host === 'docker03').map(({ action }) => action)).toMatchObject([
      { kind: 'leave', address: '192.0.2.3' },
      { kind: 'container-replace', from: '192.0.2.3' },
    ]);
  });
});

describe('a change of role', () => {
  const before = servers(3);
  const as = (role: Node['role'], ...names: string[]): Topology =>
    withNodes(before, (nodes) =>
      nodes.map((node) => (names.includes(node.name) ? { ...node, role, bootstrap: false } : node)),
    );

  it('takes a server out of Raft before it is re-created as a client', () => {
    const plan = planApply(as('client', 'node3'), deployed(before));
    expect(issuesToResolve(plan)).toContain('confirm tolerance-falls');
    const [leave] = stepsOfKind(plan, 'leave');
    expect(leave).toMatchObject({ host: 'docker03', action: { member: 'node3', server: true } });
    const replaced = stepsOfKind(plan, 'container-replace').find(({ host }) => host === 'docker03');
    expect(runsAfter(plan, replaced, leave)).toBe(true);
    expect(stepsOfKind(plan, 'autopilot')[0]?.action).toMatchObject({ minQuorum: 2 });
  });

  it('promotes clients to servers one by one, and does not count a vote before the promotion', () => {
    const plan = planApply(before, deployed(as('client', 'node2', 'node3')));
    const replaced = stepsOfKind(plan, 'container-replace').filter(({ host }) => host !== 'docker01');
    expect(replaced.map(({ action }) => action)).toMatchObject([{ promoted: true }, { promoted: true }]);
    expect(runsAfter(plan, replaced[1], replaced[0])).toBe(true);
    expect(stepsOfKind(plan, 'leave')).toEqual([]);
  });
});

describe('a datacenter that the document no longer has', () => {
  const one = servers(3);
  const [dc1] = one.datacenters;
  if (dc1 === undefined) throw new Error('no datacenter');
  const both: Topology = {
    ...one,
    datacenters: [
      { ...dc1, nodes: dc1.nodes.slice(0, 2) },
      { name: 'east', nodes: dc1.nodes.slice(2).map((node) => ({ ...node, bootstrap: true })) },
    ],
  };
  const without = (name: string): Topology => ({
    ...both,
    datacenters: both.datacenters.filter((datacenter) => datacenter.name !== name),
  });
  const facts = (primary?: string): Facts =>
    Object.fromEntries(
      Object.entries(deployed(both)).map(([host, found]): [string, HostFacts] => {
        if (!found.reachable || found.agent === undefined) return [host, found];
        const east = host === 'docker03';
        const numbers = east ? [3] : [1, 2];
        const members = numbers.map((n) => ({ name: `node${n}`, address: `192.0.2.${n}`, alive: true }));
        const agent: Agent = {
          ...found.agent,
          peers: numbers.map((n) => `192.0.2.${n}:8300`),
          leader: `192.0.2.${numbers[0]}:8300`,
          autopilot: { minQuorum: numbers.length },
          ...(host === 'docker02' ? {} : { members }),
          ...(primary === undefined ? {} : { acl: { enabled: true, deny: true, primary } }),
          ...(primary === '' ? { unreported: { primary: ['DebugConfig.PrimaryDatacenter'] } } : {}),
        };
        return [host, { ...found, agent }];
      }),
    );

  it('is removed as a whole, after confirmation', () => {
    const plan = planApply(without('east'), facts());
    expect(issuesToResolve(plan)).toEqual(['confirm node-leaves', 'confirm datacenter-leaves']);
    expect(stepsOfKind(plan, 'leave')).toMatchObject([
      { host: 'docker03', action: { datacenter: 'east', member: 'node3', server: true } },
    ]);
  });

  it('stays if the agents do not report which one is the primary', () => {
    expect(issuesToResolve(planApply(without('dc1'), facts('')))).toContain('blocker agent-unreadable');
  });

  it('stays if the others get their ACLs from it', () => {
    expect(issuesToResolve(planApply(without('dc1'), facts('dc1')))).toContain('blocker primary-leaves');
  });
});
