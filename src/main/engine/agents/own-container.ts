/** Finds a node's container and verifies that it belongs to the cluster. */

import type Docker from 'dockerode';
import { offersOf } from '../../../shared/availability.js';
import { CLUSTER_LABEL, NODE_LABEL } from '../../../shared/desired/labels.js';
import { statePath } from '../../../shared/desired/paths.js';
import { RaftyardError } from '../../../shared/errors.js';
import { notManaged } from '../../../shared/plan/not-managed.js';
import { msg, suggest } from '../../../shared/text/index.js';
import { locateNode } from '../../../shared/topology/index.js';
import type { Node, Topology } from '../../../shared/topology/types.js';
import { dockerError, dockerStatus } from '../../host/docker/errors.js';
import type { HostConnection } from '../../host/types.js';
import { readState } from '../state/state-file.js';

/** @throws RaftyardError conflict if Raftyard only watches this node */
export function requireManaged(topology: Topology, name: string): void {
  const { host } = locateNode(topology, name);
  if (offersOf(topology, name).agent) return;
  const { message, hint } = notManaged(topology, [name]);
  throw new RaftyardError('conflict', message, { host: host.name, hint });
}

async function isAdopted(connection: HostConnection, topology: Topology, node: Node): Promise<boolean> {
  const state = await readState(connection, statePath(topology.workdir));
  return state?.adopted === true && state.clusterId === topology.id && state.node === node.name;
}

interface Found {
  readonly container: Docker.Container;
  readonly info: Docker.ContainerInspectInfo;
}

/** Returns the container with the node's container name, managed or not. @throws RaftyardError conflict if it is missing; docker-* */
export async function namedContainer(connection: HostConnection, node: Node): Promise<Found> {
  const docker = await connection.docker();
  const container = docker.getContainer(node.container);
  const host = connection.host.name;
  let info: Docker.ContainerInspectInfo;
  try {
    info = await container.inspect();
  } catch (error) {
    if (dockerStatus(error) !== 404) throw dockerError(host, msg`cannot inspect ${node.container}`, error);
    throw new RaftyardError('conflict', msg`there is no container ${node.container}`, {
      host,
      hint: msg`Apply the document to create the container${suggest('apply')}.`,
    });
  }
  return { container: docker.getContainer(info.Id), info };
}

export async function isOwn(
  connection: HostConnection,
  topology: Topology,
  node: Node,
  { Config }: Found['info'],
): Promise<boolean> {
  const labels = Config.Labels ?? {};
  return (
    (labels[CLUSTER_LABEL] === topology.id && labels[NODE_LABEL] === node.name) ||
    (await isAdopted(connection, topology, node))
  );
}

/**
 * Returns the node's container if Raftyard created it (it has our labels) or adopted it (recorded on its host).
 * @throws RaftyardError conflict if it is missing or not this cluster's; docker-*
 */
export async function ownContainer(
  connection: HostConnection,
  topology: Topology,
  node: Node,
): Promise<Found> {
  requireManaged(topology, node.name);
  const found = await namedContainer(connection, node);
  if (!(await isOwn(connection, topology, node, found.info)))
    throw new RaftyardError(
      'conflict',
      msg`the container ${node.container} does not belong to this cluster`,
      {
        host: connection.host.name,
        hint: msg`Adopt it with a plan first, or give the node another container name.`,
      },
    );
  return found;
}
