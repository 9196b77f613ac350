/** Issues about tokens that someone else created or changed. */

import { currentOverlappingToken } from '../../desired/acl.js';
import { formerToken, PROMETHEUS_POLICY, secretPlaceholder } from '../../desired/index.js';
import { msg } from '../../text/index.js';
import type { TokenFacts } from '../acl-facts.js';
import type { PlanBuilder } from '../builder.js';
import type { Draft } from '../draft.js';
import { tokensSeen } from './seen.js';
import { wantedAcls } from './token-state.js';

/** Asks before these tokens are revoked if the secret store never had them: another computer created them, probably from a newer document. */
export function confirmUnknownTokens(
  builder: PlanBuilder,
  { facts, options: { secrets } }: Draft,
  names: readonly string[],
): void {
  const found = tokensSeen(facts);
  const isReplaced = (name: string): boolean =>
    currentOverlappingToken(name) === undefined && name.endsWith(formerToken(''));
  // An interrupted change from this computer leaves the store with another secret than Consul.
  const isRenewed = (name: string): boolean =>
    found?.storeAhead === true && secrets?.digest(secretPlaceholder(name)) !== undefined;
  const unknown = names.filter(
    (name) => found?.tokens[name]?.stored === false && !isReplaced(name) && !isRenewed(name),
  );
  if (unknown.length === 0) return;
  builder.issue({
    severity: 'confirm',
    code: 'unknown-token',
    scope: unknown,
    message: msg`Tokens that another computer created are revoked, and whatever uses them loses its access: ${unknown}`,
    hint: msg`Your secret store does not have them. Check that your document has your colleagues’ changes.`,
  });
}

/**
 * Warns that a reset drops what users attached to Raftyard's tokens. Whoever had an exposed token may have attached it.
 * @param found undefined if the tokens cannot be read
 */
export function reportDroppedAdditions(
  builder: PlanBuilder,
  draft: Draft,
  found: TokenFacts | undefined,
): void {
  const own = [
    ...wantedAcls(draft).tokens,
    { secret: PROMETHEUS_POLICY.name, policies: [PROMETHEUS_POLICY.name] },
  ];
  const dropped = own.flatMap(({ secret, policies }) => {
    const { policies: attached = [], links = [] } = found?.tokens[secret] ?? {};
    const added = [
      ...attached.filter((name) => !policies.includes(name)).map((name) => `policy-name=${name}`),
      ...links,
    ];
    return added.length === 0 ? [] : [msg`${secret} (${added})`];
  });
  if (found !== undefined && dropped.length === 0) return;
  builder.issue({
    severity: found === undefined ? 'note' : 'warning',
    code: 'token-additions-dropped',
    message:
      found === undefined
        ? msg`The new tokens do not get any policies, roles or identities that were added to the old ones`
        : msg`The new tokens do not get the policies, roles and identities that were added to the old ones: ${dropped}`,
    hint: msg`Attach those that you trust again with consul acl token update.`,
  });
}
