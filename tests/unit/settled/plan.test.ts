/** Which plans are followed by a wait, and for which nodes. */
import { expect, it } from 'vitest';
import { planDestroy } from '../../../src/shared/operations/destroy/plan.js';
import type { Facts } from '../../../src/shared/plan/facts.js';
import { changeCount, planApply } from '../../../src/shared/plan/index.js';
import { expectationAfter } from '../../../src/shared/settled/plan.js';
import type { Topology } from '../../../src/shared/topology/types.js';
import { appliedFacts, bareFacts, threeServers } from '../plan/fixture.js';

const topology = threeServers();
const bare = bareFacts(topology);
const running = appliedFacts(topology, bare, planApply(topology, bare));

function afterApply(document: Topology, facts: Facts) {
  const plan = planApply(document, facts);
  expect(changeCount(plan)).toBeGreaterThan(0);
  return expectationAfter(document, plan, facts);
}

/** Returns the facts with the agents of some hosts stopped. */
const stopped = (...hosts: string[]): Facts =>
  Object.fromEntries(
    Object.entries(running).map(([host, found]) => {
      if (!found.reachable || !hosts.includes(host)) return [host, found];
      const { agent: _agent, ...rest } = found;
      const containers = found.containers.map((one) => ({ ...one, running: false }));
      return [host, { ...rest, containers, listeners: [] }];
    }),
  );

it('adds no wait to a first apply, a rolling change or a destroy', () => {
  expect(afterApply(topology, bare)).toBeUndefined();
  expect(afterApply({ ...topology, agentOptions: ['-node-meta=a:b'] }, running)).toBeUndefined();
  expect(expectationAfter(topology, planDestroy(topology, running), running)).toBeUndefined();
});

it('waits for an agent that it starts, and for those that worked before', () => {
  expect(afterApply(topology, stopped('docker03'))).toMatchObject({
    datacenters: ['dc1'],
    nodes: { changed: ['node3'], others: ['node1', 'node2'] },
  });
});

it('waits for a node that it registers again, whose liveness only the leader records', () => {
  const [leader, other] = [running['docker01'], running['docker03']];
  if (!leader?.reachable || !leader.agent || !other?.reachable || !other.agent) throw new Error('no agents');
  const facts = {
    ...running,
    docker01: { ...leader, agent: { ...leader.agent, reserved: [{ name: 'node3', id: 'new' }] } },
    docker03: { ...other, agent: { ...other.agent, nodeId: 'new' } },
  };
  expect(afterApply(topology, facts)).toMatchObject({ nodes: { changed: ['node3'] } });
});

it('does not wait for the node of a host that could not be reached', () => {
  const facts = stopped('docker03');
  const plan = planApply(topology, facts);
  const error = { code: 'host-unreachable', message: 'no route', retryable: true } as const;
  expect(
    expectationAfter(topology, plan, { ...facts, docker02: { host: 'docker02', reachable: false, error } }),
  ).toMatchObject({ nodes: { others: ['node1'] }, away: ['docker02'] });
});
