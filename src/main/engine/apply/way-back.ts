/** Tells how to take back a change of address that has failed. */

import { RaftyardError } from '../../../shared/errors.js';
import type { Plan, Step } from '../../../shared/plan/types.js';
import { commandOf, suggestCommand } from '../../../shared/text/actions.js';
import { firstOf, msg } from '../../../shared/text/index.js';

/** Steps that fail if an agent does not work at its new address. */
const AFFECTED: ReadonlySet<Step['action']['kind']> = new Set([
  'leave',
  'container-replace',
  'quorum',
  'members',
  'federation',
  'network-check',
  'private-trial',
]);

/** Returns a step's error, with the former addresses in its hint if the plan changes any. */
export function withWayBack(plan: Pick<Plan, 'steps'>, step: Step, error: unknown): unknown {
  if (!(error instanceof RaftyardError) || error.code === 'cancelled' || !AFFECTED.has(step.action.kind))
    return error;
  const former = plan.steps.flatMap(({ host, action }) =>
    action.kind === 'container-replace'
      ? (action.addresses ?? []).map(({ key, from }) => `${host} ${key}: ${from}`)
      : [],
  );
  if (former.length === 0) return error;
  const back = msg`If the former addresses still work, you can go back: restore them in the document (${firstOf(former)}), and apply it${suggestCommand('apply', commandOf('overwrite', 'apply'))}.`;
  const { code, text, host, hint, remedy, retryable, cause } = error;
  return new RaftyardError(code, text, {
    host,
    hint: hint === undefined ? back : msg`${hint} ${back}`,
    remedy,
    retryable,
    cause,
  });
}
