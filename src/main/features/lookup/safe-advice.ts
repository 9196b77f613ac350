/** Withholds a lookup's advice to apply while data is lost or the cluster is split, as `status` does. */
import { type LookupResult, noteText } from '../../../shared/live/index.js';
import { DATA_FIRST, isAboutData } from '../../../shared/live/server-sets.js';
import type { LiveProblem } from '../../../shared/live/types.js';
import { actionsOf, type Text } from '../../../shared/text/index.js';
import type { ClusterAccess } from '../../engine/access/index.js';
import { stopIfAborted } from '../../lib/wait.js';
import { status } from '../status/read.js';
import { asksForPassword } from './verdict.js';

const STATUS_WITHIN_MS = 20_000;

const advisesApply = (text: Text | undefined): boolean => actionsOf(text ?? '').includes('apply');

/** Returns the result with the reasons not to apply in place of that advice. */
export function withoutApply(result: LookupResult, problems: readonly LiveProblem[]): LookupResult {
  const reasons = problems.filter(isAboutData);
  if (reasons.length === 0) return result;
  const { notes, path } = result;
  return {
    ...result,
    notes: [
      ...reasons.map(({ message }) => ({ code: 'data-first', reason: message }) as const),
      ...notes.filter((note) => !advisesApply(noteText(note))),
    ],
    ...(path && {
      path: {
        ...path,
        hops: path.hops.map((hop) => (advisesApply(hop.next) ? { ...hop, next: DATA_FIRST } : hop)),
      },
    }),
  };
}

/**
 * Reads the status only for a result with such advice, and only if that needs no password. Without it the advice stays, and the plan itself
 * names a loss or a split.
 * @throws RaftyardError cancelled
 */
export async function withSafeAdvice(
  { topology, context, routes }: ClusterAccess,
  result: LookupResult,
): Promise<LookupResult> {
  const advice = [...result.notes.map(noteText), ...(result.path?.hops ?? []).map(({ next }) => next)];
  if (!advice.some(advisesApply) || asksForPassword(routes)) return result;
  const limits = [context.signal, AbortSignal.timeout(STATUS_WITHIN_MS)];
  const signal = AbortSignal.any(limits.flatMap((one) => one ?? []));
  const found = await status(topology, { ...context, signal }).catch(() => undefined);
  stopIfAborted(context);
  return withoutApply(result, found?.problems ?? []);
}
