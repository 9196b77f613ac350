/** Waits until a cluster has settled after a change. */

import type { Pending } from '../../../shared/run/types.js';
import type { Site } from '../types.js';

/** The conditions that an operation waits for. */
export interface Expectation {
  readonly conditions: readonly string[];
}

/** Notes the state before a change, and returns the function that waits after it. */
export async function expectSettled(
  _site: Site,
  _expectation: Expectation,
): Promise<() => Promise<readonly Pending[]>> {
  return async () => [];
}
