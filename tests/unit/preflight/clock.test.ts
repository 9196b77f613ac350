import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { ClockWatch } from '../../../src/main/probes/clock.js';

const START = 1_700_000_000_000;
const line = (ms: number): string => `clock=${ms}000000\n`;

beforeEach(() => {
  vi.useFakeTimers({ toFake: ['Date', 'performance'], now: START });
});
afterEach(() => {
  vi.useRealTimers();
});

describe('the clock of a host', () => {
  it('is read from the faster of two responses, each timed from its own request', () => {
    const watch = new ClockWatch();
    watch.begin();
    vi.advanceTimersByTime(300);
    watch.asked();
    // The first response arrives after the second request was sent, but still took 300 ms.
    watch.receive(line(START + 250 + 2000));
    expect(watch.best).toEqual({ latencyMs: 300, clockOffsetMs: 2100 });
    vi.advanceTimersByTime(20);
    watch.receive(line(START + 310 + 2000).slice(0, 9));
    vi.advanceTimersByTime(0);
    watch.receive(`${line(START + 310 + 2000).slice(9)}kernel=6.1\n`);
    expect(watch.best).toEqual({ latencyMs: 20, clockOffsetMs: 2000 });
    watch.receive(line(START));
    expect(watch.best.clockOffsetMs).toBe(2000);
  });

  it('keeps the first response if the second is slower, and discards both if the command is resent', () => {
    const watch = new ClockWatch();
    watch.begin();
    vi.advanceTimersByTime(10);
    watch.receive(line(START + 5));
    watch.asked();
    vi.advanceTimersByTime(100);
    watch.receive(line(START + 110));
    expect(watch.best).toEqual({ latencyMs: 10, clockOffsetMs: 0 });
    vi.advanceTimersByTime(60_000);
    watch.begin();
    vi.advanceTimersByTime(4);
    watch.receive(line(START + 60_112));
    expect(watch.best).toEqual({ latencyMs: 4, clockOffsetMs: 0 });
  });

  it('has no offset if the host’s output is unexpected or empty', () => {
    const watch = new ClockWatch();
    expect(watch.best).toEqual({ latencyMs: 0, clockOffsetMs: 0 });
    watch.begin();
    vi.advanceTimersByTime(7);
    watch.receive('date: not found\n');
    expect(watch.best).toEqual({ latencyMs: 7, clockOffsetMs: 0 });
  });
  it('is not searched for in endless output', () => {
    const watch = new ClockWatch();
    watch.begin();
    vi.advanceTimersByTime(7);
    watch.receive('x'.repeat(5000));
    watch.receive(`\n${line(START)}`);
    expect(watch.best).toEqual({ latencyMs: 0, clockOffsetMs: 0 });
  });
});
