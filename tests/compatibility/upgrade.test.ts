import { it } from 'vitest';
import { expectUpgrade } from '../story/upgrade.js';
import { cluster, STOPS } from './support.js';

const on = cluster();

it('upgrades through every intermediate version with one command and loses no concurrent write', async () => {
  await expectUpgrade(on.life, STOPS);
}, 600_000);
