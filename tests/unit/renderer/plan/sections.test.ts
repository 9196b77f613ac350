import { expect, it } from 'vitest';
import { planDestroy } from '../../../../src/shared/operations/destroy/plan.js';
import { groupsOf, planApply } from '../../../../src/shared/plan/index.js';
import { sectionsOf } from '../../../../src/shared/plan/sections.js';
import type { Plan } from '../../../../src/shared/plan/types.js';
import { newTopology } from '../../../../src/shared/topology/index.js';
import { bareFacts, threeServers } from '../../plan/fixture.js';
import { applied } from '../../plan/secured.js';

function phasesOf({ steps, kind }: Plan): string[] {
  const groups = groupsOf(steps);
  const sections = sectionsOf(groups, kind);
  expect(new Set(sections.flatMap((section) => section.groups))).toEqual(new Set(groups));
  return sections.map(({ phase }) => phase);
}

const topology = threeServers({ image: 'hashicorp/consul:1.20.1' });

it('divides a first apply into phases', () => {
  expect(phasesOf(planApply(topology, bareFacts(topology)))).toEqual([
    'prepare',
    'servers',
    'configure',
    'verify',
  ]);
});

it('does not list the wait for quorum under the start of clients', () => {
  const hosts = [1, 2, 3, 4].map((n) => ({ name: `docker0${n}`, address: `10.0.0.${n}` }));
  const withClient = newTopology({ name: 'shop', hosts, servers: 3, image: topology.image });
  const plan = planApply(withClient, bareFacts(withClient));
  expect(phasesOf(plan)).toEqual(['prepare', 'servers', 'clients', 'wait', 'configure', 'verify']);
  const waits = sectionsOf(groupsOf(plan.steps), 'apply').find(({ phase }) => phase === 'wait');
  expect(waits?.groups.map(({ steps }) => steps[0].action.kind)).toEqual(['quorum', 'members']);
});

it('shows the snapshot of an upgrade before the restarts', () => {
  const plan = planApply({ ...topology, image: 'hashicorp/consul:1.20.2' }, applied(topology));
  expect(phasesOf(plan)).toEqual(['snapshot', 'restart', 'verify']);
});

it('shows a destroy as one phase after its snapshot', () => {
  expect(phasesOf(planDestroy(topology, applied(topology), {}))).toEqual(['snapshot', 'remove']);
});
