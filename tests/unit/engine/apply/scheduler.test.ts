import { describe, expect, it } from 'vitest';
import { runSteps } from '../../../../src/main/engine/apply/scheduler.js';
import { RaftyardError } from '../../../../src/shared/errors.js';
import type { Step } from '../../../../src/shared/plan/types.js';
import { msg } from '../../../../src/shared/text/index.js';

function step(id: string, needs: string[] = [], startAfter: string[] = []): Step {
  return {
    id,
    host: 'h',
    title: msg`${id}`,
    before: msg``,
    after: msg``,
    risk: 'none',
    commands: [],
    needsRoot: false,
    needs,
    startAfter,
    action: { kind: 'adopt', id: '', name: '' },
  };
}

const states = (outcomes: { step: Step; state: string }[]): Record<string, string> =>
  Object.fromEntries(outcomes.map((outcome) => [outcome.step.id, outcome.state]));

describe('runSteps', () => {
  it('keeps the order of two steps if the one between them is cancelled', async () => {
    const log: string[] = [];
    const steps = [step('a'), step('broken'), step('b', ['broken'], ['a']), step('c', [], ['b'])];
    const outcomes = await runSteps(steps, {
      signal: new AbortController().signal,
      emit: () => undefined,
      run: async ({ id }) => {
        if (id === 'broken') throw new Error('no image');
        if (id === 'a') await new Promise((resolve) => setTimeout(resolve, 5));
        log.push(id);
        return 'done';
      },
    });
    expect(log).toEqual(['a', 'c']);
    expect(states(outcomes)).toEqual({ a: 'done', broken: 'failed', b: 'cancelled', c: 'done' });
  });

  it('runs independent steps together and dependent ones in order', async () => {
    const log: string[] = [];
    let open = 0;
    let most = 0;
    const outcomes = await runSteps([step('a'), step('b'), step('c', ['a', 'b'])], {
      signal: new AbortController().signal,
      emit: () => undefined,
      run: async ({ id }) => {
        open += 1;
        most = Math.max(most, open);
        await new Promise((resolve) => setTimeout(resolve, 5));
        log.push(id);
        open -= 1;
        return 'done';
      },
    });
    expect(most).toBe(2);
    expect(log.at(-1)).toBe('c');
    expect(states(outcomes)).toEqual({ a: 'done', b: 'done', c: 'done' });
  });

  it('skips only the steps that depend on a failed step, not those merely ordered after it', async () => {
    const outcomes = await runSteps(
      [step('bad'), step('child', ['bad']), step('later', [], ['bad']), step('free')],
      {
        signal: new AbortController().signal,
        emit: () => undefined,
        run: async ({ id }) => {
          if (id === 'bad') throw new RaftyardError('command-failed', 'no');
          return 'done';
        },
      },
    );
    expect(states(outcomes)).toEqual({ bad: 'failed', child: 'cancelled', later: 'done', free: 'done' });
    expect(outcomes[1]?.error?.message).toContain('bad');
  });

  it('cancels pending steps when aborted', async () => {
    const controller = new AbortController();
    const outcomes = await runSteps([step('a'), step('b', ['a'])], {
      signal: controller.signal,
      emit: () => undefined,
      run: async () => {
        controller.abort();
        return 'done';
      },
    });
    expect(states(outcomes)).toEqual({ a: 'done', b: 'cancelled' });
  });

  it('terminates even with circular dependencies', async () => {
    const outcomes = await runSteps([step('a', ['b']), step('b', ['a'])], {
      signal: new AbortController().signal,
      emit: () => undefined,
      run: async () => 'done',
    });
    expect(states(outcomes)).toEqual({ a: 'waiting', b: 'waiting' });
  });

  it('waits for every running step, even if reporting fails', async () => {
    const ended: string[] = [];
    const outcomes = await runSteps([step('quick'), step('slow'), step('next', ['quick'])], {
      signal: new AbortController().signal,
      emit: ({ type }) => {
        throw new Error(`no space left for ${type}`);
      },
      run: async ({ id }) => {
        await new Promise((resolve) => setTimeout(resolve, id === 'slow' ? 50 : 1));
        ended.push(id);
        return 'done';
      },
    });
    expect(ended).toEqual(['quick', 'next', 'slow']);
    expect(states(outcomes)).toEqual({ quick: 'done', slow: 'done', next: 'done' });
  });
});
