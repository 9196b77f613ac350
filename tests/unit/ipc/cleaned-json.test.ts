import { expect, it } from 'vitest';
import { cleaned, cleanedJson } from '../../../src/shared/clean.js';

it('removes the same characters as cleaned does, from values and keys', () => {
  const codes = [...Array(0x2100).keys(), 0xfeff];
  const differing = codes.filter((code) => {
    const text = `a${String.fromCharCode(code)}b`;
    return [[text], { [text]: 1 }].some((value) => cleanedJson(value) !== JSON.stringify(cleaned(value)));
  });
  expect(differing).toEqual([]);
});

it('removes an escape sequence, and keeps text that only looks like an escaped control character', () => {
  const value = { output: '\u001b[31mfailed\r\n', path: 'C:\\bin\\u0041' };
  expect(JSON.parse(cleanedJson(value))).toEqual({ output: 'failed\n', path: value.path });
});
