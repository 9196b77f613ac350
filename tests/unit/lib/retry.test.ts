import { describe, expect, it, vi } from 'vitest';
import { retry } from '../../../src/main/lib/wait.js';

const BUSY = new Error('busy');
const policy = { everyMs: 0, withinMs: 60_000, isTransient: (error: unknown) => error === BUSY };

describe('retry', () => {
  it('returns the first result after transient errors', async () => {
    const work = vi.fn().mockRejectedValueOnce(BUSY).mockRejectedValueOnce(BUSY).mockResolvedValue(null);
    expect(await retry(policy, work)).toBeNull();
    expect(work).toHaveBeenCalledTimes(3);
  });

  it.each([
    ['any other error', {}, new Error('denied'), 'denied', 1],
    ['the last attempt', { attempts: 4 }, BUSY, 'busy', 4],
    ['the time limit', { withinMs: -1 }, BUSY, 'busy', 1],
    ['a cancellation', { signal: AbortSignal.abort() }, BUSY, 'cancelled', 1],
  ])('stops at %s', async (_name, change, error, message, calls) => {
    const work = vi.fn().mockRejectedValue(error);
    await expect(retry({ ...policy, ...change }, work)).rejects.toThrow(message);
    expect(work).toHaveBeenCalledTimes(calls);
  });
});
