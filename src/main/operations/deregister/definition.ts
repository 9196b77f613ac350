/** Removes a stale service instance at the agent that owns it. Removed from the catalog alone, it would come back. */

import { WRITE_TOKEN } from '../../../shared/desired/index.js';
import { RaftyardError } from '../../../shared/errors.js';
import { ifManaged, msg, suggest } from '../../../shared/text/index.js';
import { locateNode } from '../../../shared/topology/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import { mappedContainers } from '../../capabilities/registrar/containers.js';
import { withdraw } from '../../capabilities/registrar/withdraw.js';
import { requireManagementToken } from '../../engine/access/management.js';
import { queryAgent } from '../../engine/access/ssh.js';
import { verifiedAgent } from '../../engine/agents/verified-agent.js';
import { OperationRecord } from '../../engine/runner/recorded.js';
import type { HostConnection } from '../../host/types.js';
import type { ClusterOperations } from '../cluster.js';

export interface InstanceRequest {
  readonly node: string;
  /** The instance's ID. */
  readonly id: string;
}

/** Refuses an instance of Consul itself or of the document. @throws RaftyardError usage */
export function refuseDeclared(topology: Topology, { node, id }: InstanceRequest): void {
  if (id.toLowerCase() === 'consul')
    throw new RaftyardError(
      'usage',
      msg`the consul service belongs to the Consul servers and cannot be removed`,
    );
  if (locateNode(topology, node).node.services?.some((service) => service.id === id) === true)
    throw new RaftyardError('usage', msg`${id} is a service of ${node} in the document`, {
      hint: ifManaged(
        msg`Remove it from the document, and apply.`,
        msg`Remove it from the document and from the agent’s configuration, then run consul reload.`,
      ),
    });
}

/** Refuses an instance that the registrar would register again at once. @throws RaftyardError usage */
export async function refuseProvided(
  topology: Topology,
  { node, id }: InstanceRequest,
  connection: HostConnection,
): Promise<void> {
  if (topology.registerContainers === undefined) return;
  const containers = await mappedContainers(topology, node, connection);
  const owner = containers.find(({ services }) => services.some(({ ID }) => ID === id));
  if (owner === undefined) return;
  throw new RaftyardError('usage', msg`the running container ${owner.name} provides ${id}`, {
    hint: msg`Stop the container, or remove the instance from DNS with maintenance mode${suggest('maintenance')}.`,
  });
}

/**
 * Deregisters an instance at its agent and in the catalog, and records that in the history. The caller confirms first.
 * @returns whether the node had it
 * @throws RaftyardError usage if the document or a running container provides it; secrets-needed, cancelled, consul-api
 */
export async function removeInstance(
  cluster: ClusterOperations,
  topology: Topology,
  request: InstanceRequest,
  signal: AbortSignal,
): Promise<{ readonly removed: boolean }> {
  const { node, id } = request;
  const place = locateNode(topology, node);
  refuseDeclared(topology, request);
  const title = msg`Deregister ${id} on ${node}`;
  await cluster.confirmProduction(topology, [title]);
  const kept = await cluster.secrets.forQueries(topology);
  const secrets = topology.secure.acl ? requireManagementToken(topology, kept) : undefined;
  return await cluster.connections.use(topology, signal, async (context) => {
    const record = new OperationRecord(topology, context, 'deregister', title);
    const found = await queryAgent(topology, { node }, context, async (asked) => {
      await refuseProvided(topology, request, asked.connection);
      const api = verifiedAgent(asked.connection, asked, secrets, WRITE_TOKEN, signal);
      return await withdraw(api, node, (one) => one.id === id);
    });
    if (found.length > 0) await record.endOn('done', [place.host.name]);
    return { removed: found.length > 0 };
  });
}
