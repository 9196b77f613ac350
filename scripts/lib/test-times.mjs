/** tests/times.json: the seconds that each test file took when it was last measured. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from './run.mjs';

export const TIMES_FILE = join(root, 'tests', 'times.json');

/** Returns no times if the file is missing. */
export const readTimes = (file = TIMES_FILE) =>
  existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : {};

/**
 * Returns the times with those of later runs, sorted by path, and without the files that no longer exist.
 * @param runs the content of the file that RAFTYARD_TEST_TIMES names
 */
export function withRuns(times, runs) {
  const measured = runs
    .split('\n')
    .filter(Boolean)
    .map((line) => JSON.parse(line))
    // Those runs include the tests that CI leaves out.
    .filter(({ name }) => !name.startsWith('npm run test:more'));
  const all = Object.assign({}, times, ...measured.map(({ files }) => files));
  const paths = Object.keys(all).filter((path) => existsSync(join(root, path)));
  return Object.fromEntries(paths.sort().map((path) => [path, all[path]]));
}
