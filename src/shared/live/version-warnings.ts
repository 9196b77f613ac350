import type { LiveProblem } from './types.js';

/** Keeps only the first warning about a version that runs in several datacenters. */
export function oncePerVersion(problems: readonly LiveProblem[]): LiveProblem[] {
  const seen = new Set<string>();
  return problems.filter(({ code, message }) => {
    if (code !== 'version-unsupported') return true;
    const key = JSON.stringify(message);
    return !seen.has(key) && seen.add(key);
  });
}
