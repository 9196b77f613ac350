/** A plan that takes a service's last instance away: which nodes count, what it says, and what the result says. */
import { describe, expect, it } from 'vitest';
import { ApplicationRun } from '../../../src/main/engine/apply/continuity/run.js';
import { planDestroy } from '../../../src/shared/operations/destroy/plan.js';
import { unreviewedConfirmations } from '../../../src/shared/plan/confirmations.js';
import {
  departuresOf,
  lostServiceIssues,
  namesLostWith,
} from '../../../src/shared/plan/continuity/lost-services.js';
import type { Facts } from '../../../src/shared/plan/facts.js';
import { planApply } from '../../../src/shared/plan/index.js';
import { outlineOf } from '../../../src/shared/plan/outline.js';
import { settingText } from '../../../src/shared/plan/request/edits.js';
import { complete, partial, unavailable } from '../../../src/shared/reading.js';
import { applicationWarnings, verifiedLine } from '../../../src/shared/run/applications.js';
import { firewallRules, portOfRule } from '../../../src/shared/shell/firewall.js';
import { english, msg } from '../../../src/shared/text/index.js';
import type { Node, Topology } from '../../../src/shared/topology/types.js';
import { GOOD } from '../cli/fake-cluster.js';
import { deployed, servers, withDeadMembers, withNodes, withUnreachable } from './six-hosts.js';

const FOUR = servers(4);
const editing = (topology: Topology, name: string, change: Partial<Node>): Topology =>
  withNodes(topology, (nodes) => nodes.map((node) => (node.name === name ? { ...node, ...change } : node)));

describe('the nodes that depart', () => {
  const dead = withDeadMembers(withUnreachable(deployed(FOUR), 'docker04'), 'node4');

  it.each<[string, Topology, Facts, Record<string, string>]>([
    ['a removal', servers(3), deployed(FOUR), { node4: 'docker04' }],
    ['a move', editing(FOUR, 'node4', { host: 'docker05' }), deployed(FOUR), { node4: 'docker04' }],
    ['a rename', editing(FOUR, 'node4', { name: 'last' }), deployed(FOUR), { node4: 'docker04' }],
    ['the removal of a dead host', servers(3), dead, { node4: '192.0.2.4' }],
    [
      'a move of the only server',
      editing(servers(1), 'node1', { host: 'docker02' }),
      deployed(servers(1)),
      { node1: 'docker01' },
    ],
    ['a new role', editing(FOUR, 'node4', { role: 'client' }), deployed(FOUR), {}],
    ['a restart', { ...FOUR, logLimit: '20MB' }, deployed(FOUR), {}],
    ['an addition', FOUR, deployed(servers(3)), {}],
  ])('in %s', (_case, topology, facts, expected) => {
    const plan = planApply(topology, facts);
    expect(plan.steps).not.toEqual([]);
    const departing = [...(departuresOf(topology, facts, plan).get('dc1') ?? [])];
    expect(Object.fromEntries(departing.filter(([node]) => !node.endsWith('-moving')))).toEqual(expected);
  });

  it('lose their data under their host’s name in a rename', () => {
    const plan = planApply(editing(FOUR, 'node4', { name: 'last' }), deployed(FOUR));
    expect(outlineOf(plan).map(({ text }) => english(text))).toContain(
      'Deletes Consul’s data on docker04: this cannot be undone.',
    );
  });

  it('are none in a destroy', () => {
    const facts = deployed(FOUR);
    expect(departuresOf(FOUR, facts, planDestroy(FOUR, facts, {})).size).toBe(0);
  });
});

const DEPARTING = new Map([
  ['a', 'docker01'],
  ['b', 'docker02'],
]);

it.each<[string, string[], string[], string[]]>([
  ['its only instance leaves', ['a'], [], ['a']],
  ['all its instances leave', ['b', 'a'], [], ['a', 'b']],
  ['only a failing instance stays', ['a'], ['c'], ['a']],
  ['its only instance already fails', [], ['a'], ['a']],
  ['a healthy instance stays', ['a', 'c'], [], []],
  ['it already fails on a node that stays', [], ['a', 'c'], []],
  ['it has no instance', [], [], []],
])('finds the nodes with which a service is lost if %s', (_case, healthy, failing, expected) => {
  const instances = [...healthy, ...failing].map((node) => ({
    node,
    service: 'db',
    tags: [],
    isHealthy: healthy.includes(node),
  }));
  expect(namesLostWith(instances, DEPARTING).flatMap(({ nodes }) => nodes)).toEqual(expected);
});

