import { expect, it } from 'vitest';
import { makeCa } from '../../../../src/main/engine/secrets/ca.js';
import { withChanges } from '../../../../src/main/engine/secrets/history.js';
import { keyStates } from '../../../../src/main/engine/secrets/key-states.js';
import {
  CA_CERTIFICATE,
  GOSSIP_KEY,
  GOSSIP_KEY_NEXT,
  MANAGEMENT_TOKEN,
} from '../../../../src/shared/desired/index.js';

const AT = '2026-03-04T17:05:00.000Z';
const OLD = { values: { [MANAGEMENT_TOKEN]: 'token' }, history: {}, lineage: undefined };

it('gives dates and unfinished rotations without values, and no date where none was recorded', () => {
  expect(keyStates(withChanges(OLD, { [GOSSIP_KEY]: 'a', [GOSSIP_KEY_NEXT]: 'b' }, Date.parse(AT)))).toEqual({
    gossip: { storedAt: AT, changing: true },
    management: { changing: false },
    ca: null,
  });
});

it('reads the expiry of the CA', async () => {
  const { certificate } = await makeCa('shop');
  const { ca } = keyStates({ ...OLD, values: { [CA_CERTIFICATE]: certificate } });
  expect(Math.round((Date.parse(ca?.ends ?? '') - Date.now()) / 86_400_000 / 365)).toBe(10);
});
