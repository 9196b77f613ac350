import { describe, expect, it } from 'vitest';
import { laneState, lanesOf, progressOf, tallyOf } from '../../../../src/renderer/features/plan/steps.js';
import type { StepRun } from '../../../../src/renderer/stores/step-run.js';
import type { Plan, Step } from '../../../../src/shared/plan/types.js';
import { msg } from '../../../../src/shared/text/index.js';

const step = (id: string, host: string, node?: string): Step => ({
  id,
  host,
  ...(node === undefined ? {} : { node }),
  title: msg`${id}`,
  before: msg``,
  after: msg``,
  risk: 'none',
  commands: [],
  needsRoot: false,
  needs: [],
  action: { kind: 'image-pull', reference: 'x' },
});
const plan = {
  steps: [step('a1', 'a'), step('b1', 'b', 'node2'), step('a2', 'a', 'node1')],
} as unknown as Plan;
const runs = (states: Record<string, StepRun['state']>): Record<string, StepRun> =>
  Object.fromEntries(Object.entries(states).map(([id, state]) => [id, { state, output: '' }]));

describe('lanes of a plan', () => {
  it('one for each host, in the order of the plan', () => {
    const lanes = lanesOf(plan);
    expect(lanes.map((lane) => [lane.host, lane.node, lane.steps.map((s) => s.id)])).toEqual([
      ['a', 'node1', ['a1', 'a2']],
      ['b', 'node2', ['b1']],
    ]);
  });

  it('show their state: a failure takes precedence, and done requires every step', () => {
    const lane = lanesOf(plan)[0];
    if (lane === undefined) throw new Error('no lane');
    expect(laneState(lane.steps, {})).toBe('planned');
    expect(laneState(lane.steps, runs({ a1: 'waiting', a2: 'waiting' }))).toBe('waiting');
    expect(laneState(lane.steps, runs({ a1: 'done', a2: 'waiting' }))).toBe('running');
    expect(laneState(lane.steps, runs({ a1: 'done', a2: 'skipped' }))).toBe('done');
    expect(laneState(lane.steps, runs({ a1: 'failed', a2: 'running' }))).toBe('failed');
    expect(laneState(lane.steps, runs({ a1: 'done', a2: 'cancelled' }))).toBe('cancelled');
  });

  it('are counted for a run on many hosts', () => {
    const tally = tallyOf(lanesOf(plan), runs({ a1: 'done', a2: 'running', b1: 'failed' }), 5);
    expect(tally).toEqual({ hosts: 2, done: 0, failed: 1, steps: 3, endedSteps: 2, elapsedMs: 5 });
  });

  it('count a running step by its reported progress', () => {
    expect(progressOf(plan.steps, {})).toBe(0);
    expect(progressOf(plan.steps, { a1: { state: 'running', progress: 0.5, output: '' } })).toBeCloseTo(
      1 / 6,
    );
    expect(progressOf(plan.steps, runs({ a1: 'done', a2: 'failed', b1: 'skipped' }))).toBe(1);
  });
});
