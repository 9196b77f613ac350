/** Overrides for the Consul and the hosts under test: `npm run test:all -- --consul FILE`. */
import { delimiter } from 'node:path';
import type { RangeUpOptions } from '../../src/main/range/index.js';
import { isSuite } from '../../src/main/range/suites.js';

/** Files for `rangeUp`; empty: the range's own. */
export const givenConsul = (): string[] =>
  (process.env['RAFTYARD_TEST_CONSUL'] ?? '').split(delimiter).filter((file) => file !== '');

/** The Debian release of the hosts, from RAFTYARD_TEST_SUITE; empty: that of the range, or the default one. */
export function givenSuite(): Pick<RangeUpOptions, 'suite'> {
  const suite = process.env['RAFTYARD_TEST_SUITE'] ?? '';
  if (suite === '') return {};
  if (!isSuite(suite)) throw new Error(`RAFTYARD_TEST_SUITE names no release of practice hosts: ${suite}`);
  return { suite };
}
