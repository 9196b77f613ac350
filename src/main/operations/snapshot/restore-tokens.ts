/** Carries Raftyard's ACL tokens across a restore, which replaces all tokens with those of the snapshot. */

import { randomUUID } from 'node:crypto';
import { hooks } from '../../../shared/capabilities/contract/index.js';
import { isTemporary } from '../../../shared/consul/temporary-token.js';
import { DESIRED_PARTS } from '../../../shared/desired/capabilities.js';
import {
  type AclPolicy,
  aclObjects,
  MANAGEMENT_DESCRIPTION,
  MANAGEMENT_TOKEN,
  PROMETHEUS_POLICY,
  REPLACED,
} from '../../../shared/desired/index.js';
import { RaftyardError } from '../../../shared/errors.js';
import { OUTDATED_STORE } from '../../../shared/plan/security/token-state.js';
import { msg } from '../../../shared/text/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import type { ConsulApi } from '../../consul/client.js';
import { withoutDanglingLinks, withPermissionsOf } from '../../engine/acl/additions.js';
import {
  earlierManagement,
  type ListedToken,
  listTokens,
  readInventory,
  tokenNamer,
} from '../../engine/acl/inventory.js';
import { acceptedManagement } from '../../engine/acl/outdated.js';
import { type RevivedToken, revokeAgain } from '../../engine/acl/revived.js';
import { isRevoked, type RevokedTokens } from '../../engine/acl/revoked.js';
import {
  allowAnonymousDns,
  putPolicies,
  putToken,
  scrapeToken,
  type WantedToken,
} from '../../engine/acl/write.js';
import { retryUntilReady } from '../../engine/apply/context.js';
import { type AgentAccess, allowBootstrap } from '../../engine/apply/steps/acl.js';
import { forgetAccepted } from '../../engine/secrets/accepted.js';
import type { ClusterSecrets } from '../../engine/secrets/index.js';
import { isDerivedAccessor } from '../../engine/secrets/tokens.js';

/** The tokens and policies that must exist after a restore. */
export interface PreservedAcls {
  readonly policies: readonly AclPolicy[];
  readonly tokens: readonly WantedToken[];
}

/**
 * Returns the tokens of the store, and the one of Prometheus. The running cluster takes precedence over the document, which may have edits
 * that are not applied yet.
 * @throws RaftyardError secrets-needed if the store is older than the cluster's tokens; consul-api, and connection errors
 */
export async function tokensToPreserve(
  api: ConsulApi,
  topology: Topology,
  secrets: ClusterSecrets,
  revoked: RevokedTokens,
): Promise<PreservedAcls> {
  const live = await readInventory(api, secrets, await acceptedManagement(api));
  const wanted = aclObjects(topology);
  const unknown = wanted.tokens
    .map(({ secret: name }) => name)
    .filter((name) => {
      const secret = live.tokens.get(name)?.secret;
      // A revoked token is not newer than the store's: an earlier restore has brought it back.
      return secret !== undefined && secret !== secrets.token(name) && !isRevoked(revoked, secret);
    });
  if (unknown.length > 0 && !secrets.tokensAhead)
    throw new RaftyardError('secrets-needed', OUTDATED_STORE.tokens(unknown), { hint: OUTDATED_STORE.hint });
  const policies = new Map([...wanted.policies, ...live.policies].map((policy) => [policy.name, policy]));
  const tokens = new Map<string, WantedToken>();
  for (const { secret: name, ...token } of wanted.tokens)
    if (secrets.has(name)) tokens.set(name, { ...token, name, secret: secrets.value(name) });
  for (const [name, { secret, description, policies: granted }] of live.tokens)
    if (name === PROMETHEUS_POLICY.name) tokens.set(name, scrapeToken(secret));
    else if (secrets.has(name) && !tokens.has(name))
      tokens.set(name, {
        name,
        secret: secrets.value(name),
        description,
        policies: granted.filter((policy) => policies.has(policy)),
      });
  if (tokens.has(PROMETHEUS_POLICY.name)) policies.set(PROMETHEUS_POLICY.name, PROMETHEUS_POLICY);
  const used = new Set([...tokens.values()].flatMap((token) => token.policies));
  const nodeless = ({ name }: AclPolicy): boolean =>
    ['raftyard-agent-', ...hooks(DESIRED_PARTS, 'nodePolicyPrefix')].some((prefix) =>
      name.startsWith(prefix),
    ) && !used.has(name);
  return {
    policies: [...policies.values()].filter((one) => !nodeless(one)),
    tokens: [...tokens.values()].map((token) => withPermissionsOf(token, live.tokens.get(token.name))),
  };
}

const hasOwner = (policy: string): boolean =>
  hooks(DESIRED_PARTS, 'overlappingTokens').some(({ ownerOfPolicy }) => ownerOfPolicy(policy) !== undefined);

/** Returns the API of one server with a token. */
export type ApiWith = (token: () => string) => ConsulApi;

/**
 * Makes the stored management token valid in a state that does not have it, by an ACL reset. The token keeps its secret, so that recovery
 * kits stay current. Before 1.15 Consul chooses the secret: that token then creates ours, and is revoked with the earlier ones.
 */
