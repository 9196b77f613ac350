/** Finds out while planning whether Consul will reject the name of a key, so that an operation does not stop halfway. */
import { RaftyardError } from '../../../shared/errors.js';
import { fitsInUrl, isRejectedName } from '../../../shared/live/key-paths.js';
import { type Message, msg } from '../../../shared/text/index.js';
import type { NameRejections } from '../../consul/kv.js';
import { quotedNames, REJECTED_NAME_HINT, rejectedNamesText } from '../../consul/refusals.js';
import { flatMapInSlices } from '../../lib/wait.js';

export interface NameCheck {
  /** Keys that no transaction may name. Each is changed by a request of its own. */
  readonly separate: ReadonlySet<string>;
  readonly warnings: readonly Message[];
  /** Why some of the keys cannot be changed at all. */
  readonly refusal?: { readonly reason: Message; readonly hint: Message } | undefined;
}

const ACCEPTED: NameCheck = { separate: new Set(), warnings: [] };

/**
 * Checks the names of the keys that a plan changes. If one breaks Consul's rule, this asks the agent: its version and its configuration decide
 * where the rule applies, and a token for keys may read neither.
 */
export async function checkNames(
  keys: { rejections(name: string): Promise<NameRejections> },
  names: Iterable<string>,
): Promise<NameCheck> {
  const doubtful = await flatMapInSlices(names, (name) => (isRejectedName(name) ? name : []));
  const sample = doubtful.find(fitsInUrl) ?? doubtful[0];
  if (sample === undefined) return ACCEPTED;
  const { inTransaction, inUrl } = await keys.rejections(sample);
  if (!inTransaction) {
    const unreadable = msg`Applications cannot read these keys, because Consul rejects their names: ${quotedNames(doubtful.filter(fitsInUrl))}`;
    return { ...ACCEPTED, warnings: inUrl ? [unreadable] : [] };
  }
  const stuck = inUrl ? doubtful : doubtful.filter((name) => !fitsInUrl(name));
  const hint = inUrl
    ? REJECTED_NAME_HINT
    : msg`Use a name without a leading or double slash, or a . or .. segment. An existing key of this kind can only be deleted with its folder, by consul kv delete -recurse.`;
  return {
    separate: new Set(doubtful),
    warnings: [],
    refusal: stuck.length === 0 ? undefined : { reason: rejectedNamesText(stuck), hint },
  };
}

/** Refuses a plan that cannot be written. Such a plan still serves as a comparison. @throws RaftyardError blocked */
export function refuseRejected({ refusal }: Pick<NameCheck, 'refusal'>): void {
  if (refusal !== undefined)
    throw new RaftyardError('blocked', refusal.reason, { hint: msg`Nothing was written. ${refusal.hint}` });
}
