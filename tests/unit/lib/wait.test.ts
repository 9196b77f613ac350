import { describe, expect, it } from 'vitest';
import { inTime, pause, pollUntil } from '../../../src/main/lib/wait.js';

/** Longer than any test timeout: a test that returns cannot have waited for it. */
const FOREVER_MS = 3_600_000;

const counting = (answers: readonly (string | null)[]) => {
  const state = { asked: 0 };
  const lacking = async (): Promise<string | null> =>
    answers[Math.min(state.asked++, answers.length - 1)] ?? null;
  return { state, lacking };
};

describe('waiting for a condition', () => {
  it('ends as soon as nothing is missing', async () => {
    const { state, lacking } = counting(['no leader', 'no voter', null]);
    expect(await pollUntil({ everyMs: 1, withinMs: FOREVER_MS }, lacking)).toBeNull();
    expect(state.asked).toBe(3);
  });

  it('returns the last reason on timeout, after at least one attempt', async () => {
    const { state, lacking } = counting(['no leader', 'no voter']);
    expect(await pollUntil({ everyMs: 1, withinMs: -1 }, lacking)).toBe('no leader');
    expect(await pollUntil({ everyMs: 5, withinMs: 20 }, lacking)).toBe('no voter');
    expect(state.asked).toBeGreaterThan(1);
  });

  it('ends within a pause when it is cancelled, and names the host', async () => {
    const abort = new AbortController();
    const { state, lacking } = counting(['no leader']);
    const polling = { everyMs: FOREVER_MS, withinMs: FOREVER_MS, signal: abort.signal, host: 'docker01' };
    const waiting = pollUntil(polling, lacking);
    setTimeout(() => abort.abort(), 10);
    await expect(waiting).rejects.toMatchObject({ code: 'cancelled', host: 'docker01' });
    expect(state.asked).toBe(1);
  });

  it('checks once even if already cancelled, and succeeds if the condition holds', async () => {
    const polling = { everyMs: FOREVER_MS, withinMs: -1, signal: AbortSignal.abort() };
    expect(await pollUntil(polling, counting([null]).lacking)).toBeNull();
    const { state, lacking } = counting(['no leader', null]);
    await expect(pollUntil(polling, lacking)).rejects.toMatchObject({ code: 'cancelled' });
    expect(state.asked).toBe(1);
  });

  it('returns the first acceptable result, or the last one', async () => {
    let count = 0;
    const ask = async (): Promise<number> => ++count;
    expect(await pollUntil({ everyMs: 1, withinMs: FOREVER_MS }, ask, (answer) => answer === 3)).toBe(3);
    expect(await pollUntil({ everyMs: 1, withinMs: -1 }, ask, () => false)).toBe(4);
  });

  it('propagates an error thrown by the check', async () => {
    const failing = pollUntil({ everyMs: 1, withinMs: FOREVER_MS }, () =>
      Promise.reject(new Error('conflict')),
    );
    await expect(failing).rejects.toThrow('conflict');
  });
});

describe('a pause', () => {
  it('ends after its duration, or immediately when cancelled', async () => {
    await pause(1);
    const abort = new AbortController();
    const pausing = pause(FOREVER_MS, { signal: abort.signal });
    abort.abort();
    await expect(pausing).rejects.toMatchObject({ code: 'cancelled' });
  });
});

describe('waiting with a time limit', () => {
  it('gives the result, the error, or nothing on timeout', async () => {
    expect(await inTime(FOREVER_MS, Promise.resolve(1))).toBe(1);
    await expect(inTime(FOREVER_MS, Promise.reject(new Error('refused')))).rejects.toThrow('refused');
    expect(await inTime(1, new Promise(() => undefined))).toBeUndefined();
  });
});
