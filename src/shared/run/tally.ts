/** The progress of a run on many hosts, as counts. Pure. */
import { durationText, type Message, msg } from '../text/index.js';

export interface Tally {
  readonly hosts: number;
  /** Hosts whose steps all succeeded. */
  readonly done: number;
  readonly failed: number;
  readonly steps: number;
  readonly endedSteps: number;
  readonly elapsedMs: number;
}

/** Earlier estimates vary too much. */
const ESTIMATE_AFTER_MS = 3000;

/** Returns the counts and, once it can be estimated from the steps so far, the time left. */
export function tallyText({ hosts, done, failed, steps, endedSteps, elapsedMs }: Tally): Message {
  const known = elapsedMs >= ESTIMATE_AFTER_MS && endedSteps > 0 && endedSteps < steps;
  const seconds = Math.ceil(((elapsedMs / endedSteps) * (steps - endedSteps)) / 1000);
  return msg`${[
    msg`${done} of ${hosts} hosts done`,
    ...(failed === 0 ? [] : [msg`${failed} failed{#hosts}`]),
    msg`${endedSteps} of ${steps} steps`,
    ...(known ? [msg`about ${durationText(seconds * 1000)} left`] : []),
  ]}`;
}
