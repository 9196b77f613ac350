/** Runs one command in a temporary container. */
import type Docker from 'dockerode';
import { RaftyardError } from '../../../../shared/errors.js';
import { msg } from '../../../../shared/text/index.js';
import { logOf } from '../../../probes/container/log.js';
import { pollInStep, type StepContext } from '../context.js';

const ENDED = { everyMs: 100, withinMs: 120_000 };

/**
 * Returns the exit code and the output of a container, and removes it.
 * @param what names the command in errors
 * @param prepare runs before the container starts
 * @throws RaftyardError timeout; Docker's errors
 */
export async function runOneOff(
  context: StepContext,
  what: string,
  options: Docker.ContainerCreateOptions & { readonly name: string },
  prepare?: (container: Docker.Container) => Promise<unknown>,
): Promise<{ readonly code: number; readonly output: string }> {
  const docker = await context.connection.docker();
  const remove = (): Promise<unknown> =>
    docker
      .getContainer(options.name)
      .remove({ force: true, v: true })
      .catch(() => undefined);
  // A run that was killed may have left one.
  await remove();
  try {
    // The engine's own log driver may not be readable.
    const HostConfig = { ...options.HostConfig, LogConfig: { Type: 'json-file', Config: {} } };
    const container = await docker.createContainer({ ...options, HostConfig });
    await prepare?.(container);
    await container.start();
    const { State } = await pollInStep(
      context,
      ENDED,
      () => container.inspect(),
      (info) => !info.State.Running,
    );
    if (State.Running)
      throw new RaftyardError('timeout', msg`${what} did not finish`, {
        host: context.connection.host.name,
        retryable: true,
      });
    return { code: State.ExitCode, output: await logOf(container) };
  } finally {
    await remove();
  }
}
