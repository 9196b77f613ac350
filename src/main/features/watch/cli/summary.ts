/** Fits the text of a change into the variable RAFTYARD_SUMMARY. */
import { type Message, msg } from '../../../../shared/text/index.js';

/** Systems limit the size of the environment; standard input has everything. */
const MAX_SUMMARY = 4000;

/** The line of the title or of a problem, and then the lines of its advice. */
export type Entry = readonly [string, ...string[]];

/** Returns the entries as one text. If that is too long, it leaves out the advice, and then the last entries, which it counts. */
export function summaryOf(entries: readonly Entry[], say: (text: Message) => string): string {
  const lines = entries.map(([line]) => line);
  const whole = [entries.flat(), lines]
    .map((all) => all.join('\n'))
    .find(({ length }) => length <= MAX_SUMMARY);
  if (whole !== undefined) return whole;
  const ending = (count: number): string => `  ${say(msg`and ${count} more{#problems}`)}`;
  let room = MAX_SUMMARY - ending(lines.length).length;
  const shown: string[] = [];
  for (const line of lines) {
    room -= line.length + 1;
    if (room < 0) break;
    shown.push(line);
  }
  return [...shown, ending(lines.length - shown.length)].join('\n');
}
