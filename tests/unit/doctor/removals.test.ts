/** A repair checks all its targets first, and says what it has removed. */

import { expect, it, vi } from 'vitest';
import { declined } from '../../../src/main/cli/exit.js';
import type { ManagementAccess } from '../../../src/main/engine/access/management.js';
import { afterRepairs } from '../../../src/main/operations/doctor-fix/index.js';
import {
  checkTargets,
  type Removal,
  removeTargets,
} from '../../../src/main/operations/doctor-fix/removals.js';
import { evaluate } from '../../../src/shared/doctor/index.js';
import { parseReport } from '../../../src/shared/doctor/report.js';
import { RaftyardError } from '../../../src/shared/errors.js';
import { complete } from '../../../src/shared/reading.js';
import { msg } from '../../../src/shared/text/index.js';
import { recordings } from '../../incidents/recordings.js';

/** The node `back` works again, and the second write fails. */
function repair(removal: Removal) {
  const write = vi
    .fn()
    .mockResolvedValueOnce(undefined)
    .mockRejectedValue(new RaftyardError('consul-api', 'no leader'));
  const api = {
    members: async () => [
      { name: 'back', address: '192.0.2.9', status: 'alive', server: true, id: 'new', tags: { id: 'new' } },
    ],
    health: async (node: string) => [{ serviceId: 'web', status: node === 'back' ? 'passing' : 'critical' }],
    catalogNodes: async () => [{ name: 'back', id: 'new' }],
    peers: async () => ['a', 'b'],
    deregisterInCatalog: write,
    deregisterNode: write,
    destroySession: write,
    forceLeave: write,
    removePeer: write,
  };
  const query = (_where: object, work: (agent: object) => unknown) =>
    work({ api, login: null, datacenter: 'dc1' });
  const access = { query, manage: query, routes: [] } as unknown as ManagementAccess;
  return { write, done: checkTargets(access, 'dc1', removal).then(removeTargets) };
}

const webOn = (...nodes: string[]): Removal => ({
  kind: 'deregister',
  instances: nodes.map((node) => ({ node, id: 'web' })),
});

it.each<Removal>([
  webOn('a', 'back'),
  { kind: 'deregister-node', node: 'back' },
  { kind: 'force-leave', members: ['a', 'back'] },
  { kind: 'remove-peer', addresses: ['a', '192.0.2.9:8300'] },
])('$kind removes nothing if its last target works again', async (removal) => {
  const { write, done } = repair(removal);
  await expect(done).rejects.toThrow('back works again, so this repair removed nothing');
  expect(write).not.toHaveBeenCalled();
});

it.each<Removal>([
  webOn('a', 'b'),
  { kind: 'destroy-session', sessions: ['a', 'b'] },
  { kind: 'force-leave', members: ['a', 'b'] },
  { kind: 'remove-peer', addresses: ['a', 'b'] },
])('$kind names what it removed before it failed', async (removal) => {
  await expect(repair(removal).done).rejects.toThrow(
    /removed (web on )?a, and then stopped at (web on )?b: no leader/,
  );
});

it('does not say that nothing was changed when a later repair is declined', () => {
  expect(afterRepairs([msg`Apply the document`], declined())).toMatchObject({
    code: 'cancelled',
    message: 'canceled after these repairs had run: Apply the document',
  });
});

it('spares an instance that a current file of its agent defines', () => {
  const [recorded] =
    recordings()
      .find(({ name }) => name === 'f20-zombie-instances')
      ?.read() ?? [];
  const { evidence } = parseReport(JSON.stringify(recorded?.report), 'zombies');
  const agent = {
    node: 'node1',
    services: complete([]),
    unsynced: complete({ onlyAtAgent: [], onlyInCatalog: [] }),
    definitions: complete({ defined: [{ id: 'web-3f9a', file: 'web.json' }], skipped: [] }),
  };
  const catalog = { datacenters: [], agents: [agent], hosts: [], resolved: complete([]) };
  const { findings } = evaluate({ ...evidence, catalog });
  expect(findings.flatMap(({ instances = [] }) => instances)).toEqual([{ node: 'node1', id: 'web-b214' }]);
});
