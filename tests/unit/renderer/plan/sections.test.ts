import { expect, it } from 'vitest';
import { planDestroy } from '../../../../src/shared/operations/destroy/plan.js';
import { groupsOf, planApply } from '../../../../src/shared/plan/index.js';
import { sectionsOf } from '../../../../src/shared/plan/sections.js';
import type { Plan, StepKind } from '../../../../src/shared/plan/types.js';
import { english } from '../../../../src/shared/text/index.js';
import { newTopology } from '../../../support/plain-topology.js';
import { bareFacts, threeServers } from '../../plan/fixture.js';
import { applied, stepsOfKind } from '../../plan/secured.js';

function phasesOf(plan: Plan): string[] {
  const groups = groupsOf(plan.steps);
  const sections = sectionsOf(plan);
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
  const waits = sectionsOf(plan).find(({ phase }) => phase === 'wait');
  expect(waits?.groups.map(({ steps }) => steps[0].action.kind)).toEqual(['quorum', 'members']);
});

it('shows the snapshot of an upgrade before the restarts', () => {
  const plan = planApply({ ...topology, image: 'hashicorp/consul:1.20.2' }, applied(topology));
  expect(phasesOf(plan)).toEqual(['snapshot', 'restart', 'verify']);
});

it('shows a destroy as one phase after its snapshot', () => {
  expect(phasesOf(planDestroy(topology, applied(topology), {}))).toEqual(['snapshot', 'remove']);
});

it('numbers the parts of a phase that comes up more than once', () => {
  const first = planApply(topology, bareFacts(topology));
  const steps = ['directory', 'container-run', 'image-pull'].flatMap((kind) =>
    stepsOfKind(first, kind as StepKind),
  );
  expect(sectionsOf({ ...first, steps }).map(({ title }) => english(title))).toEqual([
    'Prepare hosts (part 1)',
    'Start servers',
    'Prepare hosts (part 2)',
  ]);
});
