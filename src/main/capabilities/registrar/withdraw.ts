/** Deregisters service instances of a node. */
import { containerOfService } from '../../../shared/capabilities/registrar/labels/ownership.js';
import type { ConsulApi } from '../../consul/client.js';
import type { NodeInstance } from '../../consul/instances.js';

/**
 * Removes the matching instances from a node's agent, and then those that the catalog still has: an agent before 1.15 cannot remove an
 * instance whose token was revoked or has lost its permissions.
 * @param api of the node's own agent, with a token that can write these services
 * @param onChange is called before an instance is removed
 * @returns the IDs of the instances that were found
 * @throws RaftyardError consul-api, and connection errors
 */
export async function withdraw(
  api: ConsulApi,
  node: string,
  matches: (instance: NodeInstance) => boolean,
  onChange?: () => void,
): Promise<readonly string[]> {
  const local = (await api.agentInstances()).filter(matches).map(({ id }) => id);
  if (local.length > 0) onChange?.();
  for (const id of local) await api.deregisterAtAgent(id);
  const left = (await api.catalogInstances(node)).filter(matches).map(({ id }) => id);
  if (left.length > 0) onChange?.();
  for (const id of left) await api.deregisterInCatalog(node, id);
  return [...new Set([...local, ...left])];
}

/**
 * Removes the registrar's instances that a restored catalog has and the node's agent does not. With ACLs, an agent before 1.15 cannot: it
 * no longer knows the token that registered them.
 * @throws RaftyardError consul-api, and connection errors
 */
export async function withdrawRestored(api: ConsulApi, node: string): Promise<void> {
  const listed = (await api.catalogInstances(node)).filter(
    ({ meta }) => containerOfService(meta) !== undefined,
  );
  if (listed.length === 0) return;
  const local = new Set((await api.agentInstances()).map(({ id }) => id));
  for (const { id } of listed) if (!local.has(id)) await api.deregisterInCatalog(node, id);
}
