/** A client is renamed and changes its role, and two servers are renamed at once, while an application writes. */

import { beforeEach, describe, expect, it } from 'vitest';
import { rootScript } from '../support/range.js';
import { afterEarlierSteps } from '../support/steps.js';
import { applyWithoutLoss, base, cluster, node, startWith } from './changing-nodes.js';

describe('a cluster without security', () => {
  beforeEach(afterEarlierSteps);
  startWith(node('other', 1), node('client', 3, 'client'));

  it('renames a client', async () => {
    await applyWithoutLoss(cluster(node('other', 1), node('web', 3, 'client')), 1);
    expect(await rootScript(base, 'docker03', 'docker volume ls -q')).toMatch(/^raftyard-\w+-web$/);
  });

  it('converts a client to a server and back', async () => {
    const peers = 'docker exec consul consul operator raft list-peers';
    await applyWithoutLoss(cluster(node('other', 1), node('web', 3)), 1);
    expect(await rootScript(base, 'docker01', peers)).toMatch(/^web .* true /m);
    await applyWithoutLoss(cluster(node('other', 1), node('web', 3, 'client')), 1);
    expect(await rootScript(base, 'docker01', peers)).not.toContain('web');
  });

  it('renames both of two servers', async () => {
    await applyWithoutLoss(cluster(node('other', 1), node('new', 2), node('web', 3, 'client')), 3);
    await applyWithoutLoss(cluster(node('left', 1), node('right', 2), node('web', 3, 'client')), 3);
  });
});
