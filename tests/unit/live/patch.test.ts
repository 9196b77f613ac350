import { expect, it } from 'vitest';
import { patched, patchOf } from '../../../src/shared/live/patch.js';
import { healthy, liveStateOf } from './fixture.js';

const VALUES: readonly unknown[] = [
  null,
  'a',
  [],
  {},
  [1],
  [1, 1],
  [1, 2, 1],
  [2, 1],
  { 0: 1 },
  { a: 1 },
  { b: 1 },
  { a: [1], b: null },
  { a: [{ b: 1 }, 1], b: {} },
  JSON.parse('{"__proto__":{"a":1}}'),
  JSON.parse('{"__proto__":{"a":2}}'),
  liveStateOf(healthy()),
];

it('turns any value into any other, and leaves the first unchanged', () => {
  for (const before of VALUES)
    for (const after of VALUES) {
      const original = JSON.stringify(before);
      const patch = patchOf(before, structuredClone(after));
      expect(patch === null).toBe(before === after);
      if (patch !== null) expect(JSON.stringify(patched(before, patch))).toBe(JSON.stringify(after));
      expect(JSON.stringify(before)).toBe(original);
    }
});

it('carries only what changed in a long list, and keeps the identity of the rest', () => {
  const before = Array.from({ length: 1000 }, (_, id) => ({ id }));
  for (const after of [
    before.with(5, { id: -1 }),
    before.toSpliced(5, 1),
    before.toSpliced(5, 0, { id: -1 }),
  ]) {
    const patch = patchOf(before, structuredClone(after)) ?? { entries: [] };
    expect(JSON.stringify(patch).length).toBeLessThan(100);
    expect(patched(before, patch)).toEqual(after);
    expect(patched(before, patch).at(-1)).toBe(before.at(-1));
  }
});

it('applies a patch that was sent as JSON, which drops undefined', () => {
  const before = { hint: 'a', kept: 1 };
  const patch = JSON.parse(JSON.stringify(patchOf(before, { hint: undefined, kept: 1 })));
  expect(patched(before, patch)).toEqual({ kept: 1 });
});
