/** Legacy ACL tokens from before Consul 1.4, which Consul 1.11 and later do not support. */
import { type Message, msg, type Text } from '../../text/index.js';
import { firstWithoutLegacyAcl } from '../../versions/index.js';
import type { PlanIssue } from '../types.js';

/** Legacy tokens of a running cluster by description or ID, or why they are unknown. */
export type LegacyTokens = { readonly tokens: readonly string[] } | { readonly problem: Text };

/** Returns the action required before upgrading to a version without legacy tokens; null if there are no such tokens. */
export function legacyTokensText(legacy: LegacyTokens): Message | null {
  const version = firstWithoutLegacyAcl.replace(/\.0$/, '');
  if ('problem' in legacy)
    return msg`It is unknown whether there are ACL tokens from before Consul 1.4, which stop working with ${version}: ${legacy.problem}`;
  return legacy.tokens.length === 0
    ? null
    : msg`These ACL tokens from before Consul 1.4 stop working with ${version}: ${legacy.tokens}`;
}

/** Returns the blocker for a plan that would disable legacy tokens; null if there are none. */
export function legacyBlocker(legacy: LegacyTokens): PlanIssue | null {
  const message = legacyTokensText(legacy);
  if (message === null) return null;
  return {
    severity: 'blocker',
    code: 'legacy-tokens',
    message,
    hint:
      'problem' in legacy
        ? msg`Fix this and plan again.`
        : msg`Delete unused tokens, and attach policies to the others, which keep their secrets: consul acl token update -id ID -upgrade-legacy -policy-name POLICY. See https://developer.hashicorp.com/consul/docs/secure/acl/legacy`,
  };
}
