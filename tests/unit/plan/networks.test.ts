/** Firewalls that allow networks, and the way to and from rules for each host. */
import { describe, expect, it } from 'vitest';
import { planDestroy } from '../../../src/shared/operations/destroy/plan.js';
import type { Facts, FirewallFacts, ReachableFacts } from '../../../src/shared/plan/facts.js';
import { blockingIssues, changeCount, driftOf, planApply } from '../../../src/shared/plan/index.js';
import { changesHost } from '../../../src/shared/plan/step-kinds.js';
import type { Plan } from '../../../src/shared/plan/types.js';
import { firewallRules, sourceOfRule } from '../../../src/shared/shell/firewall.js';
import { readTopology, serialiseTopology } from '../../../src/shared/topology/index.js';
import type { Topology } from '../../../src/shared/topology/types.js';
import { changed, deployed, fleet, fleetFacts, NETWORKS, unreachable } from './fleet.js';
import { before, KNOWN, stepsOfKind } from './secured.js';

const byPeer = fleet(8);
const byNetwork = fleet(8, { networks: NETWORKS });
const codes = ({ issues }: Plan): string[] => issues.map(({ code }) => code);

function rulesOf(plan: Plan, kind: 'firewall-open' | 'firewall-close', host = 'h1'): readonly string[] {
  return plan.steps.flatMap((step) =>
    step.host === host && step.action.kind === kind ? step.action.rules : [],
  );
}
const sourcesOf = (...args: Parameters<typeof rulesOf>) => [...new Set(rulesOf(...args).map(sourceOfRule))];

/** Adds a live member that the document does not have. */
const withMember = (facts: Facts, address: string): Facts =>
  changed(facts, 'h1', ({ agent }) =>
    agent === undefined
      ? {}
      : { agent: { ...agent, members: [...(agent.members ?? []), { name: 'other', address, alive: true }] } },
  );

describe('networks in a document', () => {
  const read = (networks: readonly string[]) => readTopology(serialiseTopology({ ...byPeer, networks }));

  it.each(['198.18.0.0', '198.18.0.0/33', '198.18.0.7/16', '0.0.0.0/0', '::/0', 'lan'])(
    'rejects %s',
    (network) => {
      expect(read([network]).findings.map(({ code }) => code)).toEqual(['bad-network']);
    },
  );

  it('rejects each node outside them', () => {
    expect(read(['198.18.0.0/29']).findings.map(({ code, path }) => [code, path[1]])).toEqual([
      ['outside-networks', 7],
    ]);
  });

  it('keeps them as firewalls print them, and an empty list as none', () => {
    expect(read([...NETWORKS, 'FD00:0::/64', 'fd00::/64']).topology?.networks).toEqual([
      ...NETWORKS,
      'fd00::/64',
    ]);
    expect(read([]).topology).toEqual(byPeer);
  });
});

describe.each<Partial<FirewallFacts>>([
  { kind: 'firewalld' },
  { kind: 'ufw' },
  { kind: 'iptables' },
  { kind: 'nftables', chains: ['inet filter input'] },
])('networks with $kind', (firewall) => {
  const bare = (topology: Topology): Record<string, ReachableFacts> =>
    Object.fromEntries(
      Object.entries(fleetFacts(topology)).map(([host, found]) => [
        host,
        { ...found, firewall: { ...found.firewall, ...firewall } },
      ]),
    );

  it('opens one rule for each port and network, then changes nothing, and destroy removes them', () => {
    const topology = fleet(8, { networks: [...NETWORKS, 'fd00::/64', '203.0.113.9/32'] });
    const plan = planApply(topology, bare(topology));
    expect(sourcesOf(plan, 'firewall-open')).toEqual([...NETWORKS, 'fd00::/64', '203.0.113.9']);
    expect(rulesOf(plan, 'firewall-open')).toHaveLength(9);
    const facts = deployed(topology, bare(topology));
    expect(changeCount(planApply(topology, facts))).toBe(0);
    expect(rulesOf(planDestroy(topology, facts), 'firewall-close')).toEqual(rulesOf(plan, 'firewall-open'));
  });

  it.each([
    ['to networks', byPeer, byNetwork],
    ['to rules for each host', byNetwork, byPeer],
  ])('switches %s by opening first, and touches no agent', (_, from, to) => {
    const facts = deployed(from, bare(byPeer));
    const plan = planApply(to, facts);
    const kinds = plan.steps.filter(changesHost).map(({ action }) => action.kind);
    expect(new Set(kinds)).toEqual(new Set(['firewall-open', 'firewall-close']));
    expect(stepsOfKind(plan, 'firewall-close')).toHaveLength(8);
    for (const close of stepsOfKind(plan, 'firewall-close'))
      expect(before(plan, close)).toContain(`${close.host}/firewall-open/1`);
    // Without new rules, the old ones must stay.
    expect(changeCount(planApply({ ...to, firewall: 'leave' }, facts))).toBe(0);
  });
});

