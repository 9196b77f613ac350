/** The order of test files decides how long a run takes. */
import { basename } from 'node:path';
import { expect, it } from 'vitest';
import { createVitest } from 'vitest/node';

async function orderWith(sequence: { seed?: number }): Promise<string[]> {
  const vitest = await createVitest({ watch: false, project: 'integration', sequence });
  try {
    const sequencer = new vitest.config.sequence.sequencer(vitest);
    const files = await sequencer.sort(await vitest.globTestSpecifications());
    return files.map(({ moduleId }) => basename(moduleId));
  } finally {
    await vitest.close();
  }
}

it('starts with the longest file, and shuffles only for a given seed', async () => {
  expect((await orderWith({}))[0]).toBe('lifecycle.test.ts');
  expect((await orderWith({ seed: 1 }))[0]).not.toBe('lifecycle.test.ts');
});
