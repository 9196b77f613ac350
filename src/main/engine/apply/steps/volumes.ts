/** The step that deletes a data volume. */

import { foreignVolume } from '../../../../shared/plan/host/removal.js';
import { msg } from '../../../../shared/text/index.js';
import { dockerError, dockerStatus } from '../../../host/docker/errors.js';
import type { Action, StepContext } from '../context.js';
import type { StepResult } from '../scheduler.js';
import { volumeOwner } from './ownership.js';

/**
 * Deletes a volume of the cluster. Any other volume is kept and reported: a failure would leave the run unfinished
 * for as long as that volume exists.
 * @throws RaftyardError docker-failed
 */
export async function removeVolume(
  { name }: Pick<Action<'volume-remove'>, 'name'>,
  { connection, topology, apply }: StepContext,
): Promise<StepResult> {
  const host = connection.host.name;
  const docker = await connection.docker();
  try {
    const owner = await volumeOwner(docker, topology.id, name);
    if (owner === 'other') apply.notes?.push(foreignVolume(name, host));
    if (owner !== 'cluster') return 'skipped';
    await docker.getVolume(name).remove();
    return 'done';
  } catch (error) {
    if (dockerStatus(error) === 404) return 'skipped';
    throw dockerError(host, msg`cannot remove the volume ${name}`, error);
  }
}
