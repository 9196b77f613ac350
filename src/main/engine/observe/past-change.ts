/** Keeps a restart that is just passing from failing `status` or `doctor`. */
import type { Evidence } from '../../../shared/live/evidence.js';
import { overlapsChange } from '../../../shared/live/rules/being-changed.js';
import { pollUntil } from '../../lib/wait.js';

/** An agent returns within this time, with its services. What lasts longer is reported. */
const RESTART = { everyMs: 1000, withinMs: 30_000 };

/** Reads a cluster, and again for as long as a change may be why it does not pass. */
export async function readPastChange<T extends { readonly evidence: Evidence }>(
  read: () => Promise<T>,
  passes: (found: T) => boolean,
  signal: AbortSignal | undefined,
): Promise<T> {
  const isFinal = (found: T): boolean => passes(found) || !overlapsChange(found.evidence);
  const first = await read();
  // The time begins only now, because one reading can take all of it.
  return isFinal(first) ? first : await pollUntil({ ...RESTART, signal }, read, isFinal);
}
