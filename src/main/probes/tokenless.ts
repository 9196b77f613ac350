/**
 * Reads whether a datacenter's ACLs are still as Consul creates them. That tells servers without their data from an outdated token.
 *
 * With ACLs, servers that restart empty hide their Raft index, so that cannot show the loss.
 */

import { randomUUID } from 'node:crypto';
import type { Topology } from '../../shared/topology/types.js';
import { type ConsulApiOptions, consulApi } from '../consul/client.js';
import { UnknownToken } from '../consul/refusals.js';
import type { HostConnection } from '../host/types.js';

/** The anonymous token has this fixed secret: https://developer.hashicorp.com/consul/docs/secure/acl/token#anonymous-token */
const ANONYMOUS_SECRET = 'anonymous';

/**
 * Raftyard gives the anonymous token a policy before ACLs deny anything, so an unchanged one is not of its data. An adopted cluster keeps
 * its own anonymous token, so there the only proof is Consul's answer to an unknown token, which older versions do not give.
 * @param options.container that of a server of the primary datacenter that has a leader
 * @throws RaftyardError consul-api, and connection errors
 */
export async function isTokenless(
  connection: HostConnection,
  { keptSecurity }: Topology,
  options: Pick<ConsulApiOptions, 'container' | 'signal'>,
): Promise<boolean> {
  const apiWith = (token: string) => consulApi(connection, { ...options, token: () => token });
  if (!keptSecurity?.anonymousAccess) return await apiWith(ANONYMOUS_SECRET).aclSelfIsBlank();
  try {
    await apiWith(randomUUID()).self();
    return false;
  } catch (error) {
    if (error instanceof UnknownToken) return error.isUnbootstrapped;
    throw error;
  }
}
