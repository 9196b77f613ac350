/** Deregisters service instances of a node. */
import type { ConsulApi } from '../../consul/client.js';
import type { NodeInstance } from '../../consul/instances.js';

/**
 * Removes the matching instances from a node's agent, and then those that the catalog still has: an agent before 1.15 cannot remove an
 * instance whose token was revoked or has lost its rights.
 * @param api of the node's own agent, with a token that can write these services
 * @returns the IDs of the instances that were found
 * @throws RaftyardError consul-api, and connection errors
 */
export async function withdraw(
  api: ConsulApi,
  node: string,
  matches: (instance: NodeInstance) => boolean,
): Promise<readonly string[]> {
  const local = (await api.agentInstances()).filter(matches).map(({ id }) => id);
  for (const id of local) await api.deregisterAtAgent(id);
  const left = (await api.catalogInstances(node)).filter(matches).map(({ id }) => id);
  for (const id of left) await api.deregisterInCatalog(node, id);
  return [...new Set([...local, ...left])];
}