describe('a plan with networks', () => {
  const running = deployed(byNetwork, fleetFacts(byPeer));

  it('adds a client without a change on any other host, and records it on the servers', () => {
    const grown = fleet(9, { networks: NETWORKS });
    const plan = planApply(grown, { ...fleetFacts(grown), ...running });
    expect(new Set(plan.steps.filter(changesHost).map(({ host }) => host))).toEqual(new Set(['h9']));
    const records = stepsOfKind(plan, 'record');
    expect(records.map(({ host }) => host)).toEqual(['h1', 'h2', 'h3', 'h9']);
    expect(records[0]?.action).toMatchObject({ state: { nodes: { 8: { name: 'n9' } } } });
    expect(stepsOfKind(plan, 'network-check').map(({ host }) => host)).toContain('h9');
  });

  it('needs confirmation unless the cluster is fully secured', () => {
    const issuesWith = (acl: boolean) => {
      const topology = { ...byNetwork, secure: { gossip: true, tls: true, acl } };
      return codes(planApply(topology, fleetFacts(topology), { secrets: KNOWN }));
    };
    expect(issuesWith(false)).toContain('firewall-networks');
    expect(issuesWith(true)).not.toContain('firewall-networks');
  });

  it('is recommended above 32 hosts', () => {
    const recommends = (topology: Topology) =>
      codes(planApply(topology, fleetFacts(topology))).includes('networks-recommended');
    expect([fleet(32), fleet(33), fleet(33, { networks: NETWORKS })].map(recommends)).toEqual([
      false,
      true,
      false,
    ]);
  });

  it('is blocked by a host that connects from an address outside them', () => {
    const facts = changed(running, 'h5', ({ sourceTowards }) => ({
      sourceTowards: { ...sourceTowards, h1: '203.0.113.5' },
    }));
    expect(blockingIssues(planApply(byNetwork, facts))).toMatchObject([
      { code: 'outside-networks', host: 'h5' },
    ]);
  });

  it('keeps the rules that an unreachable host may depend on', () => {
    expect(rulesOf(planApply(byPeer, unreachable(running, 'h8')), 'firewall-close')).toEqual([]);
    const routed = changed(fleetFacts(byPeer), 'h8', ({ sourceTowards }) => ({
      sourceTowards: { ...sourceTowards, h1: '203.0.113.8' },
    }));
    const closed = sourcesOf(
      planApply(byNetwork, unreachable(deployed(byPeer, routed), 'h8')),
      'firewall-close',
    );
    expect(closed).toContain('198.18.0.8');
    expect(closed).not.toContain('203.0.113.8');
  });

  it('closes old rules on one server at a time, and tests the ports after each closing', () => {
    const plan = planApply(byNetwork, deployed(byPeer));
    const checksOf = (host: string) =>
      stepsOfKind(plan, 'network-check').filter(
        ({ action, needs }) =>
          action.kind === 'network-check' &&
          action.peers.some((peer) => peer.host === host) &&
          needs.includes(`${host}/firewall-close/1`),
      );
    for (const { name } of byNetwork.hosts) expect(checksOf(name)).not.toEqual([]);
    for (const [earlier, later] of [
      ['h1', 'h2'],
      ['h2', 'h3'],
      ['h3', 'h8'],
    ] as const)
      expect(stepsOfKind(plan, 'firewall-close').find(({ host }) => host === later)?.needs).toEqual(
        expect.arrayContaining(checksOf(earlier).map(({ id }) => id)),
      );
    expect(stepsOfKind(planApply(byPeer, running), 'network-check')).toEqual([]);
  });

  it('keeps the rule for another address of a client, as long as its host has it', () => {
    const address = '203.0.113.8';
    const routed = changed(fleetFacts(byPeer), 'h8', ({ sourceTowards }) => ({
      sourceTowards: { ...sourceTowards, h4: address },
    }));
    // The route from h8 to h4 is not in the sample.
    const facts = changed(
      deployed(byPeer, routed),
      'h8',
      ({ sourceTowards: { h4: _, ...sourceTowards } }) => ({
        sourceTowards,
      }),
    );
    const homed = changed(facts, 'h8', ({ addresses }) => ({
      addresses: [...addresses, { interface: 'eth1', address, private: false }],
    }));
    expect(sourcesOf(planApply(byNetwork, facts), 'firewall-close', 'h4')).toContain(address);
    const closed = sourcesOf(planApply(byNetwork, homed), 'firewall-close', 'h4');
    expect(closed).toContain('198.18.0.8');
    expect(closed).not.toContain(address);
  });

  it('leaves unmanaged members alone, and refuses to cut them off', () => {
    const topology = fleet(8, { networks: [...NETWORKS, '203.0.113.9/32'] });
    expect(codes(planApply(topology, withMember(deployed(topology), '203.0.113.9')))).not.toContain(
      'node-still-member',
    );
    const facts = withMember(running, '198.18.7.7');
    expect(blockingIssues(planApply(byNetwork, facts))).toEqual([]);
    expect(blockingIssues(planApply(byPeer, facts))).toMatchObject([{ code: 'networks-cut-off' }]);
  });

  it('reports a removed rule as drift', () => {
    const facts = changed(running, 'h4', ({ firewall }) => ({ firewall: { ...firewall, runtime: [] } }));
    expect(JSON.stringify(driftOf(byNetwork, facts, planApply(byNetwork, facts)))).toContain(NETWORKS[0]);
  });
});

it('finds no source in a rule for everyone', () => {
  const rules = firewallRules('ufw', [{ port: 8500, protocol: 'tcp', from: 'any' }], [], 'raftyard-1');
  expect(rules.map(sourceOfRule)).toEqual([undefined]);
});
