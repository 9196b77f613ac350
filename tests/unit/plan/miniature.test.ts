import { expect, it } from 'vitest';
import { miniatureOf, planApply, stepsBeyond } from '../../../src/shared/plan/index.js';
import type { Topology } from '../../../src/shared/topology/types.js';
import { appliedFacts, bareFacts, threeServers } from './fixture.js';

const factsOf = (topology: Topology) =>
  appliedFacts(topology, bareFacts(topology), planApply(topology, bareFacts(topology)));
const wanted = threeServers({ label: 'production' });
const hosts = wanted.hosts.map(({ name }) => name);

it.each<Partial<Topology>>([
  { raftMultiplier: 4 },
  { agentOptions: ['-log-level=debug'] },
  { api: 'exposed' },
  { prometheus: true },
  { prometheus: true, bootstrap: 'classic' },
  { image: 'hashicorp/consul:1.19.2' },
  { bootstrap: 'classic' },
])('finds on the hosts what the document no longer says: %j', (was) => {
  const facts = factsOf(threeServers(was));
  const plan = planApply(wanted, facts);
  const { before, after } = miniatureOf(wanted, facts, plan);
  const none = planApply(wanted, factsOf(wanted));
  expect(stepsBeyond(plan, none, hosts)).not.toEqual([]);
  expect(stepsBeyond(planApply(before ?? after, facts), none, hosts)).toEqual([]);
  expect(after).not.toHaveProperty('label');
});

it('begins with nothing where nothing runs, and refuses to guess at a host that does not answer', () => {
  const facts = bareFacts(wanted);
  const plan = planApply(wanted, facts);
  expect(miniatureOf(wanted, facts, plan).before).toBeNull();
  const { docker02: _, ...others } = factsOf(wanted);
  expect(() => miniatureOf(wanted, others, plan)).toThrow('docker02');
});

it('is of the datacenter that changes, without options for real addresses', () => {
  const nodes = wanted.datacenters[0]?.nodes ?? [];
  const two = (agentOptions: string[]) => ({
    ...wanted,
    datacenters: [
      { name: 'dc1', nodes: nodes.slice(0, 2) },
      { name: 'south', nodes: nodes.slice(2).map((node) => ({ ...node, agentOptions })) },
    ],
  });
  const [facts, next] = [factsOf(two([])), two(['-bind=192.0.2.13', '-log-level=debug'])];
  expect(miniatureOf(next, facts, planApply(next, facts)).after.datacenters).toMatchObject([
    { name: 'south', nodes: [{ agentOptions: ['-log-level=debug'] }] },
  ]);
});
