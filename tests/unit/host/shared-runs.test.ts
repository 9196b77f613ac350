import { expect, it } from 'vitest';
import { sharedRuns } from '../../../src/main/host/ssh/shared-runs.js';

it('shares a run only among the calls that came before it began', async () => {
  let runs = 0;
  const check = sharedRuns(async () => {
    runs += 1;
    if (runs === 3) throw new Error('refused');
    return runs;
  });
  const results = await Promise.all(Array.from({ length: 5 }, () => check().catch(() => 'refused')));
  expect(results).toEqual([1, 2, 'refused', 'refused', 'refused']);
  expect(await check()).toBe(4);
});
