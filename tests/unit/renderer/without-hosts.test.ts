import { expect, it } from 'vitest';
import { limitWithout } from '../../../src/renderer/features/plan/without-hosts.js';
import { planApply } from '../../../src/shared/plan/index.js';
import { threeServers } from '../plan/fixture.js';
import { applied, at, KNOWN, secured } from '../plan/secured.js';
import { deployed, servers, withNodes } from '../plan/six-hosts.js';

const topology = withNodes(servers(5), (nodes) =>
  nodes.map((node, index) => (index < 3 ? node : { ...node, role: 'client' })),
);
const view = { operation: 'apply', plan: planApply(topology, deployed(topology)) } as const;

it('leaves out a client, and keeps hosts without a node and an earlier limit', () => {
  expect(limitWithout(['docker04'], topology, view, {})).toEqual(['docker05', 'docker06']);
  expect(limitWithout(['docker04'], topology, view, { limit: ['docker04'] })).toEqual([]);
});

it('leaves out no server, and no host from a change that needs every agent', () => {
  const rollOut = planApply(secured, at([0, 0, 0], applied(threeServers())), { secrets: KNOWN });
  expect([
    limitWithout(['docker03', 'docker04'], topology, view, {}),
    limitWithout(['docker04'], topology, { ...view, operation: 'key-rotation' }, {}),
    limitWithout(['docker04'], topology, view, { rotation: { application: 'shop', step: 'begin' } }),
    limitWithout(['docker04'], topology, { ...view, plan: rollOut }, {}),
  ]).toEqual([null, null, null, null]);
});
