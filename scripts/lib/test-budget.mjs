/** Estimates how long `.ci/run` takes on two 2 GHz cores, from the recorded times of its files. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { root } from './run.mjs';
import { selectRun } from './test-parts.mjs';
import { filesLeftOut, TURNS } from './test-turns.mjs';

/** Never raise this. A new test that does not fit must shorten or displace another. */
export const BUDGET_MINUTES = 68;

/** What no file's time includes: the set-up, the first hosts, the rest of lint, the builds of packages, and idle lanes at the end of a part. */
const OVERHEAD_MINUTES = 4;

/** vitest.config.ts runs one more than there are cores. */
const UNIT_LANES = 3;

/** Most unit files take less than half of this, so a new one needs no measurement. */
const NEW_UNIT_FILE_SECONDS = 1;

/** Returns 0 for any other file without a recorded time. */
const secondsOf = (file, times) =>
  times[file] ?? (file.startsWith('tests/unit/') ? NEW_UNIT_FILE_SECONDS : 0);

const partsOfCi = () => selectRun(['--ci'], {}).parts.filter(({ project }) => project !== undefined);

/** Returns the test files of all turns, relative to the repository. */
export function filesOfCi() {
  return partsOfCi().flatMap(({ project }) =>
    readdirSync(join(root, `tests/${project}`), { recursive: true, encoding: 'utf8' })
      .filter((name) => name.endsWith('.test.ts'))
      .map((name) => `tests/${project}/${name.replaceAll('\\', '/')}`)
      .sort(),
  );
}

/** Returns the minutes of a run of these files. Parts run in sequence, and each runs one file per lane. */
function minutesOfRun(files, times) {
  let seconds = 0;
  for (const { project, lanes = project === 'unit' ? UNIT_LANES : 1 } of partsOfCi()) {
    const ownFiles = files.filter((file) => file.startsWith(`tests/${project}/`));
    const fileSeconds = ownFiles.map((file) => secondsOf(file, times));
    const total = fileSeconds.reduce((sum, each) => sum + each, 0);
    // No lane can help with the longest file.
    seconds += Math.max(total / lanes, ...fileSeconds);
  }
  return OVERHEAD_MINUTES + seconds / 60;
}

/** Returns the estimated minutes of each turn. */
export function minutesOfTurns(files, times, schedule) {
  return TURNS.map((turn) => {
    const leftOut = filesLeftOut(files, { ...schedule, turn });
    const running = files.filter((file) => !leftOut.includes(file));
    return { turn, minutes: minutesOfRun(running, times) };
  });
}

/** Returns a sentence for each file that lacks a time, and for each turn that exceeds the budget. */
export function budgetFaults(files, times, schedule) {
  const hasTime = (file) => secondsOf(file, times) > 0;
  const untimed = files.filter((file) => !hasTime(file));
  const tooLong = minutesOfTurns(files, times, schedule).filter(({ minutes }) => minutes > BUDGET_MINUTES);
  return [
    ...untimed.map((file) => `${file} has no recorded time.`),
    ...tooLong.map(
      ({ turn, minutes }) =>
        `Turn ${turn} needs ${minutes.toFixed(1)} minutes, but the budget is ${BUDGET_MINUTES}.`,
    ),
  ];
}
