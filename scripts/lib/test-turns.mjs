/** Divides the host and app tests into those that CI always runs, and three turns. tests/turns.json has the choices. */
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root, Stop } from './run.mjs';

export const TURNS = [1, 2, 3];

/**
 * @typedef {object} Schedule
 * @property {number} turn the turn that CI runs
 * @property {Record<string, string[]>} always the reason for running in every turn → files
 * @property {Record<string, number>} placed file → turn, for the long files that would otherwise make the turns uneven
 */

/**
 * @returns {Schedule}
 * @throws {Stop} if the current turn is not one of {@link TURNS}
 */
export function readSchedule(file = join(root, 'tests', 'turns.json')) {
  const schedule = JSON.parse(readFileSync(file, 'utf8'));
  if (!TURNS.includes(schedule.turn))
    throw new Stop(`The turn in ${file} must be 1, 2 or 3, not ${JSON.stringify(schedule.turn)}.`);
  return schedule;
}

const isHostOrAppFile = (file) => /^tests\/(integration|e2e)\//.test(file);

/** Returns a file's turn, or undefined if it always runs. It depends on no other file, so that a new file moves none. */
export function turnOf(file, { always, placed }) {
  const isListed = Object.values(always).flat().includes(file);
  if (isListed || !isHostOrAppFile(file)) return undefined;
  const hash = createHash('sha256').update(file).digest().readUInt32BE();
  return placed[file] ?? TURNS[hash % TURNS.length];
}

/**
 * Returns the files that belong to another turn than the schedule's.
 * @param {readonly string[]} files
 */
export function filesLeftOut(files, schedule) {
  return files.filter((file) => {
    const turn = turnOf(file, schedule);
    return turn !== undefined && turn !== schedule.turn;
  });
}
