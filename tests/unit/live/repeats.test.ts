import { expect, it } from 'vitest';
import { type LiveEvent, withoutRepeats } from '../../../src/shared/live/index.js';

type Told = readonly [seconds: number, kind: LiveEvent['kind'], node?: string];

/** Returns the times of the events that remain, oldest first. */
const remaining = (...story: readonly Told[]): number[] =>
  withoutRepeats(
    story
      .map(([seconds, kind, node = 'node2']) => ({
        at: new Date(seconds * 1000).toISOString(),
        kind,
        node,
        datacenter: 'dc1',
      }))
      .reverse(),
  )
    .map(({ at }) => Date.parse(at) / 1000)
    .reverse();

it('reports a check as critical again only after it has passed', () => {
  expect(
    remaining(
      [1, 'check-critical'],
      [2, 'check-critical'],
      [3, 'check-critical', 'node3'],
      [4, 'check-passing'],
      [5, 'check-critical'],
    ),
  ).toEqual([1, 3, 4, 5]);
});

it('drops a recovery that lasts only a moment', () => {
  expect(remaining([1, 'node-failed'], [5, 'node-alive'], [6, 'node-failed'])).toEqual([1]);
  expect(remaining([1, 'node-failed'], [5, 'node-alive'], [20, 'node-failed'])).toEqual([1, 5, 20]);
});
