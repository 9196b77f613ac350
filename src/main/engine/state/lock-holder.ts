/** The holder of a lock on a host, and whether its run has ended. */
import { z } from 'zod';
import { jsonAs } from '../../lib/json.js';
import { isProvenDead, processIdentity, thisProcess } from '../../store/process-identity.js';

const holderShape = z.object({
  who: z.string(),
  since: z.string(),
  why: z.string().optional(),
  /** Without it or `process`, whether the run has ended cannot be verified. */
  nonce: z.string().optional(),
  process: processIdentity.optional(),
});
export type Holder = z.infer<typeof holderShape>;

/** Nonces of the locks that runs of this process hold. */
export const heldLocks = new Set<string>();

export const parseHolder = (text: string): Holder | null => jsonAs(holderShape, text) ?? null;

/** Returns whether the run that took a lock ended without releasing it: its process is dead, or is this one and does not hold the nonce. */
export function isOver({ nonce, process: owner }: Holder): boolean {
  if (owner === undefined || nonce === undefined) return false;
  const self = thisProcess();
  const ours = owner.boot === self.boot && owner.pid === self.pid && owner.started === self.started;
  return isProvenDead(owner) || (ours && owner.computer === self.computer && !heldLocks.has(nonce));
}

/** Returns whether a lock was taken on this computer, where {@link isOver} is reliable. */
export function isHere({ process: owner }: Holder): boolean {
  const { computer, namespace } = thisProcess();
  return computer !== '' && owner?.computer === computer && owner.namespace === namespace;
}
