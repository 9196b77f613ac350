/** Finds the revoked tokens that Consul has again, and revokes them again. */
import PQueue from 'p-queue';
import { cleanField } from '../../../shared/clean.js';
import { MANAGEMENT_DESCRIPTION } from '../../../shared/desired/index.js';
import { otherTokensText } from '../../../shared/plan/security/exposed-access.js';
import { type Message, msg, suggest } from '../../../shared/text/index.js';
import type { ConsulApi, OtherDatacenter } from '../../consul/client.js';
import { INVENTORY_AT_ONCE } from './inventory.js';
import { isRevoked, type RevokedTokens } from './revoked.js';

export interface RevivedToken {
  readonly accessor: string;
  readonly description: string;
}

/**
 * Descriptions of the tokens whose accessor ID the list may lack. Consul creates the first two from a server's configuration, each time
 * with a new one. Source: agent/consul/leader.go
 */
const MANAGEMENT_TOKENS = ['Master Token', 'Initial Management Token', MANAGEMENT_DESCRIPTION];

/** `api` needs `acl:write`. @param only.local leaves out the tokens that a secondary datacenter replicates */
export async function findRevived(
  api: ConsulApi,
  revoked: RevokedTokens,
  only: { readonly local: boolean; readonly place?: OtherDatacenter | undefined },
): Promise<readonly RevivedToken[]> {
  if (revoked.size === 0) return [];
  const accessors = new Set(revoked.values());
  const listed = await api.aclTokenSecrets(only.place);
  const found = await new PQueue({ concurrency: INVENTORY_AT_ONCE }).addAll(
    listed.map(({ accessor, description, local, secret: inList }) => async () => {
      if (only.local && !local) return [];
      const isLikely =
        accessor !== '' && (accessors.has(accessor) || MANAGEMENT_TOKENS.includes(description));
      const secret = inList || (isLikely ? (await api.aclToken(accessor, only.place))?.secret : undefined);
      return secret !== undefined && isRevoked(revoked, secret)
        ? [{ accessor: cleanField(accessor, 36), description: cleanField(description, 200) }]
        : [];
    }),
  );
  return found.flat();
}

/**
 * Deletes the revoked tokens that a datacenter has again, except the one that `api` uses. Can be repeated after a failure.
 * @param api of a server in that datacenter: Consul does not forward the deletion of a local token
 * @param seen receives each token by its accessor ID, before it is deleted
 */
export async function revokeAgain(
  api: ConsulApi,
  revoked: RevokedTokens,
  isSecondary: boolean,
  seen: Map<string, RevivedToken>,
): Promise<void> {
  const revived = await findRevived(api, revoked, { local: isSecondary });
  const own = revived.length === 0 ? null : await api.aclSelf();
  const others = revived.filter(({ accessor }) => accessor !== own?.accessor);
  if (own !== null) seen.delete(own.accessor);
  for (const token of others) seen.set(token.accessor, token);
  for (const { accessor } of others) await api.aclDeleteToken(accessor);
}

/** Reports the exposure; nothing if there was none. */
export const revokedAgainNotes = (tokens: readonly RevivedToken[]): readonly Message[] =>
  tokens.length === 0
    ? []
    : [
        msg`These revoked tokens were valid again for a moment, and are now revoked again: ${otherTokensText(tokens)}. Whoever has one may have used it to read the current secrets, so replace all secrets${suggest('rotate-all')}.`,
      ];

export const OWN_TOKEN_REVOKED = msg`this computer’s management token was revoked too`;

export const uncheckedRevocations = (reason: Message): Message =>
  msg`Revoked tokens may be valid again, because they could not be checked: ${reason}. Check the cluster${suggest('status')}, and replace all secrets if it has one${suggest('rotate-all')}.`;
