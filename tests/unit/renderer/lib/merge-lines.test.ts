import { expect, it } from 'vitest';
import { mergeLines } from '../../../../src/renderer/lib/merge-lines.js';

const lines = (letters: string): string => [...letters].join('\n');

it.each([
  ['changes far apart', 'aXcde', 'abcYe', 'aXcYe'],
  ['a deletion and an insertion', 'acde', 'abcdeY', 'acdeY'],
  ['insertions at both ends', 'Xabcde', 'abcdeY', 'XabcdeY'],
  ['the same change twice', 'aXcde', 'aXcdY', 'aXcdY'],
  ['different changes of one line', 'aXcde', 'aYcde', null],
  ['adjacent changes', 'aXcde', 'abYde', null],
  ['different insertions at one place', 'abXcde', 'abYcde', null],
  ['a change within a deletion', 'ae', 'abYde', null],
])('merges or refuses %s', (_, ours, theirs, merged) => {
  const expected = merged === null ? null : lines(merged);
  expect(mergeLines(lines('abcde'), lines(ours), lines(theirs))).toBe(expected);
  expect(mergeLines(lines('abcde'), lines(theirs), lines(ours))).toBe(expected);
});
