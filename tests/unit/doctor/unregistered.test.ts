/** The field `access.unregistered` of a report, on the recording of a healthy cluster. */
import { expect, it } from 'vitest';
import { withUnregistered } from '../../../src/main/features/doctor/catalog/unregistered.js';
import type { CatalogAgent, CatalogEvidence } from '../../../src/shared/doctor/catalog/evidence.js';
import { parseReport } from '../../../src/shared/doctor/report.js';
import { NO_LOGIN } from '../../../src/shared/live/evidence.js';
import { complete, visibleIn } from '../../../src/shared/reading.js';
import { recordings } from '../../incidents/recordings.js';

const recorded = recordings().find(({ name }) => name === 'catalog-healthy-variety');
const { catalog, inspection } = parseReport(
  JSON.stringify(recorded?.read().find(({ access }) => access === 'host')?.report),
  'report',
).evidence;

const [web, db] = [
  { id: 'web1', service: 'web' },
  { id: 'db1', service: 'db' },
];
const lacking = (...onlyAtAgent: (typeof web)[]) => complete({ onlyAtAgent, onlyInCatalog: [] });

it.each<[string, Partial<CatalogAgent>, string[] | undefined]>([
  ['lists the services that the catalog lacks', { unsynced: lacking(db) }, ['db1']],
  ['is empty if the catalog has them all', {}, []],
  [
    'lists all services of a node that the catalog lacks',
    { node: 'new', unsynced: NO_LOGIN },
    ['web1', 'db1'],
  ],
  ['is absent if they could not be compared', { unsynced: NO_LOGIN }, undefined],
  ['is absent if the agent shows no service', { services: complete([]) }, undefined],
])('%s', (_, changes, expected) => {
  const own = { node: 'node2', services: complete([web, db]), unsynced: lacking(), ...changes };
  const [agent] = inspection.agents.map((one) =>
    withUnregistered(
      { ...one, node: own.node, access: complete({ token: 'works' as const }) },
      { ...(catalog as CatalogEvidence), agents: [own] },
    ),
  );
  expect(agent?.access && visibleIn(agent.access)).toEqual({ token: 'works', unregistered: expected });
});
