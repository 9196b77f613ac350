import type { Remedy } from '../../shared/live/index.js';

/** Returns a filter for the rows of one list, from the top: each remedy passes only the first time. */
export function remedyFilter(): (remedies: readonly Remedy[]) => Remedy[] {
  const seen = new Set<string>();
  return (remedies) =>
    remedies.filter((remedy) => {
      const key = JSON.stringify(remedy);
      return !seen.has(key) && seen.add(key);
    });
}
