/** Types for tests in TypeScript; the code and its explanations are in test-times.mjs. */

/** Test file → seconds. */
export type Times = Readonly<Record<string, number>>;

export const TIMES_FILE: string;
export function readTimes(file?: string): Times;
export function withRuns(times: Times, runs: string): Times;
