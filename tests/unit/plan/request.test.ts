import { describe, expect, it } from 'vitest';
import { planDestroy } from '../../../src/shared/operations/destroy/plan.js';
import type { Facts } from '../../../src/shared/plan/facts.js';
import { planApply } from '../../../src/shared/plan/index.js';
import { requestOf } from '../../../src/shared/plan/request/index.js';
import { issuesToShow } from '../../../src/shared/plan/request/notes.js';
import type { PlannedNode, PlanRequest } from '../../../src/shared/plan/request/types.js';
import { english } from '../../../src/shared/text/index.js';
import { pendingChanges } from '../../../src/shared/topology/pending-changes.js';
import type { Node, Service, Topology } from '../../../src/shared/topology/types.js';
import { bareFacts, threeServers } from './fixture.js';
import { applied, at, KNOWN, secured } from './secured.js';
import { deployed, servers, withNodes } from './six-hosts.js';

function planned(topology: Topology, facts: Facts, revision?: Topology) {
  const plan = planApply(topology, facts, { secrets: KNOWN });
  return { plan, ...requestOf({ topology, facts, plan, applied: revision }, 'apply') };
}

const lines = ({ title, scope }: PlanRequest): string[] => [title, scope].map(english);
const edit = (before: Topology, after: Topology) => planned(after, deployed(before), before);
const withLast = (topology: Topology, change: Partial<Node>): Topology =>
  withNodes(topology, (nodes) =>
    nodes.map((node) => (node === nodes.at(-1) ? { ...node, ...change } : node)),
  );

const three = servers(3);
const withClient = withLast(servers(4), { role: 'client' });
const web: Service = { name: 'web', id: 'web', port: 80, tags: [], meta: {}, checks: [] };
const serving = (...services: Service[]): Topology => withLast(three, { services });

describe('the request of a plan', () => {
  it.each<[string, Topology, Topology]>([
    ['Add service web on node3', three, serving(web)],
    ['Update service web on node3', serving(web), serving({ ...web, port: 81 })],
    ['Remove service web from node3', serving(web), three],
    ['Add service db on node3 · Remove service web from node3', serving(web), serving({ ...web, id: 'db' })],
    ['Add node4 and node5', three, servers(5)],
    ['Remove node4 and node5 from the cluster', servers(5), three],
    ['Move node4 to docker05', withClient, withLast(withClient, { host: 'docker05' })],
    ['Change node4 from client to server', withClient, servers(4)],
    ['Change node4 from server to client', servers(4), withClient],
    ['Reconfigure node3', three, withLast(three, { agentOptions: ['-log-level=debug'] })],
    ['Add node4 · Change the setting “Raft multiplier”', three, { ...withClient, raftMultiplier: 3 }],
    ['Turn on metrics for Prometheus', three, { ...three, prometheus: true }],
  ])('is “%s”, and counts the pending changes', (title, before, after) => {
    const request = edit(before, after);
    expect([english(request.title), request.count]).toEqual([title, pendingChanges(before, after).length]);
  });

  it('counts the agents of a new cluster by role', () => {
    expect(lines(planned(withClient, bareFacts(withClient)))).toEqual([
      `Deploy ${three.name}: 3 servers and 1 client`,
      'Changes 4 hosts',
    ]);
  });

  it('says that a cluster is up to date only if every host was checked', () => {
    expect(lines(edit(three, three))).toEqual([`${three.name} is up to date`, '0 changes']);
    const { docker04: _unreachable, ...facts } = deployed(withClient);
    expect(lines(planned(withClient, facts))).toEqual([`Plan for ${three.name}`, '0 changes']);
  });

  it('comes from the steps if the revision is unknown or already has the edit', () => {
    for (const revision of [undefined, serving(web)])
      expect(lines(planned(serving(web), deployed(three), revision))).toEqual([
        'Add service web on node3',
        '1 change · restarts nothing',
      ]);
  });

  it('names an upgrade and new security, and counts their restarts', () => {
    const before = threeServers({ image: 'hashicorp/consul:1.20.1' });
    expect(lines(planned({ ...before, image: 'hashicorp/consul:1.20.2' }, applied(before), before))).toEqual([
      'Upgrade Consul to 1.20.2',
      '1 change · restarts 3 agents',
    ]);
    expect(lines(planned(secured, at([0, 0, 0], applied(threeServers()))))).toEqual([
      'Enable gossip encryption',
      '1 change · restarts 3 agents',
    ]);
  });

  it('names a destroy', () => {
    const facts = deployed(three);
    const request = requestOf({ topology: three, facts, plan: planDestroy(three, facts, {}) }, 'destroy');
    expect(lines(request)).toEqual([`Destroy ${three.name}`, 'Changes 3 hosts']);
  });

  it('has the nodes before and after only if they change', () => {
    const fourth = (nodes: readonly PlannedNode[] = []) =>
      nodes.slice(3).map(({ role, change }) => `${role} ${change}`);
    const picture = ({ nodes }: PlanRequest) => [fourth(nodes?.before), fourth(nodes?.after)];
    expect(picture(edit(three, withClient))).toEqual([[], ['client added']]);
    expect(picture(edit(withClient, three))).toEqual([['client removed'], []]);
    const promotion = edit(withClient, servers(4));
    expect(picture(promotion)).toEqual([['client undefined'], ['server changed']]);
    expect(english(promotion.nodes?.after[3]?.note ?? '')).toBe('Now a server');
    expect(edit(three, serving(web)).nodes).toBeUndefined();
  });

  it('has the note on the version only when that is chosen', () => {
    const old = { ...three, image: 'hashicorp/consul:1.20.1' };
    const notes = (request: ReturnType<typeof planned>): boolean[] =>
      [request.plan.issues, issuesToShow(request.plan, request)].map((issues) =>
        issues.some(({ code }) => code === 'version-support'),
      );
    expect(notes(planned(old, bareFacts(old)))).toEqual([true, true]);
    expect(notes(edit(old, { ...old, raftMultiplier: 3 }))).toEqual([true, false]);
  });
});
