import { expect, it } from 'vitest';
import { causeOf, groupSimilar, msg } from '../../../src/shared/text/index.js';

const groupsOf = (value: (n: number) => string | number): number =>
  groupSimilar(
    [1, 2, 3, 4].map((n) => ({ severity: 'warning', host: `host${n}`, message: msg`has ${value(n)}` })),
    causeOf,
  ).length;

it('groups findings that differ only in addresses, but hides no other number', () => {
  expect(groupsOf((n) => `10.0.0.${n}`)).toBe(1);
  expect(groupsOf((n) => n * 100)).toBe(4);
});
