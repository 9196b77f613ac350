#!/usr/bin/env node
/**
 * npm run test:times: prints the estimated minutes of each turn of CI.
 * npm run test:times -- FILE: first updates tests/times.json from the runs that RAFTYARD_TEST_TIMES=FILE has recorded.
 *
 *   --scale N  multiplies the runs' times by N, instead of comparing them with the recorded ones; use 1 on two 2 GHz cores
 *
 * Without it, the factor is the median of recorded time ÷ measured time, over the run's files of at least five seconds. To renew all times,
 * record the whole `test:all`.
 */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { main, Stop } from './lib/run.mjs';
import { BUDGET_MINUTES, filesOfCi, minutesOfTurns } from './lib/test-budget.mjs';
import { measuredIn, readTimes, scaleOf, TIMES_FILE, withMeasured } from './lib/test-times.mjs';
import { readSchedule } from './lib/test-turns.mjs';

function givenScale(options) {
  if (options.length === 0) return undefined;
  const scale = Number(options[1]);
  const isValid = options.length === 2 && options[0] === '--scale' && Number.isFinite(scale) && scale > 0;
  if (!isValid) throw new Stop('The only option is --scale N, with a number above zero.');
  return scale;
}

function record(file, options) {
  if (!existsSync(file))
    throw new Stop('Name the file that a run with RAFTYARD_TEST_TIMES wrote: npm run test:times -- FILE');
  const times = readTimes();
  const measured = measuredIn(readFileSync(file, 'utf8'));
  const scale = givenScale(options) ?? scaleOf(measured, times);
  writeFileSync(TIMES_FILE, `${JSON.stringify(withMeasured(times, measured, scale), null, 2)}\n`);
  console.log(`Recorded the times of ${Object.keys(measured).length} files, scaled by ${scale.toFixed(2)}.`);
}

await main(async () => {
  const [file, ...options] = process.argv.slice(2);
  if (file !== undefined) record(file, options);
  for (const { turn, minutes } of minutesOfTurns(filesOfCi(), readTimes(), readSchedule()))
    console.log(`Turn ${turn}: ${minutes.toFixed(1)} of ${BUDGET_MINUTES} minutes`);
});
