/** Servers that get other addresses, private networks and IPv6. */
import { describe, expect, it } from 'vitest';
import { privateCandidates } from '../../../src/shared/features/inventory/advertise.js';
import type { Facts } from '../../../src/shared/plan/facts.js';
import { planApply } from '../../../src/shared/plan/index.js';
import { english } from '../../../src/shared/text/index.js';
import type { Topology } from '../../../src/shared/topology/types.js';
import { bareFacts } from './fixture.js';
import { onEach } from './moving.js';
import {
  deployed,
  issuesToResolve,
  runsAfter,
  servers,
  stepsOfKind,
  withAgents,
  withNodes,
} from './six-hosts.js';

const before = servers(3);
const inner = (host: string): string => `10.0.0.${host.at(-1)}`;
const advertising = (topology: Topology, addressOf: (host: string) => string): Topology => ({
  ...topology,
  hosts: topology.hosts.map((host) => ({ ...host, advertise: addressOf(host.name) })),
});
const after = advertising(before, inner);

const withInner = (facts: Facts, keepsOld: boolean): Facts =>
  onEach(facts, (host) => ({
    ...host,
    addresses: [
      ...(keepsOld ? host.addresses : []),
      { interface: 'eth1', address: inner(host.host), private: true },
    ],
    sourceTowards: {},
  }));

describe('servers with other addresses', () => {
  it('leave and return one at a time, the leader last', () => {
    const plan = planApply(after, withInner(deployed(before), true));
    expect(issuesToResolve(plan).filter((issue) => !issue.startsWith('warning'))).toEqual([]);
    const steps = stepsOfKind(plan, 'leave', 'container-replace');
    const order = steps.toSorted((a, b) => (runsAfter(plan, a, b) ? 1 : -1));
    expect(order.map(({ node, action }) => `${action.kind} ${node}`)).toEqual(
      ['node2', 'node3', 'node1'].flatMap((node) => [`leave ${node}`, `container-replace ${node}`]),
    );
  });

  it.each([
    [false, 3],
    [true, 0],
  ])('are recreated without a leader only if the old addresses are gone: kept %s', (keepsOld, count) => {
    const leaderless = withAgents(deployed(before), (agent) => ({ ...agent, leader: '' }));
    const plan = planApply(after, withInner(leaderless, keepsOld));
    expect(stepsOfKind(plan, 'container-replace')).toHaveLength(count);
    expect(stepsOfKind(plan, 'leave', 'container-remove')).toEqual([]);
  });
});

it.each([
  ['1.20.1', 'blocker ipv6-clients'],
  ['2.1.0', 'confirm ipv6-clients'],
])('reports clients of servers with IPv6 addresses and TLS on Consul %s', (version, issue) => {
  const mixed = withNodes(servers(4), (nodes) =>
    nodes.map((node, index) => (index < 3 ? node : { ...node, role: 'client' })),
  );
  const topology = {
    ...advertising(mixed, (host) => `2001:db8::${host.at(-1)}`),
    image: `hashicorp/consul:${version}`,
    secure: { gossip: true, tls: true, acl: true },
  };
  expect(issuesToResolve(planApply(topology, bareFacts(topology)))).toContain(issue);
});

it.each([
  { version: '1.8.7', count: 1, keepsOld: true, expected: ['blocker'] },
  { version: '1.8.7', count: 1, keepsOld: false, expected: ['warning'] },
  { version: '1.8.7', count: 1, keepsOld: true, peers: ['10.0.0.1:8300'], expected: [] },
  { version: '1.8.7', count: 3, keepsOld: true, expected: [] },
  { version: '1.9.1', count: 1, keepsOld: true, expected: [] },
])('reports an address that Raft would keep: %j', ({ version, count, keepsOld, peers, expected }) => {
  const topology = { ...servers(count), image: `hashicorp/consul:${version}` };
  const facts = withAgents(deployed(topology), (agent) => ({
    ...agent,
    version,
    peers: peers ?? agent.peers,
  }));
  const { issues } = planApply(advertising(topology, inner), withInner(facts, keepsOld));
  const found = issues.filter(({ message }) => english(message).startsWith('Raft would keep'));
  expect(found.map(({ severity }) => severity)).toEqual(expected);
});

it('offers the private addresses of a host, but none of a container bridge', () => {
  const host = (last: number) => ({
    address: `203.0.113.${last}`,
    addresses: [
      { interface: 'eth0', address: `203.0.113.${last}`, prefix: 24 },
      { interface: 'docker0', address: '172.17.0.1', prefix: 16 },
      { interface: 'eth1', address: `10.0.0.${last}`, prefix: 24 },
    ],
  });
  expect(privateCandidates([host(1), host(2)])).toEqual([['10.0.0.1'], ['10.0.0.2']]);
});
