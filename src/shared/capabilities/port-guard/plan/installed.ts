/** What a host's guard has now. Pure. */

import type { GuardSettings } from '../../../desired/types.js';
import type { ReachableFacts } from '../../../plan/facts.js';
import { labeledOn } from './labeled-rules.js';
import { installedOn } from './private-rules.js';

const withoutApi = <T extends { readonly api: boolean }>({ api: _, ...rules }: T) => rules;

/** Returns the settings of the host's script; undefined if it has neither private nor labeled ports. */
export function installedGuard(facts: ReachableFacts): Omit<GuardSettings, 'bridge'> | undefined {
  const [ofPrivate, ofLabeled] = [installedOn(facts), labeledOn(facts)];
  const { api } = ofPrivate ?? ofLabeled ?? {};
  if (api === undefined) return undefined;
  return {
    api,
    ...(ofPrivate && { private: withoutApi(ofPrivate) }),
    ...(ofLabeled && { labeled: withoutApi(ofLabeled) }),
  };
}
