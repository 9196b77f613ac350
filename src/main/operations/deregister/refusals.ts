/** Refuses to deregister an instance that would be registered again. */

import { RaftyardError } from '../../../shared/errors.js';
import { ifManaged, msg, suggest } from '../../../shared/text/index.js';
import { locateNode } from '../../../shared/topology/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import { mappedContainers } from '../../capabilities/registrar/containers.js';
import type { HostConnection } from '../../host/types.js';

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
