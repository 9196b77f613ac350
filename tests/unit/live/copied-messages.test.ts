/** A message has a class, which its copies lose, for example on their way to the window. */
import { expect, it } from 'vitest';
import { reuse } from '../../../src/shared/live/merge.js';
import { problem } from '../../../src/shared/live/problems.js';
import { isLackOfSnapshots } from '../../../src/shared/live/rules/backups.js';
import { msg } from '../../../src/shared/text/index.js';

it('keeps a state whose message has changed once, and then stays the same', () => {
  const stateWith = (count: number) => ({ message: msg`${count} hosts` });
  const changed = reuse(stateWith(1), stateWith(2));
  expect(reuse(changed, stateWith(2))).toBe(changed);
});

it('recognizes a copy of the note on a missing snapshot', () => {
  const reason = msg`this computer has saved none of ${'dc1'}`;
  const note = problem('unchecked', { datacenter: 'dc1' }, msg`${'backups'}: ${reason}`);
  expect(isLackOfSnapshots(structuredClone(note))).toBe(true);
});
