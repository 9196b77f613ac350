/** The time that CI may take, and the recorded times from which it is estimated. */
import { describe, expect, it } from 'vitest';
import { budgetFaults, filesOfCi, minutesOfTurns } from '../../../scripts/lib/test-budget.mjs';
import { measuredIn, readTimes, scaleOf, withMeasured } from '../../../scripts/lib/test-times.mjs';
import { readSchedule } from '../../../scripts/lib/test-turns.mjs';

const RESOLVER = 'tests/integration/applications/resolver.test.ts';
const CANVAS = 'tests/e2e/window/canvas.test.ts';

it('has a time for every host and app file, and keeps each turn within the budget (docs/development/testing.md#the-time-budget)', () => {
  expect(budgetFaults(filesOfCi(), readTimes(), readSchedule())).toEqual([]);
});

describe('the budget', () => {
  const schedule = { turn: 1, always: {}, placed: { [RESOLVER]: 2 } };

  it.each([{}, { [RESOLVER]: 0 }])('names a file without a time: %j', (times) => {
    expect(budgetFaults([RESOLVER], times, schedule)).toEqual([`${RESOLVER} has no recorded time.`]);
  });

  it('counts a unit file without a time as one second', () => {
    const added = 'tests/unit/added.test.ts';
    expect(budgetFaults([added], {}, schedule)).toEqual([]);
    expect(minutesOfTurns([added], {}, schedule)).toEqual(minutesOfTurns([added], { [added]: 1 }, schedule));
    expect(minutesOfTurns([added], {}, schedule)).not.toEqual(minutesOfTurns([], {}, schedule));
  });

  it('names the turn of a slow file, and all turns if it always runs', () => {
    const times = { [RESOLVER]: 70 * 60 };
    expect(budgetFaults([RESOLVER], times, schedule)).toEqual([expect.stringMatching(/^Turn 2 needs /)]);
    expect(budgetFaults([RESOLVER], times, { ...schedule, always: { secrets: [RESOLVER] } })).toHaveLength(3);
  });

  it('shares the files of a part among its lanes', () => {
    const files = [...'abcdefgh'].map((name) => `tests/integration/${name}.test.ts`);
    const times = Object.fromEntries(files.map((file) => [file, 60]));
    const minutesOf = (running: string[]): number =>
      minutesOfTurns(running, times, { ...schedule, always: { secrets: files } })[0]?.minutes ?? 0;
    expect(minutesOf(files) - minutesOf([])).toBeCloseTo(2);
  });
});

describe('measured times', () => {
  it('come from the latest run in which a file passed, except runs with the further tests', () => {
    const runs = [
      { name: 'npm run test:all', files: { [RESOLVER]: 2, [CANVAS]: 2 }, failures: [] },
      { name: 'npm run test:ci', files: { [RESOLVER]: 3, [CANVAS]: 1 }, failures: [`${CANVAS}: drops`] },
      { name: 'npm run test:more', files: { [RESOLVER]: 4 }, failures: [] },
    ].map((run) => `${JSON.stringify(run)}\n`);
    expect(measuredIn(runs.join(''))).toEqual({ [RESOLVER]: 3, [CANVAS]: 2 });
  });

  it('are scaled by the files that have not changed', () => {
    const times = { a: 20, b: 40, grown: 60, short: 1 };
    expect(scaleOf({ a: 10, b: 20, grown: 90, short: 0.1, added: 5 }, times)).toBe(2);
    expect(() => scaleOf({ a: 10, short: 0.1, added: 5 }, times)).toThrow('pass --scale');
  });

  it('replace the recorded ones, are never rounded to zero, and drop the files that are gone', () => {
    const times = { [RESOLVER]: 1, [CANVAS]: 1, 'tests/gone.test.ts': 2 };
    expect(Object.entries(withMeasured(times, { [RESOLVER]: 0.01 }, 1.5))).toEqual([
      [CANVAS, 1],
      [RESOLVER, 0.1],
    ]);
  });
});
