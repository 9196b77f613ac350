/** Plans for a cluster that the document does not describe: an interrupted move that is taken back, a second set of servers, an old document. */
import { describe, expect, it } from 'vitest';
import { planDestroy } from '../../../src/shared/operations/destroy/plan.js';
import type { Facts, ReachableFacts } from '../../../src/shared/plan/facts.js';
import { outlineOf, planApply } from '../../../src/shared/plan/index.js';
import type { Plan } from '../../../src/shared/plan/types.js';
import { english } from '../../../src/shared/text/index.js';
import type { Node, Topology } from '../../../src/shared/topology/types.js';
import {
  type Agent,
  deployed,
  issuesToResolve,
  runsAfter,
  servers,
  stepsOfKind,
  withNodes,
} from './six-hosts.js';

const node = (name: string, host: number, role: Node['role'] = 'server'): Node => ({
  name,
  host: `docker0${host}`,
  role,
  bootstrap: false,
  container: `consul-${name}`,
  agentOptions: [],
});
const cluster = (...nodes: Node[]): Topology => withNodes(servers(1), () => nodes);
const raft = (host: number): string => `192.0.2.${host}:8300`;

/** Returns a host on which a node was deployed. */
function hostWith(one: Node, agent: Partial<Agent> | 'left' | 'silent'): Facts {
  const found = deployed(cluster(...(one.role === 'client' ? [node('any', 6)] : []), one))[one.host];
  const { agent: answer, ...rest } = found as ReachableFacts & { agent: Agent };
  if (agent === 'silent') return { [one.host]: rest };
  if (agent === 'left') {
    const containers = rest.containers.map((each) => ({
      ...each,
      running: false,
      restart: 'no',
      hasRaftData: true,
    }));
    return { [one.host]: { ...rest, containers } };
  }
  const { members: _members, autopilot: _autopilot, ...own } = answer;
  return { [one.host]: { ...rest, agent: { ...own, ...agent } } };
}
/** Returns the answer of a leader. @param members their hosts, by name */
const leading = (
  host: number,
  voters: readonly number[],
  members: Readonly<Record<string, number>>,
): Partial<Agent> => ({
  leader: raft(host),
  peers: voters.map(raft),
  members: Object.entries(members).map(([name, at]) => ({ name, address: `192.0.2.${at}`, alive: true })),
});
const hosts = (...some: Facts[]): Facts => Object.assign({}, deployed(cluster()), ...some);
const outline = (plan: Plan): string[] => outlineOf(plan).map(({ text }) => english(text));

/** Expects that these steps exist, and that each waits for the previous one. */
function expectOrder(plan: Plan, ...ids: string[]): void {
  expect(plan.steps.map(({ id }) => id)).toEqual(expect.arrayContaining(ids));
  const steps = ids.map((id) => plan.steps.find((step) => step.id === id));
  for (const [index, step] of steps.slice(1).entries())
    expect(runsAfter(plan, step, steps[index]), step?.id).toBe(true);
}

describe('a reverted move', () => {
  it.each<Node['role']>(['server', 'client'])(
    'makes the new %s leave before the old one returns with its volume',
    (role) => {
      const voters = role === 'server' ? [1, 2, 6] : [1, 2];
      const follower = { leader: raft(1), peers: voters.map(raft) };
      const facts = hosts(
        hostWith(node('a', 1), leading(1, voters, { a: 1, b: 2, c: 5 + Number(role === 'server') })),
        hostWith(node('b', 2), follower),
        hostWith(node('c', 3, role), 'left'),
        hostWith(node('c', 5 + Number(role === 'server'), role), follower),
      );
      const plan = planApply(cluster(node('a', 1), node('b', 2), node('c', 3, role)), facts);
      const from = role === 'server' ? 'docker06' : 'docker05';
      expect(issuesToResolve(plan)).toEqual(['confirm node-leaves']);
      expectOrder(plan, 'docker03/container-remove/1', `${from}/leave/1`, 'docker03/container-run/1');
      expect(stepsOfKind(plan, 'volume-remove').map(({ host }) => host)).toEqual([from]);
    },
  );

  it('joins the new server if all old ones have left', () => {
    const facts = hosts(
      hostWith(node('old', 1), 'left'),
      hostWith(node('new', 2), leading(2, [2], { new: 2 })),
    );
    const plan = planApply(cluster(node('old', 1)), facts);
    expect(issuesToResolve(plan)).toEqual(['confirm node-leaves']);
    expectOrder(
      plan,
      'docker01/container-run/1',
      'docker01/quorum/1',
      'docker02/leave/1',
      'docker02/volume-remove/1',
    );
    expect(JSON.stringify(stepsOfKind(plan, 'container-run')[0]?.action)).not.toContain('-bootstrap');
  });

  it('gives a sole server its name back', () => {
    const facts = hosts(
      hostWith(node('a', 1), { ...leading(1, [1], { 'a-moving': 1 }), nodeName: 'a-moving' }),
    );
    expect(stepsOfKind(planApply(cluster(node('a', 1)), facts), 'server-rename')).toMatchObject([
      { action: { from: 'a-moving', to: 'a' } },
    ]);
  });

  it('first removes the server that has taken that name', () => {
    const facts = hosts(
      hostWith(node('a', 1), { ...leading(1, [1, 2], { 'a-moving': 1, a: 2 }), nodeName: 'a-moving' }),
      hostWith(node('a', 2), { leader: raft(1), peers: [raft(1), raft(2)] }),
    );
    const plan = planApply(cluster(node('a', 1)), facts);
    expectOrder(
      plan,
      'docker02/leave/1',
      'docker01/server-rename/1',
      'docker01/quorum/1',
      'docker02/volume-remove/1',
    );
  });
});

