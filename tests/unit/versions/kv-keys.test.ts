import { expect, it } from 'vitest';
import { english } from '../../../src/shared/text/index.js';
import { faultsOf } from '../../../src/shared/versions/releases.js';

it('attributes the rejection of ordinary KV keys to 1.21.5 alone', () => {
  const affected = ['1.21.4', '1.21.5', '1.22.0', '2.0.3'].filter((version) =>
    faultsOf(version).some(({ reason }) => english(reason).includes('KV store')),
  );
  expect(affected).toEqual(['1.21.5']);
});
