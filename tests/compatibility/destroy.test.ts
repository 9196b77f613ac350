import { expect, it } from 'vitest';
import { FULLY_SECURED } from '../../src/shared/topology/index.js';
import { run } from '../story/cluster-life.js';
import { cluster } from './support.js';

const on = cluster({ deploy: false, secure: FULLY_SECURED });

it('destroys the cluster and restores the hosts to their original state', async () => {
  const before = await on.life.traced();
  on.life.write({ secure: FULLY_SECURED });
  await on.life.apply();
  await run(0, 'destroy', on.life.file, '--yes', '--no-snapshot');
  expect(await on.life.traced()).toEqual(before);
});
