import { PassThrough } from 'node:stream';
import { expect, it } from 'vitest';
import { agreesToFallback } from '../../../scripts/lib/electron.mjs';

it.each([
  ['y\n', true],
  [' Yes \n', true],
  ['\n', false],
  ['n\n', false],
  ['yesterday\n', false],
  ['', false],
])('runs a third party’s Electron after the answer %j: %s', async (answer, expected) => {
  const input = new PassThrough();
  const agreed = agreesToFallback(input, new PassThrough());
  input.end(answer);
  expect(await agreed).toBe(expected);
});
