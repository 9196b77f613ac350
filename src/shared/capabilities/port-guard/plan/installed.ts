/** What a host's guard has now. Pure. */

import type { GuardSettings } from '../../../desired/types.js';
import type { ReachableFacts } from '../../../plan/facts.js';
import { labeledOn } from './labeled-rules.js';
import { installedOn } from './private-rules.js';

const withoutApi = <T extends { readonly api: boolean }>({ api: _, ...rules }: T) => rules;

/** Returns the settings of the host's script; undefined if it has no private ports, labeled ports or local addresses. */
export function installedGuard(facts: ReachableFacts): Omit<GuardSettings, 'bridge'> | undefined {
  const [ofPrivate, ofLabeled] = [installedOn(facts), labeledOn(facts)];
  const ofLocal = facts.containerApi?.local?.installed;
  const { api } = ofPrivate ?? ofLabeled ?? ofLocal ?? {};
  if (api === undefined) return undefined;
  return {
    api,
    ...(ofPrivate && { private: withoutApi(ofPrivate) }),
    ...(ofLabeled && { labeled: withoutApi(ofLabeled) }),
    ...(ofLocal && { local: ofLocal.addresses }),
  };
}
