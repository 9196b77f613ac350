/** One injection of each fault that no other test covers: a host failing during an apply, and concurrent applies. */
import { beforeAll, beforeEach, describe, it } from 'vitest';
import type { Topology } from '../../../src/shared/topology/types.js';
import { interruptedApply } from '../../soak/moments.js';
import { expectSurvived } from '../../soak/survived.js';
import { more } from '../steps.js';
import { bareHosts, ensureHealthyCluster, rangeDocument, statusOf } from '../support.js';

let topology: Topology;
beforeAll(async () => {
  topology = await rangeDocument({ raftMultiplier: 1 });
  await bareHosts(topology);
});
beforeEach(async () => {
  // Another document's cluster may be left.
  if (!(await statusOf(topology)).healthy) await bareHosts(topology);
  await ensureHealthyCluster(topology);
});

describe('an interrupted apply', () => {
  // With these seeds the fault comes in the middle of the run.
  it.each([
    ['connection-cut', 13],
    ...(more.MORE
      ? ([
          ['engine-killed', 11],
          ['second-computer', 15],
          ['other-document', 20],
        ] as const)
      : []),
  ] as const)('resumes without losing written data: %s', async (kind, seed) => {
    await expectSurvived(topology, seed, (nth, scene) => interruptedApply(kind, nth, scene));
  });
});
