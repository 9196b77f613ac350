/** Snapshot metadata, and the age limit for scheduled snapshots. */
export { keepingDeletedTokens } from './deleted-tokens.js';
export { drillVerdict, restoredText, restoreText, unlistedText, writtenSinceText } from './text.js';
export * from './types.js';

/** Allow one missed daily snapshot: a host that was down catches up later. */
const TOO_OLD_MS = 48 * 3600_000;

/** Returns whether the latest snapshot of a cluster that saves one every day is too old. @param takenAt ISO 8601 */
export const isTooOld = (takenAt: string, now: number): boolean => now - Date.parse(takenAt) > TOO_OLD_MS;
