/** Creates and revokes temporary ACL tokens. They are not stored on this computer, and no plan counts them. */

import { randomUUID } from 'node:crypto';
import { offersOf } from '../../../shared/availability.js';
import { type TemporaryToken, temporaryDescription } from '../../../shared/consul/temporary-token.js';
import { primaryDatacenter } from '../../../shared/desired/index.js';
import { RaftyardError } from '../../../shared/errors.js';
import { TOKEN_TTL } from '../../../shared/operations/token/index.js';
import { msg } from '../../../shared/text/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import type { ConsulApi } from '../../consul/client.js';
import { isDenied } from '../../consul/reading.js';
import { selfIfAllowed } from '../../engine/access/connected-agent.js';
import { openCluster } from '../../engine/access/index.js';
import { queryWithManagementToken } from '../../engine/access/management.js';
import type { ClusterSecrets } from '../../engine/secrets/index.js';
import type { UseCaseContext } from '../../engine/types.js';

/** Consul's built-in policy that allows everything. */
export const GLOBAL_MANAGEMENT = 'global-management';

const REVOKE_MS = 20_000;

interface TokenRequest {
  readonly policies: readonly string[];
  readonly ttlMs: number;
}

async function createOn(api: ConsulApi, host: string, holder: string, { policies, ttlMs }: TokenRequest) {
  const [accessor, token] = [randomUUID(), randomUUID()];
  const description = temporaryDescription(holder);
  const expiresAt = await api.aclCreateExpiring({ accessor, secret: token, description, policies }, ttlMs);
  if (expiresAt !== null) return { created: { token, accessor, expiresAt }, host };
  await api.aclDeleteToken(accessor);
  throw new RaftyardError('consul-api', msg`expiring tokens require Consul 1.5 or later`, { host });
}

const withoutAcls = (cluster: string): RaftyardError =>
  new RaftyardError('usage', msg`ACLs are not enabled in ${cluster}`, {
    hint: msg`Without ACLs, Consul needs no token.`,
  });

/** Creates a token with the one that the document refers to. */
export const createWithOwnToken = (topology: Topology, context: UseCaseContext, request: TokenRequest) =>
  openCluster(topology, context).query({}, async ({ api, host }) => {
    const self = await selfIfAllowed(api);
    if (self !== null && self.acl?.enabled !== true) throw withoutAcls(topology.name);
    return await createOn(api, host, context.holder, request).catch((cause: unknown) => {
      if (!isDenied(cause)) throw cause;
      throw new RaftyardError('blocked', msg`the token of this connection may not create tokens`, {
        hint: msg`Use a token with acl = "write".`,
        cause,
      });
    });
  });

/**
 * Creates a token that is valid in all datacenters.
 * @returns the token, and the host of the queried server
 * @throws RaftyardError consul-api, and connection errors
 */
export function createTemporaryToken(
  topology: Topology,
  context: UseCaseContext,
  secrets: ClusterSecrets,
  request: TokenRequest,
): Promise<{ readonly created: TemporaryToken; readonly host: string }> {
  const datacenter = primaryDatacenter(topology);
  return queryWithManagementToken(topology, { datacenter }, context, secrets, ({ api, asked }) =>
    createOn(api, asked.host, context.holder, request),
  );
}

/** Deletes a temporary token, also after a cancellation. @returns false if that failed: it is then valid until it expires */
export function revokeTemporaryToken(
  topology: Topology,
  { connector }: UseCaseContext,
  secrets: ClusterSecrets,
  { accessor }: TemporaryToken,
): Promise<boolean> {
  const context = { connector, signal: AbortSignal.timeout(REVOKE_MS) };
  return queryWithManagementToken(
    topology,
    { datacenter: primaryDatacenter(topology) },
    context,
    secrets,
    async ({ api }) => {
      if ((await api.aclToken(accessor)) !== null) await api.aclDeleteToken(accessor);
      return true;
    },
  ).catch(() => false);
}

/** Checks that a cluster can have a token with this lifetime. @throws RaftyardError usage */
export function checkTokenRequest(topology: Topology, ttlMs: number): void {
  const { name, secure, hosts } = topology;
  if (!(ttlMs >= TOKEN_TTL.minMs && ttlMs <= TOKEN_TTL.maxMs))
    throw new RaftyardError('usage', msg`a token’s lifetime must be between 1m and 24h`, {
      hint: msg`Include a unit, such as 15m or 8h.`,
    });
  if (offersOf(topology).agents && !secure.acl && hosts.every(({ token }) => token === undefined))
    throw withoutAcls(name);
}
