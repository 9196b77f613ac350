import { expect, it } from 'vitest';
import { readServices } from '../../../src/main/engine/agents/answers.js';
import {
  type InstanceAction,
  type InstanceFacts,
  type Via,
  verdictOn,
} from '../../../src/shared/live/instance-changes.js';
import { english } from '../../../src/shared/text/index.js';

const WEB = { datacenter: 'dc1', service: 'web', node: 'node1', id: 'web' };
const gossip = (status: string) => ({ check: 'serfHealth', serviceId: '', status });
const ALIVE = gossip('passing');
const PAUSED = { check: '_service_maintenance:web', serviceId: 'web', status: 'critical' };
const NODE_PAUSED = { check: '_node_maintenance', serviceId: '', status: 'critical' };
const withChecks = (...checks: (typeof ALIVE)[]) => ({ entry: { port: 80, checks } });
const USUAL: InstanceFacts = { ...withChecks(ALIVE), hasRoute: true, inDocument: false };

it.each<[InstanceAction, string, Via | null, Partial<InstanceFacts>]>([
  ['deregister', 'at the next reload or restart', 'agent', {}],
  ['deregister', 'The document defines it', null, { inDocument: true }],
  ['deregister', 'The registrar would register it again', null, { container: 'running' }],
  ['deregister', 'if its container is running', 'agent', { container: 'unknown' }],
  ['deregister', 'Its agent would register it again', null, { hasRoute: false }],
  ['deregister', 'if it comes back', 'catalog', withChecks(gossip('critical'))],
  ['deregister', 'has no agent', 'catalog', { ...withChecks(), hasRoute: false }],
  ['deregister', 'no longer registered', null, { entry: undefined }],
  ['start-maintenance', 'without maintenance mode', 'agent', { container: 'running' }],
  ['start-maintenance', 'already in maintenance', null, withChecks(ALIVE, PAUSED)],
  ['start-maintenance', 'needs a running agent', null, withChecks(gossip('critical'))],
  ['start-maintenance', 'cannot reach its agent', null, { hasRoute: false }],
  ['end-maintenance', 'not in maintenance', null, {}],
  ['end-maintenance', 'ended separately', null, withChecks(ALIVE, NODE_PAUSED)],
  ['end-maintenance', 'ended separately', 'agent', withChecks(ALIVE, NODE_PAUSED, PAUSED)],
])('%s says "%s" and goes to %s', (action, words, via, facts) => {
  const verdict = verdictOn(action, WEB, { ...USUAL, ...facts });
  expect([verdict.via, english(verdict.note ?? '')]).toEqual([via, expect.stringContaining(words)]);
});

it('leaves the entry of a server alone, but not a user’s service with its name', () => {
  const own = { ...WEB, service: 'consul', id: 'consul' };
  const viaAt = (port: number) =>
    verdictOn('deregister', own, { ...USUAL, entry: { port, checks: [ALIVE] } }).via;
  expect([viaAt(8300), viaAt(8500)]).toEqual([null, 'agent']);
});

it('reads every service of a large catalog', async () => {
  const names = Array.from({ length: 5001 }, (_, index) => `web-${index}`);
  const found = await readServices(names, async (service) => [
    { ...WEB, service, address: '', port: 80, tags: [] },
  ]);
  expect(found).toHaveLength(5001);
});
