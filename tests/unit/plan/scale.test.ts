/** Large clusters, and plans for a part of the clients. */
import { describe, expect, it } from 'vitest';
import { jsonParts, toJson } from '../../../src/shared/json.js';
import { abridged } from '../../../src/shared/plan/abridged.js';
import { checkHosts } from '../../../src/shared/plan/checks/index.js';
import type { Facts } from '../../../src/shared/plan/facts.js';
import { planId } from '../../../src/shared/plan/identity.js';
import {
  blockingIssues,
  isConverged,
  isOmission,
  isStillValid,
  type PlanOptions,
  planApply,
} from '../../../src/shared/plan/index.js';
import { skippedHosts, withinLimit } from '../../../src/shared/plan/limit.js';
import { refuseOversized, routeTargets } from '../../../src/shared/plan/scale.js';
import { changesHost } from '../../../src/shared/plan/step-kinds.js';
import type { Plan } from '../../../src/shared/plan/types.js';
import { openCommands } from '../../../src/shared/shell/firewall.js';
import type { Topology } from '../../../src/shared/topology/types.js';
import { changed, deployed, fleet, fleetFacts, NETWORKS, unreachable } from './fleet.js';
import { KNOWN, knowing, stepsOfKind, VALUES } from './secured.js';

const planned = (topology: Topology): Plan => planApply(topology, fleetFacts(topology));
const changing = ({ steps }: Plan): string[] =>
  [...new Set(steps.filter(changesHost).map(({ host }) => host))].sort();

describe('a large cluster', () => {
  const topology = fleet(40, { networks: NETWORKS });
  const plan = planned(topology);
  const byPeer = planned(fleet(60));

  it('has a plan that grows linearly with networks', () => {
    const size = toJson(planned(fleet(160, { networks: NETWORKS }))).length;
    expect(size / toJson(plan).length).toBeLessThan(4.1);
  });

  it('checks each node against all servers and three clients, and each client from another host', () => {
    const peers = plan.steps.flatMap(({ action }) => (action.kind === 'network-check' ? [action.peers] : []));
    expect(peers.map(({ length }) => length)).toEqual([5, 5, 5, ...Array(37).fill(6)]);
    expect(new Set(peers.flat().map(({ host }) => host)).size).toBe(40);
    expect(Math.max(...topology.hosts.map((host) => routeTargets(topology)(host).length))).toBe(6);
  });

  it('streams the same JSON, with every rule', () => {
    const value = { changes: 1, none: [], absent: undefined, plan: byPeer };
    const parts = [...jsonParts(value, 3)];
    expect(parts.join('')).toBe(toJson(value, 2));
    expect(parts.length).toBeGreaterThan(byPeer.steps.length);
    const open = JSON.parse(toJson(stepsOfKind(byPeer, 'firewall-open')[0]));
    expect([open.action.rules.length, open.after.split('\n').length, open.commands.length]).toEqual([
      177, 177, 2,
    ]);
  });

  it('sends only some of the rules to the renderer', () => {
    const [step] = stepsOfKind(structuredClone(abridged(byPeer)), 'firewall-open');
    expect(toJson(step?.after)).toContain('and 77 more rules');
  });

  it('accepts its saved plan, and one of an earlier version with the same changes', () => {
    const saved = JSON.parse(toJson(byPeer));
    expect(planId(saved)).toBe(byPeer.id);
    const { large: _, ...earlier } = { ...saved, factsDigest: 'of all hosts at once' };
    expect(isStillValid({ ...earlier, id: planId(earlier) }, byPeer)).toBe(true);
    const other = { ...earlier, steps: earlier.steps.slice(2) };
    expect(isStillValid({ ...other, id: planId(other) }, byPeer)).toBe(false);
  });

  it('splits firewall-cmd calls that a shell would not accept', () => {
    const rules = Array.from({ length: 1000 }, (_, port) => `rule port port="${port}"`);
    expect(openCommands('firewalld', rules).map(({ length }) => length)).toEqual([
      402, 402, 202, 401, 401, 201,
    ]);
  });

  it('is refused above the limits', () => {
    const sized = (base: Topology, length: number) => () =>
      refuseOversized({ ...base, hosts: Array(length).fill(base.hosts[0]) });
    expect(sized(fleet(3), 1000)).not.toThrow();
    expect(sized(fleet(3), 1001)).toThrow(/limited to 1000/);
    expect(sized(topology, 5000)).not.toThrow();
    expect(sized(topology, 5001)).toThrow(/at most 5000/);
  });
});