async function regainManagement(reach: AgentAccess, apiWith: ApiWith, secret: string): Promise<void> {
  const api = apiWith(() => secret);
  let chosen: string | undefined;
  await retryUntilReady(reach, async () => {
    if ((await api.aclSelf()) === null && chosen === undefined) {
      let answer = await api.aclBootstrap(secret);
      if ('resetIndex' in answer) {
        await allowBootstrap(reach, await api.leader(), answer.resetIndex);
        answer = await api.aclBootstrap(secret);
      }
      if ('token' in answer) chosen = answer.token;
    }
    const first = apiWith(() => chosen ?? secret);
    const self = await first.aclSelf();
    if (self === null)
      throw new RaftyardError('consul-api', msg`Consul does not allow a new management token yet`, {
        retryable: true,
      });
    const named = { description: MANAGEMENT_DESCRIPTION, policies: self.policies };
    await first.aclPutToken({ ...named, accessor: self.accessor }, true);
    if ((await api.aclSelf()) === null)
      await first.aclPutToken({ ...named, accessor: randomUUID(), secret }, false);
  });
}

/** How a snapshot relates to the cluster. */
interface Origin {
  /** It may have tokens that Raftyard created under another cluster ID. */
  readonly otherCluster: boolean;
  /** It has the stored management token, so no reset has followed it. */
  readonly hasManagement: boolean;
}

/** Returns whether Raftyard created a token, other than a management token. A temporary one may have been revoked since the snapshot. */
const isOwn = ({ name, accessor, description }: ListedToken, otherCluster: boolean): boolean =>
  name !== undefined ||
  isTemporary({ description }) ||
  (otherCluster && description.startsWith('Raftyard: ') && isDerivedAccessor(accessor));

/**
 * Returns whether a token is the snapshot's Prometheus token, and stays valid. Only Consul stores it, so a rebuilt cluster has none. If the
 * management token has changed since the snapshot, a reset may have revoked it.
 */
const isKeptScrapeToken = (
  { name, description }: ListedToken,
  carried: PreservedAcls,
  hasManagement: boolean,
): boolean =>
  description === PROMETHEUS_POLICY.description &&
  !carried.tokens.some((token) => token.name === PROMETHEUS_POLICY.name) &&
  (hasManagement || name === undefined);

/** Returns a test for whether {@link restoreTokens} revokes a token of the snapshot whose secret is not a current one. */
export function revokedByRestore(
  secrets: ClusterSecrets,
  carried: PreservedAcls,
  origin: Origin,
): (token: Omit<ListedToken, 'name'>) => boolean {
  const withName = tokenNamer(secrets);
  return (archived) => {
    const token = withName(archived);
    return (
      token.description === MANAGEMENT_DESCRIPTION ||
      (isOwn(token, origin.otherCluster) && !isKeptScrapeToken(token, carried, origin.hasManagement))
    );
  };
}

/**
 * Makes Raftyard's valid tokens exactly the carried ones. User-created tokens stay as in the snapshot, unless they were revoked.
 * @param otherCluster the snapshot may have tokens that Raftyard created under another cluster ID
 * @param revocations `seen` receives the revoked tokens that the snapshot brought back
 * @returns whether the snapshot had the stored management token
 * @throws RaftyardError consul-api, command-failed, and connection errors
 */
export async function restoreTokens(
  reach: AgentAccess,
  apiWith: ApiWith,
  secrets: ClusterSecrets,
  carried: PreservedAcls,
  otherCluster: boolean,
  { revoked, seen }: { readonly revoked: RevokedTokens; readonly seen: Map<string, RevivedToken> },
): Promise<boolean> {
  const management = secrets.value(MANAGEMENT_TOKEN);
  const api = apiWith(() => management);
  let known = false;
  await retryUntilReady(reach, async () => {
    known = (await api.aclSelf()) !== null;
  });
  if (!known) await regainManagement(reach, apiWith, management);
  await retryUntilReady(reach, () => revokeAgain(api, revoked, false, seen));
  // An outdated store still has the tokens of an application or a node that someone else has removed.
  const valid = carried.tokens.filter(({ secret }) => !isRevoked(revoked, secret));
  const tokens = new Map(valid.map((token) => [token.name, token]));
  const isKept = (token: ListedToken): boolean => isKeptScrapeToken(token, carried, known);
  const unwanted = (token: ListedToken): boolean =>
    isOwn(token, otherCluster) && (token.name === undefined || !(tokens.has(token.name) || isKept(token)));
  await retryUntilReady(reach, async () => {
    const all = await listTokens(api, secrets);
    await putPolicies(api, carried.policies);
    await allowAnonymousDns(api, secrets.topology);
    for (const token of [...earlierManagement(all, await acceptedManagement(api)), ...all.filter(unwanted)]) {
      if (isKept(token)) {
        const found = await api.aclToken(token.accessor);
        if (found !== null) tokens.set(PROMETHEUS_POLICY.name, scrapeToken(found.secret));
      }
      await api.aclDeleteToken(token.accessor);
    }
    // An application's previous token may be the snapshot's current one.
    const previousFirst = [...tokens.values()].toSorted(
      (a, b) => Number(b.description.endsWith(REPLACED)) - Number(a.description.endsWith(REPLACED)),
    );
    for (const token of await withoutDanglingLinks(api, previousFirst))
      await putToken(api, secrets.clusterId, token);
    for (const [name, id] of Object.entries(await api.aclPolicies()))
      if (hasOwner(name) && !carried.policies.some((one) => one.name === name)) await api.aclDeletePolicy(id);
  });
  forgetAccepted(secrets);
  await secrets.setTokensAhead(false);
  return known;
}
