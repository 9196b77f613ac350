/** Removes the practice ranges of a test run. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { root } from './run.mjs';

/** Removes the range `name` and those that its lanes and tests have added as `name-…`, unless asked to keep them. */
export async function removeRanges(name) {
  if (process.env.RAFTYARD_KEEP_RANGE === '1' || !existsSync(join(root, 'dist'))) return;
  const { rangeDown, rangeNames } = await import('../../dist/main/range/index.js');
  for (const each of await rangeNames())
    if (each === name || each.startsWith(`${name}-`)) await rangeDown(each);
}
