import { expect, it } from 'vitest';
import { findAgentContainer } from '../../../src/shared/plan/host/containers.js';
import { planApply } from '../../../src/shared/plan/index.js';
import { after, named, seen } from './dns-fixture.js';

it('does not take another container of Consul’s image for a stopped agent', () => {
  const topology = named();
  const facts = seen(topology);
  const agents = after(topology, facts, planApply(topology, facts))['docker01']?.containers ?? [];
  const watchers = agents.map((one) => ({ ...one, name: 'watcher', labels: {}, command: ['watch'] }));
  expect(findAgentContainer([...watchers, ...agents])?.command).toContain('agent');
  expect(
    findAgentContainer([...watchers, ...agents.map((one) => ({ ...one, running: false }))]),
  ).toBeUndefined();
});
