import { it } from 'vitest';
import { cluster } from './support.js';

const on = cluster({ deploy: false, firewall: 'leave' });

it('deploys from the exported start scripts and adopts the cluster unchanged', async () => {
  await on.life.runScripts();
  await on.life.adopted(await on.life.imported());
});
