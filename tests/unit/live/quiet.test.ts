import { expect, it, onTestFinished, vi } from 'vitest';
import { StatePublisher } from '../../../src/main/features/watch/publisher.js';
import { healthy } from './fixture.js';

it('dates an unchanged live state by the last answer, and not by the clock', () => {
  vi.useFakeTimers({ now: 1000 });
  onTestFinished(() => void vi.useRealTimers());
  let seen = healthy();
  const times: number[] = [];
  const publisher = new StatePublisher(() => seen, {
    onState: ({ asOf }) => times.push(Date.parse(asOf)),
    onEvents: () => undefined,
  });
  publisher.start();
  vi.advanceTimersByTime(25_000);
  expect(times).toHaveLength(1);
  seen = healthy('node1', 25_000);
  vi.advanceTimersByTime(25_000);
  expect(times.slice(1)).toEqual([25_000]);
  publisher.stop();
  expect(vi.getTimerCount()).toBe(0);
});
