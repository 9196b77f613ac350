/** What is known of a snapshot of Consul's state, and when one is too old. */
export { RecordCounter } from './state.js';
export * from './types.js';
export { drillVerdict, restoredWords, restoreWords } from './words.js';

/** One daily snapshot may be missing: a host that was down makes up for it. */
const TOO_OLD_MS = 48 * 3600_000;

/** Returns whether the latest snapshot of a cluster that saves one every day is too old. @param takenAt ISO 8601 */
export const isTooOld = (takenAt: string, now: number): boolean => now - Date.parse(takenAt) > TOO_OLD_MS;
