/** Plans that replace all servers, rename nodes or rename a datacenter must keep the data. */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Facts, ReachableFacts } from '../../../src/shared/plan/facts.js';
import { blockingIssues, planApply } from '../../../src/shared/plan/index.js';
import { traitsOf } from '../../../src/shared/plan/step-kinds.js';
import type { Plan, Step } from '../../../src/shared/plan/types.js';
import { english } from '../../../src/shared/text/index.js';
import type { Node, Topology } from '../../../src/shared/topology/types.js';
import { runs } from '../generated.js';
import { after as appliedWithDns, DNS, LOOK, seen } from './dns-fixture.js';
import { onEach } from './moving.js';
import {
  deployed,
  issuesToResolve,
  nodesThatLeave,
  runsAfter,
  servers,
  stepsOfKind,
  withAgents,
  withNodes,
  withUnreachable,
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
const three = (prefix: string, first: number): Node[] =>
  [0, 1, 2].map((n) => node(`${prefix}${n + 1}`, first + n));

const commandOf = ({ action }: Step): readonly string[] =>
  action.kind === 'container-run' || action.kind === 'container-replace' ? action.container.command : [];
const on = (steps: readonly Step[], host: number): Step | undefined =>
  steps.find((step) => step.host === `docker0${host}`);
const rulesOn = (plan: Plan, kind: 'firewall-open' | 'firewall-close', host: number): string =>
  JSON.stringify(
    stepsOfKind(plan, kind)
      .filter((step) => step.host === `docker0${host}`)
      .map(({ action }) => action),
  );
const leaderless = (facts: Facts): Facts =>
  withAgents(facts, ({ members: _members, ...agent }) => ({ ...agent, leader: '' }));

describe('a migration of all servers', () => {
  const before = cluster(node('old', 1), node('client', 3, 'client'));
  const after = cluster(node('new', 2), node('client', 3, 'client'));

  it('joins the new server, points the client at it, and only then removes the old one', () => {
    const plan = planApply(after, deployed(before));
    expect(issuesToResolve(plan)).toEqual(['confirm node-leaves']);
    const [run] = stepsOfKind(plan, 'container-run');
    expect(commandOf(run as Step).join(' ')).toContain('-retry-join 192.0.2.1');
    expect(commandOf(run as Step).join(' ')).not.toContain('-bootstrap');
    const [client] = stepsOfKind(plan, 'container-replace');
    expect(commandOf(client as Step).join(' ')).toContain('-retry-join 192.0.2.2');
    const [leave] = stepsOfKind(plan, 'leave');
    expect(runsAfter(plan, run, stepsOfKind(plan, 'snapshot')[0])).toBe(true);
    expect(runsAfter(plan, client, stepsOfKind(plan, 'quorum')[0])).toBe(true);
    expect(runsAfter(plan, leave, client)).toBe(true);
    expect(runsAfter(plan, stepsOfKind(plan, 'volume-remove')[0], leave)).toBe(true);
  });

  it('is not blocked by an earlier node of the old host that gossip still lists as left', () => {
    const earlier = { name: 'earlier', address: '192.0.2.1', alive: false };
    const facts = withAgents(deployed(before), ({ members, ...agent }) =>
      members === undefined ? agent : { ...agent, members: [...members, earlier] },
    );
    const plan = planApply(after, facts);
    expect(issuesToResolve(plan)).toEqual(['confirm node-leaves']);
    expect(stepsOfKind(plan, 'leave')).toHaveLength(1);
  });

  it('opens the firewalls between old and new hosts for the run', () => {
    const plan = planApply(after, deployed(before));
    expect(
      runsAfter(plan, stepsOfKind(plan, 'container-run')[0], on(stepsOfKind(plan, 'firewall-open'), 1)),
    ).toBe(true);
    for (const kind of ['firewall-open', 'firewall-close'] as const) {
      expect(rulesOn(plan, kind, 1)).toContain('192.0.2.2');
      expect(rulesOn(plan, kind, 2)).toContain('192.0.2.1');
    }
  });

  it('moves servers that keep their names one at a time', () => {
    const plan = planApply(cluster(...three('node', 4)), deployed(cluster(...three('node', 1))));
    expect(issuesToResolve(plan)).toEqual(['confirm node-leaves']);
    expect(nodesThatLeave(plan)).toEqual(['node2', 'node3', 'node1']);
    const [leaves, starts, votes] = [
      stepsOfKind(plan, 'leave'),
      stepsOfKind(plan, 'container-run'),
      stepsOfKind(plan, 'quorum'),
    ];
    for (const n of [0, 1, 2]) expect(runsAfter(plan, starts[n], leaves[n])).toBe(true);
    for (const n of [0, 1]) {
      expect(runsAfter(plan, votes[n], starts[n])).toBe(true);
      expect(runsAfter(plan, leaves[n + 1], votes[n])).toBe(true);
    }
    expect(leaves[0]?.action).toMatchObject({ peers: [{ name: 'node1' }, { name: 'node3' }] });
  });

  it('restarts Docker for DNS on each new host before its server leaves the old one', () => {
    const before = deployed(cluster(...three('node', 1)));
    const facts = onEach(before, (found) => ({ ...found, dns: LOOK }));
    const plan = planApply({ ...cluster(...three('node', 4)), dns: { ...DNS, resolver: true } }, facts);
    const [leaves, starts] = [stepsOfKind(plan, 'leave'), stepsOfKind(plan, 'container-run')];
    expect(starts).toHaveLength(3);
    for (const [n, { host }] of starts.entries()) {
      const restart = stepsOfKind(plan, 'engine-dns').find((step) => step.host === host);
      expect(runsAfter(plan, leaves[n], restart), host).toBe(true);
    }
  });

  it('does not wait for the other servers to hand port 53 to their resolvers, which waits for the moved one', () => {
    const before = { ...cluster(...three('node', 1)), dns: DNS };
    const listeners = [{ port: 53, address: '172.17.0.1', process: 'consul', protocol: 'udp' }] as const;
    const withDns = appliedWithDns(before, seen(before), planApply(before, seen(before)));
    const facts = onEach(deployed(before), ({ agent, ...found }) => ({
      ...found,
      dns: LOOK,
      ...(agent && { ...withDns[found.host], agent, listeners }),
    }));
    const moved = cluster(node('node1', 1), node('node2', 2), node('node3', 4));
    const plan = planApply({ ...moved, dns: { ...DNS, resolver: true } }, facts);
    const [leave] = stepsOfKind(plan, 'leave');
    const restarts = stepsOfKind(plan, 'engine-dns');
    expect(restarts.filter(({ action }) => 'handover' in action)).toHaveLength(2);
    expect(restarts.flatMap((step) => (runsAfter(plan, leave, step) ? step.host : []))).toEqual(['docker04']);
  });

  it.each<[string, Node[], Node[]?]>([
    ['new servers', [...three('node', 1), node('node4', 4), node('node5', 5)]],
    ['a new client', [...three('node', 1), node('client', 4, 'client')]],
    ['a move', [node('node1', 1), node('node2', 2), node('node3', 4)]],
    [
      'a new and a removed client',
      [...three('node', 1), node('new', 4, 'client')],
      [node('old', 5, 'client')],
    ],
  ])('restarts Docker on one busy host at a time, beside %s', (_, nodes, removed = []) => {
    const earlier = cluster(...three('node', 1), ...removed);
    const before = { ...earlier, dns: DNS };
    const listeners = [{ port: 53, address: '172.17.0.1', process: 'consul', protocol: 'udp' }] as const;
    const dns = { ...LOOK, running: [{ name: 'app', returns: true }] };
    const withDns = appliedWithDns(before, seen(before, dns), planApply(before, seen(before)));
    for (const hasHandover of [true, false]) {
      const hasDns = (host: string): boolean => hasHandover || removed.some((one) => one.host === host);
      const facts = onEach(deployed(hasHandover ? before : earlier), ({ agent, ...found }) => ({
        ...found,
        dns,
        ...(agent && { ...(hasDns(found.host) && { ...withDns[found.host], listeners }), agent }),
      }));
      const plan = planApply({ ...cluster(...nodes), dns: { ...DNS, resolver: true } }, facts);
      const restarts = stepsOfKind(plan, 'engine-dns');
      expect(restarts).toHaveLength(nodes.length);
      for (const [at, { needs, startAfter = [] }] of restarts.slice(1).entries())
        expect([...needs, ...startAfter]).toContain(restarts[at]?.id);
    }
  });

  it('moves a sole server that keeps its name through a temporary name', () => {
    const plan = planApply(cluster(node('old', 2), node('client', 3, 'client')), deployed(before));
    expect(issuesToResolve(plan)).toEqual(['confirm node-leaves', 'confirm writes-stop']);
    const order = stepsOfKind(plan, 'snapshot', 'server-rename', 'container-run', 'leave', 'volume-remove');
    expect(order.map(({ action }) => action)).toMatchObject([
      { kind: 'snapshot' },
      { kind: 'server-rename', from: 'old', to: 'old-moving', join: ['192.0.2.3'] },
      { kind: 'container-run' },
      { kind: 'leave', member: 'old-moving', address: '192.0.2.1' },
      { kind: 'volume-remove' },
    ]);
    for (const n of [1, 2, 3, 4]) expect(runsAfter(plan, order[n], order[n - 1])).toBe(true);
    expect(runsAfter(plan, order[3], stepsOfKind(plan, 'quorum')[0])).toBe(true);
  });

  it('continues a move that was interrupted after the temporary name', () => {
    const interrupted = withAgents(deployed(before), (agent) => ({
      ...agent,
      ...(agent.members === undefined
        ? {}
        : {
            members: agent.members.map((one) => (one.name === 'old' ? { ...one, name: 'old-moving' } : one)),
          }),
    }));
    const plan = planApply(cluster(node('old', 2), node('client', 3, 'client')), interrupted);
    expect(issuesToResolve(plan)).toEqual(['confirm node-leaves']);
    expect(stepsOfKind(plan, 'server-rename')).toEqual([]);
    expect(stepsOfKind(plan, 'leave').map(({ action }) => action)).toMatchObject([
      { member: 'old-moving', container: { name: 'consul-old' } },
    ]);
  });

  it('is blocked for a sole server whose name goes to a client', () => {
    const next = cluster(node('new', 4), node('old', 2, 'client'));
    expect(issuesToResolve(planApply(next, deployed(cluster(node('old', 1)))))).toContain(
      'blocker sole-server',
    );
  });

  it('is blocked if the old servers have no leader or cannot be reached', () => {
    const alone = deployed(cluster(node('old', 1)));
    const blocked = [
      planApply(after, leaderless(deployed(before))),
      planApply(after, withUnreachable(deployed(before), 'docker01')),
      planApply(cluster(node('new', 2)), leaderless(alone)),
      planApply(cluster(node('new', 2)), withUnreachable(alone, 'docker01')),
    ];
    for (const plan of blocked) expect(issuesToResolve(plan)).toContain('blocker old-servers-unavailable');
  });

  it('is blocked together with a change of the image', () => {
    const plan = planApply({ ...after, image: 'hashicorp/consul:1.21.4' }, deployed(before));
    expect(issuesToResolve(plan)).toContain('blocker migration-with-change');
  });
});

describe('a new name', () => {
  const before = cluster(...three('node', 1));

  it('of a datacenter is blocked', () => {
    const renamed = { ...before, datacenters: before.datacenters.map((one) => ({ ...one, name: 'dc2' })) };
    expect(issuesToResolve(planApply(renamed, deployed(before)))).toContain('blocker datacenter-renamed');
  });

  it('of a server makes it leave and join again on its host', () => {
    const plan = planApply(cluster(node('node1', 1), node('node2', 2), node('third', 3)), deployed(before));
    expect(issuesToResolve(plan)).toEqual([]);
    const order = stepsOfKind(
      plan,
      'snapshot',
      'leave',
      'container-remove',
      'volume-remove',
      'container-run',
    );
    expect(order.map(({ action }) => action.kind)).toEqual([
      'snapshot',
      'leave',
      'container-remove',
      'volume-remove',
      'container-run',
    ]);
    for (const n of [1, 2, 3, 4]) expect(runsAfter(plan, order[n], order[n - 1])).toBe(true);
  });

  it('of a sole server keeps its data, and removes the old volume once the copy leads', () => {
    const plan = planApply(cluster(node('new', 1)), deployed(cluster(node('old', 1))));
    expect(issuesToResolve(plan)).toEqual(['confirm writes-stop']);
    const kinds = ['snapshot', 'server-rename', 'data-copy', 'container-remove', 'container-run'] as const;
    const order = [
      ...stepsOfKind(plan, ...kinds),
      stepsOfKind(plan, 'quorum')[0],
      ...stepsOfKind(plan, 'volume-remove'),
    ];
    expect(order.map((step) => step?.action.kind)).toEqual([...kinds, 'quorum', 'volume-remove']);
    for (const n of [1, 2, 3, 4, 5, 6]) expect(runsAfter(plan, order[n], order[n - 1])).toBe(true);
    expect(stepsOfKind(plan, 'leave')).toEqual([]);
  });

  it('on a cloned host reports the copied agent', () => {
    const facts = deployed(before);
    const [original, clone] = [facts['docker02'], facts['docker04']];
    if (original?.reachable !== true || clone?.reachable !== true) throw new Error('no facts');
    const cloned = { ...facts, docker04: { ...clone, containers: original.containers } };
    expect(
      issuesToResolve(planApply(cluster(...three('node', 1), node('node4', 4, 'client')), cloned)),
    ).toEqual(['conflict other-node']);
  });
});

describe('any edit of the document', () => {
  const roles = fc.array(fc.constantFrom<Node['role']>('server', 'client'), { minLength: 4, maxLength: 4 });
  const nodes = fc
    .tuple(
      fc.shuffledSubarray([1, 2, 3, 4, 5, 6], { minLength: 1, maxLength: 4 }),
      fc.shuffledSubarray(['a', 'b', 'c', 'd', 'e', 'f', 'g', 'h'], { minLength: 4, maxLength: 4 }),
      roles,
    )
    .map(([hosts, names, role]) =>
      hosts.map((host, n) => node(names[n] ?? '', host, n === 0 ? 'server' : role[n])),
    );

  it('never deletes the last copy of the data, nor bootstraps beside it', async () => {
    let destructive = 0;
    const property = fc.property(nodes, nodes, (drawn, next) => {
      // The fixture's leader is on the first host.
      const first = [node('a', 1), ...drawn.filter(({ name, host }) => name !== 'a' && host !== 'docker01')];
      const plan = planApply(cluster(...next), deployed(cluster(...first)), { snapshot: false });
      if (blockingIssues(plan).length > 0) return;
      const holders = first.filter(({ role }) => role === 'server');
      const stays = holders.some((old) =>
        next.some(({ name, host, role }) => name === old.name && host === old.host && role === 'server'),
      );
      const created = plan.steps.filter((step) => commandOf(step).includes('-server'));
      const expects = (step: Step): boolean => commandOf(step).includes('-bootstrap-expect');
      if (!stays) expect(created.filter(expects)).toEqual([]);
      const losses = plan.steps.filter(
        (step) =>
          (traitsOf(step).deletesData || step.action.kind === 'leave') &&
          holders.some(({ host }) => host === step.host),
      );
      if (stays) return;
      destructive += 1;
      // Every old server is removed. At least one removal, with all data on its host, must wait until a new server votes.
      const afterVote = (loss: Step): boolean =>
        stepsOfKind(plan, 'quorum').some(
          (vote) => runsAfter(plan, loss, vote) && created.some((start) => runsAfter(plan, vote, start)),
        ) ||
        created.some((start) => start.action.kind === 'container-replace' && runsAfter(plan, loss, start));
      // A sole server that is renamed takes a copy of its data along.
      const [copy] = stepsOfKind(plan, 'data-copy');
      if (copy !== undefined) {
        const deleted = stepsOfKind(plan, 'volume-remove').filter(({ host }) => host === copy.host);
        expect(deleted.filter((loss) => !afterVote(loss) || !runsAfter(plan, loss, copy))).toEqual([]);
        return;
      }
      const kept = holders.filter(({ host }) => losses.filter((loss) => loss.host === host).every(afterVote));
      expect(kept).not.toEqual([]);
    });
    await fc.assert(property, { numRuns: runs(5) });
    expect(destructive).toBeGreaterThan(0);
  });
});

it('says that the first server of a grown cluster could still elect itself', () => {
  const [one, three] = [servers(1), servers(3)];
  const { containers } = deployed(one)['docker01'] as ReachableFacts;
  const facts = deployed(three);
  const grown = { ...facts, docker01: { ...(facts['docker01'] as ReachableFacts), containers } };
  const notes = planApply(three, grown).issues.filter(({ code }) => code === 'at-next-re-creation');
  expect(notes.map(({ message }) => english(message))).toEqual([
    expect.stringMatching(/^node1 .*second, empty cluster/),
  ]);
  expect(notes[0]).not.toHaveProperty('harmless');
});

describe('a single server that gains others', () => {
  it.each([2, 3])('is recreated last, once all %i vote, and the plan has no note about flags', (count) => {
    const plan = planApply(servers(count), deployed(servers(1)));
    const recreations = stepsOfKind(plan, 'container-replace');
    expect(recreations.map(({ host }) => host)).toEqual(['docker01']);
    const [recreation] = recreations as [Step];
    expect(commandOf(recreation).join(' ')).toContain(`-bootstrap-expect ${count}`);
    const others = plan.steps.filter((step) => step !== recreation);
    expect(others.filter((step) => !runsAfter(plan, recreation, step))).toEqual([]);
    expect(plan.issues.map(({ code }) => code)).not.toContain('at-next-re-creation');
  });

  it('keeps running while a new server cannot be reached', () => {
    const plan = planApply(servers(3), withUnreachable(deployed(servers(1)), 'docker03'));
    expect(stepsOfKind(plan, 'container-replace')).toEqual([]);
  });
});

it('recreates neither of two servers for a third', () => {
  const plan = planApply(servers(3), deployed(servers(2)));
  expect(stepsOfKind(plan, 'container-replace')).toEqual([]);
  expect(plan.issues.map(({ code }) => code)).not.toContain('at-next-re-creation');
});

it.each([
  ['apply', 1],
  ['restart', 0],
] as const)(
  'corrects the flags of a grown cluster’s first server after an unfinished %s: %i',
  (operation, count) => {
    const { containers } = deployed(servers(1))['docker01'] as ReachableFacts;
    const facts = deployed(servers(3));
    const work = [
      {
        run: 'r',
        operation,
        who: 'ann@laptop',
        at: '2026-01-01T00:00:00Z',
        hosts: [],
        state: 'stopped' as const,
      },
    ];
    const grown = { ...facts, docker01: { ...(facts['docker01'] as ReachableFacts), containers, work } };
    expect(stepsOfKind(planApply(servers(3), grown), 'container-replace')).toHaveLength(count);
  },
);
