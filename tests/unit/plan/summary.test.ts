import { describe, expect, it } from 'vitest';
import type { Facts } from '../../../src/shared/plan/facts.js';
import { planApply, planDestroy } from '../../../src/shared/plan/index.js';
import { summaryOf } from '../../../src/shared/plan/summary.js';
import type { Plan } from '../../../src/shared/plan/types.js';
import { english } from '../../../src/shared/text/index.js';
import type { Service, Topology } from '../../../src/shared/topology/types.js';
import { bareFacts, threeServers } from './fixture.js';
import { applied, at, KNOWN, secured } from './secured.js';
import { deployed, servers, withAgents, withNodes } from './six-hosts.js';

const headline = (plan: Plan, isNew = false): string | null => {
  const found = summaryOf(plan, plan.kind, isNew).headline;
  return found && english(found);
};

const three = servers(3);
const running = deployed(three);

describe('the headline of a plan', () => {
  it('counts the agents of a new cluster by role', () => {
    const topology = withNodes(servers(4), (nodes) =>
      nodes.map((node, index) => (index === 3 ? { ...node, role: 'client' } : node)),
    );
    expect(headline(planApply(topology, bareFacts(topology)), true)).toBe(
      `Deploy ${topology.name} with 3 servers and 1 client`,
    );
  });

  it('is absent without changes', () => {
    expect(headline(planApply(three, running))).toBeNull();
  });

  it('names the services that are added, changed or removed', () => {
    const web: Service = { name: 'web', id: 'web', port: 80, tags: [], meta: {}, checks: [] };
    const serving = (...services: Service[]): Topology =>
      withNodes(three, (nodes) => nodes.map((node, index) => (index === 0 ? { ...node, services } : node)));
    const registered = { id: 'web', name: 'web', port: 80, address: '', tags: [], meta: {}, checks: [] };
    const withWeb: Facts = withAgents(deployed(serving(web)), (agent) =>
      agent.nodeName === 'node1' ? { ...agent, services: [registered] } : agent,
    );
    expect(headline(planApply(serving(web), running))).toBe('Add service web on node1; restarts nothing');
    expect(headline(planApply(serving({ ...web, port: 81 }), withWeb))).toBe(
      'Update service web on node1; restarts nothing',
    );
    expect(headline(planApply(three, withWeb))).toBe('Remove service web from node1; restarts nothing');
  });

  it('names the nodes that are added or removed', () => {
    expect(headline(planApply(servers(5), running))).toBe('Add node4 and node5; restarts nothing');
    expect(headline(planApply(three, deployed(servers(5))))).toBe(
      'Remove node4 and node5 from the cluster; restarts nothing',
    );
  });

  it('names an upgrade and counts its restarts', () => {
    const before = threeServers({ image: 'hashicorp/consul:1.20.1' });
    const plan = planApply({ ...before, image: 'hashicorp/consul:1.20.2' }, applied(before));
    expect(headline(plan)).toBe('Upgrade Consul to 1.20.2; restarts 3 agents');
  });

  it('names the security that is enabled', () => {
    const plan = planApply(secured, at([0, 0, 0], applied(threeServers())), { secrets: KNOWN });
    expect(headline(plan)).toBe('Enable gossip encryption; restarts 3 agents');
  });

  it('names a destroy', () => {
    expect(headline(planDestroy(three, running, {}))).toBe(`Destroy ${three.name}`);
  });
});
