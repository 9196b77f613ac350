import { expect, it } from 'vitest';
import { columnsOf, type LiveEvent, type Sample, withSamples } from '../../../src/shared/live/index.js';
import { healthy, snapshotOf } from './fixture.js';

const well = snapshotOf(healthy());
const silent = { ...well, datacenters: well.datacenters.map((one) => ({ ...one, staleSince: well.asOf })) };
const events: LiveEvent[] = [{ at: new Date(5000).toISOString(), kind: 'leader-moved', datacenter: 'dc1' }];
const sampled = (...seconds: number[]): readonly Sample[] =>
  seconds.reduce<readonly Sample[]>(
    (all, at) => withSamples(all, new Map(), at === 30 ? silent : well, at === 0 ? [] : events, at * 1000),
    [],
  );

it('counts an election once, and draws nothing while no server answers or none is asked', () => {
  expect(columnsOf(sampled(0, 10, 20, 30, 40, 200), 'leaderChanges', ['elections'])).toEqual([
    [0, 10, 20, 30, 40, 190, 200],
    [0, 1, 0, null, 0, null, 0],
  ]);
});

it('keeps an hour', () => {
  expect(sampled(0, 10, 3605).map(({ at }) => at / 1000)).toEqual([10, 3605]);
});