describe('a second set of servers', () => {
  const document = cluster(node('a', 2));
  const beside = (other: Facts): Facts => hosts(other, hostWith(node('a', 2), leading(2, [2], { a: 2 })));
  const refusing = { snapshotAccess: { token: true, refused: { docker01: 'token-rejected' } } } as const;
  const running = beside(hostWith(node('a', 1), leading(1, [1], { a: 1 })));

  it.each(['a', 'old'])('named %s is named by the plan, and removed after its own snapshot', (name) => {
    const plan = planApply(document, beside(hostWith(node(name, 1), leading(1, [1], { [name]: 1 }))));
    expect(outline(plan)[0]).toBe(
      `dc1 has two sets of servers with different data. This plan removes ${name} on docker01, and keeps a on docker02.`,
    );
    expect(stepsOfKind(plan, 'leave')).toEqual([]);
    expectOrder(plan, 'docker01/snapshot/1', 'docker01/volume-remove/1');
  });

  it.each<[string, Plan]>([
    ['rejects the token', planApply(document, running, refusing)],
    ['does not respond', planApply(document, beside(hostWith(node('a', 1), 'silent')))],
    ['is stopped', planApply(document, beside(hostWith(node('a', 1), 'left')))],
  ])('is copied first if it %s', (_why, plan) => {
    expectOrder(plan, 'docker01/data-backup/1', 'docker01/container-remove/1', 'docker01/volume-remove/1');
    expect(issuesToResolve(plan)).not.toContain('confirm no-snapshot');
  });

  it('blocks the plan if it cannot be copied either', () => {
    const found = running['docker01'] as ReachableFacts;
    const facts = {
      ...running,
      docker01: { ...found, docker: { ...found.docker, noProgram: true } },
    } as Facts;
    expect(issuesToResolve(planApply(document, facts, refusing))).toContain('blocker no-copy');
    expect(issuesToResolve(planApply(document, facts, { snapshot: false }))).not.toContain('blocker no-copy');
  });

  it('is copied by destroy too, but not without a snapshot', () => {
    const destroy = planDestroy(document, running, refusing);
    expectOrder(destroy, 'docker01/data-backup/1', 'docker01/volume-remove/1');
    expect(issuesToResolve(destroy)).toEqual([]);
    const declined = planApply(document, running, { ...refusing, snapshot: false });
    expect(stepsOfKind(declined, 'data-backup')).toEqual([]);
  });
});

describe('destroy with an old document', () => {
  const old = { ...cluster(node('n1', 1)), hosts: servers(1).hosts.slice(0, 1) };

  it.each<[string, Partial<Agent> | 'silent']>([
    ['responds', { leader: raft(6), peers: [raft(6)] }],
    ['needs a token', 'silent'],
  ])('reports another node that %s, and the rest of the cluster', (_what, agent) => {
    const plan = planDestroy(old, hostWith(node('c1', 1, 'client'), agent));
    expect(issuesToResolve(plan)).toEqual(['conflict other-node', 'warning cluster-remains']);
    expect(outline(plan)).toEqual(['Stops c1.', 'Deletes Consul’s data of c1: this cannot be undone.']);
  });

  it('removes a renamed node under its real name, with its volume', () => {
    const plan = planDestroy(old, deployed(cluster(node('before', 1))));
    expect(issuesToResolve(plan)).toEqual([]);
    expect(outline(plan)).toContain('Stops before.');
    expect(stepsOfKind(plan, 'volume-remove')).toMatchObject([
      { action: { name: 'raftyard-11111111-before' } },
    ]);
  });
});
