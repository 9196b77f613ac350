/** What the problems of a cluster say about the snapshot to restore. */

import { suggestionsIn } from '../text/actions.js';
import type { LiveProblem } from './types.js';

/** Returns the advice on lost data; undefined without a loss. It has a `name` only if it leaves no choice. */
export function advisedRestore(
  problems: readonly LiveProblem[],
): { readonly name: string | undefined } | undefined {
  const lost = problems.find(({ code }) => code === 'data-lost' || code === 'not-restored');
  if (lost === undefined) return undefined;
  const restore = suggestionsIn(lost.hint ?? '').find(({ action }) => action === 'snapshot-restore');
  return { name: restore?.words?.at(-1) };
}
