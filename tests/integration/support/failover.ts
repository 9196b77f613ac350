/** Without a registry or a current `coredns` in PATH, the hosts run CoreDNS 1.8, which has no failover. */
import { resolverName } from '../../../src/shared/capabilities/dns/desired/resolver.js';
import type { Topology } from '../../../src/shared/topology/types.js';
import { onRented } from './rented.js';

/** Returns whether a host's resolver can replace a failed answer with that of another agent, or with a last answer. */
export async function hasFailover({ id }: Topology, host: string, run = onRented): Promise<boolean> {
  const environment = await run(host, `docker inspect -f '{{.Config.Env}}' ${resolverName(id)}`);
  return !environment.includes('RAFTYARD_FAILOVER=');
}
