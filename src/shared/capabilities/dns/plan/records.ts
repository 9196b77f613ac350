/** What the host state records about DNS, before and after a plan's removals. Pure. */

import type { DnsHostState, DnsNeed } from '../../../plan/capability-data/dns.js';
import { defined } from '../../../values/defined.js';

const isEmpty = ({ rules, engine, resolver, optIn, neverDefault }: DnsHostState): boolean =>
  rules.length === 0 && engine === undefined && resolver === undefined && !optIn && !neverDefault;

/**
 * Whatever a plan removes stays on record until it is gone.
 * @param after the state once the plan has run
 */
export function recordsOf(
  { engine, engineUndo, resolvedUndo, resolverUndo, rules }: DnsNeed,
  recorded: DnsHostState | undefined,
  after: DnsHostState,
): Pick<DnsNeed, 'record' | 'after'> {
  const next = after.engine;
  const shrinks =
    next &&
    engine &&
    engine.ours.dns.length + engine.ours.search.length > next.dns.length + next.search.length;
  const record: DnsHostState = {
    ...after,
    rules: [...after.rules, ...rules.close],
    ...(shrinks && { engine: { ...next, ...engine.ours } }),
    ...defined({ engine: engineUndo, resolver: resolvedUndo }),
  };
  const removes =
    shrinks ||
    engineUndo ||
    resolvedUndo ||
    (resolverUndo && recorded?.neverDefault) ||
    rules.close.length > 0;
  return {
    ...(isEmpty(record) ? {} : { record }),
    ...(removes ? { after: isEmpty(after) ? null : after } : {}),
  };
}
