#!/usr/bin/env node
/** npm run test:times -- FILE: updates tests/times.json from the runs that RAFTYARD_TEST_TIMES=FILE has recorded. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { main, Stop } from './lib/run.mjs';
import { readTimes, TIMES_FILE, withRuns } from './lib/test-times.mjs';

await main(async () => {
  const [file, ...rest] = process.argv.slice(2);
  if (file === undefined || rest.length > 0 || !existsSync(file))
    throw new Stop('Name the file that a run with RAFTYARD_TEST_TIMES wrote: npm run test:times -- FILE');
  const times = withRuns(readTimes(), readFileSync(file, 'utf8'));
  writeFileSync(TIMES_FILE, `${JSON.stringify(times, null, 2)}\n`);
  console.log(`${TIMES_FILE} has the times of ${Object.keys(times).length} files.`);
});
