import { expect, it } from 'vitest';
import { Exits } from '../../../src/registrar/exits.js';

/** Returns the streak after four runs of this length. */
function streakAfter(seconds: number, exitCode: string): number | undefined {
  const exits = new Exits({});
  const began = Math.floor(Date.now() / 1000) - 3600;
  for (let time = began; time < began + 4 * (seconds + 1); time += seconds + 1) {
    exits.onEvent({ Action: 'start', Actor: { ID: 'a' }, time }, false);
    exits.onEvent(
      { Action: 'die', Actor: { ID: 'a', Attributes: { exitCode } }, time: time + seconds },
      false,
    );
  }
  return exits.all.a?.streak;
}

it.each([
  [10, '0', 0],
  [240, '0', 0],
  [9, '0', 4],
  [90, '1', 4],
])('counts runs of %i seconds with exit code %s as a streak of %i', (seconds, exitCode, streak) => {
  expect(streakAfter(seconds, exitCode)).toBe(streak);
});
