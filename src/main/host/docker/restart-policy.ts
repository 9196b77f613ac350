import type Docker from 'dockerode';
import { retry } from '../../lib/wait.js';
import { dockerStatus } from './errors.js';

const isTransient = (error: unknown): boolean =>
  dockerStatus(error) === 500 && String(error).includes('Cannot update container');

/**
 * Sets a container's restart policy. Docker refuses that between the exit of its process and noticing it, where a crashing agent often is.
 * @throws Docker's error
 */
export async function setRestartPolicy(
  container: Pick<Docker.Container, 'update'>,
  policy: Docker.HostRestartPolicy,
): Promise<void> {
  await retry({ everyMs: 100, withinMs: 15_000, isTransient }, () =>
    container.update({ RestartPolicy: policy }),
  );
}
