/** What a caller noticed of an event. */
import type { Attempt } from './caller.js';

/** A proxy that first waits for a silent host needs this long. */
const SLOW_MS = 1000;
/** Longer than an impatient caller's timeout, so that a hanging request has shown itself. */
export const CALM_MS = 6000;

/** The time of an event, in milliseconds since 1970. */
export interface Period {
  readonly from: number;
  readonly to: number;
}

export interface Outcome {
  readonly sent: number;
  readonly failed: number;
  /** The time until the last request that failed or was slow began. */
  readonly healedSeconds: number;
  /** Requests still failed or were slow at the end of the period. */
  readonly lasts: boolean;
  /** The distinct ways in which requests failed. */
  readonly errors: readonly string[];
}

const hasFailed = ({ error }: Attempt): boolean => error !== undefined;

export const hasTrouble = (attempt: Attempt): boolean => hasFailed(attempt) || attempt.ms >= SLOW_MS;

export function outcomeOf(attempts: readonly Attempt[], { from, to }: Period): Outcome {
  if (attempts.length === 0) throw new Error('a caller sent no request');
  const failures = attempts.filter(hasFailed);
  const lastTroubleAt = Math.max(from, ...attempts.filter(hasTrouble).map(({ at }) => at));
  return {
    sent: attempts.length,
    failed: failures.length,
    healedSeconds: (lastTroubleAt - from) / 1000,
    lasts: lastTroubleAt > to - CALM_MS,
    errors: [...new Set(failures.map(({ method, error }) => `${method}: ${error}`))],
  };
}
