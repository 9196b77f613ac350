/** The progress of one step of a run. */
import type { ErrorEnvelope } from '../../shared/errors.js';
import type { ProgressEvent, StepState } from '../../shared/run/types.js';
import type { Text } from '../../shared/text/index.js';

export interface StepRun {
  readonly state: StepState;
  /** 0..1; undefined if unknown. */
  readonly progress?: number;
  readonly message?: Text;
  readonly error?: ErrorEnvelope;
  readonly ms?: number;
  /** `performance.now()` when the step started. */
  readonly startedAt?: number;
  readonly output: string;
}

/** Output kept for each step, in characters: bounded for steps that write output for hours. */
const OUTPUT_LIMIT = 64 * 1024;

/** Returns the state of a step after an event. Pure. */
export function stepAfter(before: StepRun | undefined, event: ProgressEvent, now: number): StepRun | null {
  if (event.type === 'output') {
    const output = `${before?.output ?? ''}${event.text}`.slice(-OUTPUT_LIMIT);
    return { ...(before ?? { state: 'running' }), output };
  }
  if (event.type !== 'step') return null;
  const startedAt = event.state === 'running' ? (before?.startedAt ?? now) : before?.startedAt;
  return {
    state: event.state,
    output: before?.output ?? '',
    ...(event.progress === undefined ? {} : { progress: event.progress }),
    ...(event.message === undefined ? {} : { message: event.message }),
    ...(event.error === undefined ? {} : { error: event.error }),
    ...(event.ms === undefined ? {} : { ms: event.ms }),
    ...(startedAt === undefined ? {} : { startedAt }),
  };
}
