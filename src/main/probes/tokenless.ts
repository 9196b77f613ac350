/** Reads whether a datacenter's ACLs are still as Consul creates them. That tells servers without their data from an outdated token. */

import type { Topology } from '../../shared/topology/types.js';
import { type ConsulApiOptions, consulApi } from '../consul/client.js';
import type { HostConnection } from '../host/types.js';

/** The anonymous token has this fixed secret: https://developer.hashicorp.com/consul/docs/secure/acl/token#anonymous-token */
const ANONYMOUS_SECRET = 'anonymous';

/**
 * Raftyard gives the anonymous token a policy before ACLs deny anything, so an unchanged one is not of its data. Only newer versions of
 * Consul say themselves that ACLs are not bootstrapped.
 * @param options.container that of a server of the primary datacenter that has a leader
 * @throws RaftyardError consul-api, and connection errors
 */
export async function isTokenless(
  connection: HostConnection,
  { keptSecurity }: Topology,
  options: Pick<ConsulApiOptions, 'container' | 'signal'>,
): Promise<boolean> {
  if (keptSecurity?.anonymousAccess) return false;
  return await consulApi(connection, { ...options, token: () => ANONYMOUS_SECRET }).aclSelfIsBlank();
}
