/** The checks that a step makes on the host before it deletes something, whatever its plan says. */

import type Docker from 'dockerode';
import { backupContainerName, CLUSTER_LABEL, isOwnVolume } from '../../../../shared/desired/labels.js';
import { RaftyardError } from '../../../../shared/errors.js';
import { msg } from '../../../../shared/text/index.js';
import { orNull } from '../../../host/docker/errors.js';
import { nameOf } from '../../../host/docker/name.js';
import type { StepContext } from '../context.js';

export async function volumeOwner(
  docker: Docker,
  clusterId: string,
  name: string,
): Promise<'cluster' | 'other' | 'absent'> {
  const found = await orNull(docker.getVolume(name).inspect());
  if (found === null) return 'absent';
  return isOwnVolume(clusterId, name, found.Labels) ? 'cluster' : 'other';
}

export const notOurs = (name: string, host: string): RaftyardError =>
  new RaftyardError('conflict', msg`${name} does not belong to this cluster, and was not changed`, {
    host,
    hint: msg`Plan again.`,
  });

/**
 * Refuses a container that is not the cluster's. An adopted one has no label, and is known by the name that it
 * got when it was replaced.
 * @param successor the name of the container that replaces it
 * @throws RaftyardError conflict
 */
export function requireOwnContainer(
  { connection, topology }: Pick<StepContext, 'connection' | 'topology'>,
  container: Docker.ContainerInspectInfo,
  successor?: string,
): void {
  const name = nameOf(container);
  const owner = container.Config.Labels?.[CLUSTER_LABEL];
  const isReplaced = successor !== undefined && name === backupContainerName(successor);
  const isOurs = owner === undefined ? isReplaced : owner === topology.id;
  if (!isOurs) throw notOurs(name, connection.host.name);
}
