/** The one-server form of tests/compatibility/adopt-systemd.test.ts, and the way back. */

import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { machinesOf, removeAgents } from '../../foreign/hosts.js';
import { AdoptionStory } from '../../foreign/story.js';
import { startUnderSystemd, unitStates } from '../../foreign/systemd.js';
import { CONSUL, range } from '../support/range.js';
import { afterEarlierSteps } from '../support/steps.js';

describe('a secured systemd server', { timeout: 600_000 }, () => {
  const servers = machinesOf(range).slice(0, 1);
  const ended = new AbortController();
  let story: AdoptionStory;
  beforeAll(() => removeAgents(servers));
  beforeEach(afterEarlierSteps);
  afterAll(async () => {
    ended.abort();
    await removeAgents(servers);
  });

  it('is adopted, rotates its key, and goes back with every write', async () => {
    const cluster = await startUnderSystemd({ image: CONSUL, servers, gossip: true, tls: true, acl: true });
    story = new AdoptionStory(ended.signal, servers, [], cluster);
    await story.begin();

    await story.change('adopt', '--ca-key', story.save('ca-key.pem', cluster.caKey));
    expect(await unitStates(servers)).toEqual(['exited enabled']);
    await story.judgeManaged();
    await story.change('rotate');

    expect(await story.run(0, 'adopt', '--undo', '--dry-run')).toContain('Revoke the tokens');
    await story.change('adopt', '--undo');
    expect(await unitStates(servers)).toEqual(['running enabled']);
    await story.judge();
    expect(await story.raftyardsTokens()).toEqual([]);
    expect(await story.gossipKeys()).not.toContain(cluster.gossipKey);
  });

  it('is adopted again', { tags: ['further'] }, async () => {
    await story.run(0, 'status');
    await story.change('adopt');
    await story.judgeManaged();
  });
});