it('finds a role tag that only a departing node has', () => {
  const db = (node: string, ...tags: string[]) => ({ node, service: 'db', tags, isHealthy: true });
  expect(namesLostWith([db('a', 'primary'), db('b', 'v1'), db('c')], DEPARTING)).toEqual([
    { service: 'primary.db', nodes: ['a'] },
  ]);
});

describe('the confirmation', () => {
  const lost = (...services: string[]) => services.map((service) => ({ service, nodes: ['a'] }));
  const issuesOf = (...services: string[]) =>
    lostServiceIssues('dc1', DEPARTING, complete(lost(...services)));
  const gap = { cause: 'failed', reason: 'timeout' } as const;

  it('names every service, and its host', () => {
    expect(issuesOf('shop-db').map(({ message }) => english(message))).toEqual([
      'shop-db will stop answering: no healthy instance remains once the node on docker01 has left',
    ]);
    const many = Array.from({ length: 40 }, (_, index) => `db${index}`);
    for (const name of many) expect(english(issuesOf(...many)[0]?.message ?? '')).toContain(name);
  });

  it('is also needed for what could not be read, but only if a node departs', () => {
    const scopes = [partial(lost('db'), gap), unavailable(gap)].map((reading) =>
      lostServiceIssues('dc1', DEPARTING, reading).map(({ scope }) => scope),
    );
    expect(scopes).toEqual([[['db'], ['*']], [['*']]]);
    expect(lostServiceIssues('dc1', new Map(), unavailable(gap))).toEqual([]);
  });

  it('does not cover a service that was not shown', () => {
    expect(unreviewedConfirmations(issuesOf('db'), issuesOf('db', 'queue'))).toHaveLength(1);
    expect(unreviewedConfirmations(issuesOf('db', 'queue'), issuesOf('db'))).toEqual([]);
  });
});

it('names a lost service in the result once its node has left, and calls nothing as before', () => {
  const { steps } = planApply(servers(3), deployed(FOUR));
  const reading = complete([{ service: 'shop-db', nodes: ['node4'] }]);
  const issues = lostServiceIssues('dc1', new Map([['node4', 'docker04']]), reading);
  const run = new ApplicationRun({ issues, steps });
  run.agents.set('node1', { verified: { services: 1, checks: 1, dnsNames: 1 }, unverified: [] });
  expect(run.summary().lostServices).toBeUndefined();
  for (const step of steps) run.stepDone(step);
  const summary = { ...GOOD, ...run.summary() };
  expect([...applicationWarnings(summary), verifiedLine(summary) ?? ''].map((line) => english(line))).toEqual(
    [
      'No healthy instance of shop-db remained when node4 left the cluster.',
      'Only the other services were verified, on 1 agent: 1 service instance, 1 check and 1 DNS answer.',
    ],
  );
});

describe('the ports that a plan names', () => {
  type Ports = Topology['privatePorts'];
  it.each<[Ports, Ports, string]>([
    [['consul'], ['consul', '5432'], 'Add 5432 to the private ports'],
    [undefined, ['consul', '6000-6099'], 'Add 6000-6099, consul to the private ports'],
    [['5432', '6379'], ['6379'], 'Remove 5432 from the private ports'],
    [['5432'], ['6379'], 'Add 6379 to the private ports, and remove 5432'],
    [['5432'], [{ port: '5432', from: ['192.0.2.50'] }], 'Change who may reach the private port 5432'],
  ])('include the private ones, from %j to %j', (before, after, expected) => {
    const documentWith = (privatePorts: Ports): Topology => ({
      ...FOUR,
      ...(privatePorts && { privatePorts }),
    });
    expect(
      english(settingText('privatePorts', msg`Private ports`, documentWith(before), documentWith(after))),
    ).toBe(expected);
  });

  it.each(['firewalld', 'ufw', 'iptables', 'nftables'] as const)(
    'include those in the rules of %s',
    (kind) => {
      const wanted = [
        { port: 8301, protocol: 'udp', from: 'cluster' },
        { port: 8500, protocol: 'tcp', from: 'any' },
      ] as const;
      const rules = firewallRules(kind, wanted, ['192.0.2.1'], 'raftyard', ['inet filter input']);
      expect(new Set(rules.map(portOfRule))).toEqual(new Set([8301, 8500]));
    },
  );
});
