import type { Facts } from './facts.js';

/** Returns whether a limit left a host out. */
export function isSkipped(facts: Facts, host: string): boolean {
  const found = facts[host];
  return found?.reachable === false && found.skipped === true;
}
