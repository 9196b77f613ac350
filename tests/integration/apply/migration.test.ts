/** A sole server moves to another host and is renamed, while an application writes. lifecycle.test.ts migrates to new names. */

import { beforeEach, describe, expect, it } from 'vitest';
import { planFor, rootScript } from '../support/range.js';
import { afterEarlierSteps } from '../support/steps.js';
import { applyWithoutLoss, base, cluster, node, startWith } from './changing-nodes.js';

describe('a cluster without security', () => {
  beforeEach(afterEarlierSteps);
  startWith(node('new', 2), node('client', 3, 'client'));

  it('moves its only server and keeps its name', async () => {
    await applyWithoutLoss(cluster(node('new', 1), node('client', 3, 'client')), 3);
    expect(await rootScript(base, 'docker02', 'docker ps -aq; docker volume ls -q')).toBe('');
    const outdated = { ...cluster(node('new', 2)), hosts: base.hosts.slice(1, 2) };
    expect((await planFor(outdated)).issues.map(({ code }) => code)).toContain('old-servers-unavailable');
  });

  it('renames its only server on its host', async () => {
    await applyWithoutLoss(cluster(node('other', 1), node('client', 3, 'client')), 3);
    expect(await rootScript(base, 'docker01', 'docker volume ls -q')).toMatch(/^raftyard-\w+-other$/);
  });
});