describe('a limit', () => {
  const topology = fleet(8, { networks: NETWORKS });
  const running = deployed(topology);
  const seen = (document: Topology, facts: Facts, limit: readonly string[]): Facts => ({
    ...facts,
    ...Object.fromEntries(skippedHosts(document, limit)),
  });
  const limited = (
    document: Topology,
    facts: Facts,
    limit: readonly string[],
    options: PlanOptions = {},
  ): Plan => planApply(document, seen(document, facts, limit), { ...options, limit });
  const refusals = (plan: Plan): string[] => blockingIssues(plan).map(({ code }) => code);

  it('changes the servers and the named clients, and does not count the others as failures', () => {
    const plan = limited({ ...topology, logLimit: '10MB' }, running, ['h5']);
    expect(changing(plan)).toEqual(['h1', 'h2', 'h3', 'h5']);
    expect(plan.issues.filter(isOmission)).toEqual([]);
    expect(checkHosts(topology, seen(topology, running, ['h5'])).map(({ host }) => host)).not.toContain('h6');
  });

  it.each([topology, fleet(8)])(
    'removes nothing of the other clients, and does not claim that they match',
    (document) => {
      const plan = limited(document, deployed(document), ['h5']);
      expect(plan.steps.map(({ action }) => action.kind)).toEqual(['quorum']);
      expect(isConverged(plan)).toBe(false);
    },
  );

  it('also narrows the installation of Docker', () => {
    const { hosts, datacenters } = withinLimit(topology, ['h5']);
    expect(hosts.map(({ name }) => name)).toEqual(['h1', 'h2', 'h3', 'h5']);
    expect(datacenters[0]?.nodes.map(({ host }) => host)).toEqual(['h1', 'h2', 'h3', 'h5']);
  });

  it('rejects an unknown host', () => {
    expect(() => skippedHosts(topology, ['h9'])).toThrow('no host h9 in the document');
  });

  it('is refused, like an unreachable client, when encryption is turned on', () => {
    const secured = { ...topology, secure: { ...topology.secure, gossip: true } };
    expect(refusals(limited(secured, running, ['h5'], { secrets: KNOWN }))).toEqual(['limit-refused']);
    expect(refusals(planApply(secured, unreachable(running, 'h8'), { secrets: KNOWN }))).toEqual([
      'everyone-needed',
    ]);
  });

  it('is refused while the gossip key is rotated', () => {
    const secured = { ...topology, secure: { ...topology.secure, gossip: true } };
    const gossip = { encrypted: true, verifyOutgoing: true, verifyIncoming: true };
    const facts = topology.hosts.reduce(
      (all, { name }) =>
        changed(all, name, ({ agent }) => (agent === undefined ? {} : { agent: { ...agent, gossip } })),
      running,
    );
    expect(refusals(limited(secured, facts, ['h5'], { secrets: knowing(VALUES, true) }))).toEqual([
      'limit-refused',
    ]);
  });

  it('is refused if it leaves out the host of a removed node, or of a server that becomes a client', () => {
    const shrunk = { ...fleet(7, { networks: NETWORKS }), hosts: topology.hosts };
    expect(refusals(limited(shrunk, running, ['h5']))).toEqual(['limit-refused']);
    expect(changing(limited(shrunk, running, ['h8']))).toContain('h8');
    expect(refusals(limited(shrunk, running, ['h8']))).toEqual([]);
    const datacenters = topology.datacenters.map(({ name, nodes }) => ({
      name,
      nodes: nodes.map((node) => (node.host === 'h3' ? { ...node, role: 'client' as const } : node)),
    }));
    expect(refusals(limited({ ...topology, datacenters }, running, ['h5']))).toContain('limit-refused');
  });

  it('needs confirmation for a new client that other firewalls do not allow yet', () => {
    const plan = limited(fleet(9), { ...fleetFacts(fleet(9)), ...deployed(fleet(8)) }, ['h9']);
    expect(plan.issues).toContainEqual(
      expect.objectContaining({ severity: 'confirm', code: 'limit-firewalls' }),
    );
  });

  it.each<[string, string, Partial<Topology>, string[]]>([
    ['a public address', '192.0.2.9', {}, ['n9']],
    ['a private address', '198.18.0.9', {}, []],
    ['an address in networks', '192.0.2.9', { networks: [...NETWORKS, '192.0.2.0/24'] }, []],
  ])('asks about labeled ports only if they shut out a new client with %s', (_, address, keys, scope) => {
    const before = fleet(8, { firewall: 'leave', ...keys });
    const grown = fleet(9, { firewall: 'leave', registerContainers: {}, ...keys });
    const hosts = grown.hosts.map((one) =>
      one.name === 'h9' ? { ...one, address, advertise: address } : one,
    );
    const document = { ...grown, hosts };
    const { issues } = limited(document, { ...fleetFacts(document), ...deployed(before) }, ['h9']);
    expect(issues.flatMap((one) => (one.code === 'limit-firewalls' ? one.scope : []))).toEqual(scope);
  });

  it('is not needed for an unreachable client, which is named and blocks nothing', () => {
    const plan = planApply({ ...topology, logLimit: '10MB' }, unreachable(running, 'h6'));
    expect(changing(plan)).toEqual(['h1', 'h2', 'h3', 'h4', 'h5', 'h7', 'h8']);
    expect(refusals(plan)).toEqual([]);
    expect(plan.issues.filter(isOmission)).toMatchObject([{ code: 'host-unreachable', host: 'h6' }]);
  });
});
