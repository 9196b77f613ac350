import { expect, it } from 'vitest';
import { isSlower, missedGoals } from '../../bench/events/goals.js';
import { type Result, table } from '../../bench/events/results.js';
import { hasFailed, isImperfect, keptFailing, knownUntil, streamsIn } from '../../bench/events/traffic.js';

const LOG = `1000 0 shop:80 pending
1500 0 shop:80 pending
1500 900 shop:80 found 192.0.2.1 192.0.2.1
2000 0 shop:80 pending
2000 900 shop:80 not-found
2000 900 outside.example found 192.0.2.80`;

it('judges no attempt after one that may still succeed, and counts one that never ends', () => {
  expect(knownUntil(streamsIn('a', LOG, 3000))).toBe(0);
  const streams = streamsIn('a', LOG, 6000);
  expect(knownUntil(streams)).toBe(2000);
  expect(streams.map(({ attempts }) => attempts.map(hasFailed))).toEqual([[true, false, true], [false]]);
  expect(streams.map(({ attempts }) => attempts.every(isImperfect))).toEqual([true, false]);
  expect([1000, 2000].map((from) => keptFailing(streams, from, 3000))).toEqual([false, true]);
});

const event = { title: 'Reboot', begin: async () => undefined, restarts: 'a', isLossless: true } as const;
const result = (seconds: number | null, requests = {}, run = 'new'): Result => ({
  run,
  versions: '',
  system: 'raftyard',
  event: 'reboot',
  load: 2,
  during: { requests, external: {}, seconds },
  problems: [],
  wronglyHealthy: false,
});

it('names missed goals', () => {
  expect(missedGoals(event, result(1, { a: 3 }))).toEqual([]);
  expect(missedGoals(event, result(null, { b: 1 }))).toEqual([
    'it did not heal',
    'requests or lookups failed',
  ]);
  expect([3, 5].map((swarm) => isSlower([result(4), result(null)], [result(1), result(swarm)]))).toEqual([
    true,
    false,
  ]);
});

it('shows the range of the last run’s rounds', () => {
  const results = [result(0, {}, 'old'), result(null, { a: 3, b: 10 }), result(2, { a: 3, b: 9 })];
  expect(table({ reboot: event }, results)).toContain('| Reboot | 9–10 (+3) | 0 | 2.0–lasts | healthy |');
});
