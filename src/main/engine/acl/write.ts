/** Creates, replaces and deletes Raftyard's ACL tokens in Consul. Every function can be repeated after a failure. */

import { currentOverlappingToken } from '../../../shared/desired/acl.js';
import {
  type AclPolicy,
  DNS_POLICY,
  formerToken,
  PROMETHEUS_POLICY,
  REPLACED,
} from '../../../shared/desired/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import type { ConsulApi } from '../../consul/client.js';
import { forEachAtOnce } from '../../lib/concurrent.js';
import { accessorOf } from '../secrets/tokens.js';
import { grantMissing, type Permissions, withPermissionsOf } from './additions.js';
import { ANONYMOUS } from './inventory.js';
import { putOverlappingToken } from './overlapping.js';
import type { UntilDeleted } from './replication.js';
import type { Revoke } from './revoked.js';

export interface WantedToken extends Permissions {
  readonly name: string;
  readonly secret: string;
  readonly description: string;
}

/** Number of independent writes that are sent together. Each needs a verified connection. */
export const WRITES_AT_ONCE = 4;

/** Creates or updates policies. */
export async function putPolicies(api: ConsulApi, policies: readonly AclPolicy[]): Promise<void> {
  const ids = await api.aclPolicies();
  await forEachAtOnce(policies, WRITES_AT_ONCE, (policy) => api.aclPutPolicy(policy, ids[policy.name]));
}

/** Adds the DNS policy to the anonymous token, unless the cluster keeps the anonymous access that it was adopted with. */
export async function allowAnonymousDns(api: ConsulApi, { keptSecurity }: Topology): Promise<void> {
  if (keptSecurity?.anonymousAccess !== true) await api.aclGrant(ANONYMOUS, DNS_POLICY.name);
}

/** Returns a client that lists the tokens once and does not ask for absent ones, because Consul logs an error for each such request. */
export async function skippingAbsentTokens(api: ConsulApi): Promise<ConsulApi> {
  // The list can exceed the size limit of a response.
  const listed = await api.aclTokens().catch(() => undefined);
  if (listed === undefined) return api;
  const present = new Set(listed.map(({ accessor }) => accessor));
  return {
    ...api,
    aclToken: async (accessor) => (present.has(accessor) ? await api.aclToken(accessor) : null),
    aclPutToken: (token, exists) => {
      present.add(token.accessor);
      return api.aclPutToken(token, exists);
    },
  };
}

/** What becomes of a token that is replaced by one with another secret. */
interface Replacement {
  /** Its secret stays valid as {@link formerToken}, for an agent that still depends on it. */
  readonly keepFormer?: boolean;
  /** That secret, for a run that was interrupted between deleting the token and creating it under its other name. */
  readonly formerSecret?: string | null;
  /** The new token does not get the policies, roles and identities that users added to it. */
  readonly dropAdditions?: boolean;
  /** Called between the deletion and the creation. */
  readonly untilDeleted?: UntilDeleted;
  /** Deletes it, unless its secret stays valid. Without this, the deletion is not recorded. */
  readonly revoke?: Revoke;
}

/** Gives a token this secret and at least these permissions. A secret cannot be changed, so a token with another one is deleted first. */
export async function putToken(
  api: ConsulApi,
  clusterId: string,
  { name, ...wanted }: WantedToken,
  { keepFormer = false, formerSecret = null, dropAdditions = false, untilDeleted, revoke }: Replacement = {},
): Promise<void> {
  const remove = revoke ?? ((accessor: string) => api.aclDeleteToken(accessor));
  const current = currentOverlappingToken(name);
  if (current !== undefined)
    return await putOverlappingToken(api, clusterId, current, wanted, {
      dropAdditions,
      untilDeleted,
      remove,
    });
  const accessor = accessorOf(clusterId, name);
  const found = await api.aclToken(accessor);
  if (found?.secret === wanted.secret) return await grantMissing(api, found, wanted);
  const former = accessorOf(clusterId, formerToken(name));
  // After an interrupted run it exists already, with the secret that the agent has.
  const kept = keepFormer ? await api.aclToken(former) : null;
  const replaced = found ?? (formerSecret === null ? null : { ...wanted, secret: formerSecret });
  const staysValid = keepFormer && kept === null;
  if (found !== null) await (staysValid ? api.aclDeleteToken(accessor) : remove(accessor));
  if (staysValid && replaced !== null)
    await api.aclPutToken(
      { ...replaced, accessor: former, description: `${wanted.description}${REPLACED}` },
      false,
    );
  // Not earlier: replication itself may depend on the former token.
  if (found !== null) await untilDeleted?.([accessor]);
  await api.aclPutToken(
    { accessor, ...withPermissionsOf(wanted, dropAdditions ? null : (found ?? kept)) },
    false,
  );
}

/** Returns the token for Prometheus with this secret. Only Consul stores it. */
export const scrapeToken = (secret: string): WantedToken => ({
  name: PROMETHEUS_POLICY.name,
  secret,
  description: PROMETHEUS_POLICY.description,
  policies: [PROMETHEUS_POLICY.name],
});
