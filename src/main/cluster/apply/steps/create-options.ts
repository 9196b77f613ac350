/** The options with which an agent's container is created. */
import type Docker from 'dockerode';
import { FILE_LOG_DRIVERS } from '../../../../shared/desired/agent-config/log.js';
import { DOCKER_SOCKET, mountText } from '../../../../shared/desired/index.js';
import type { DesiredContainer } from '../../../../shared/desired/types.js';
import { RaftyardError } from '../../../../shared/errors.js';
import { msg } from '../../../../shared/text/index.js';
import type { StepContext } from '../context.js';

/** Returns the Engine API's options for the desired container, equivalent to the start script's `docker run`. */
export function createOptions(
  container: DesiredContainer,
  /** Group ID of the host's Docker socket, for a container that needs it. */
  dockerGroup?: string,
  /** The engine's log driver, for a container whose log is to be limited. */
  logDriver = '',
): Docker.ContainerCreateOptions {
  return {
    name: container.name,
    ...(container.dockerUser === undefined || dockerGroup === undefined
      ? {}
      : { User: `${container.dockerUser}:${dockerGroup}` }),
    Hostname: container.hostname,
    Image: container.image,
    Cmd: [...container.command],
    Env: [...container.env],
    Labels: { ...container.labels },
    HostConfig: {
      NetworkMode: container.networkMode,
      UsernsMode: container.usernsMode,
      RestartPolicy: { Name: container.restart, MaximumRetryCount: 0 },
      ...(container.logOptions !== undefined && FILE_LOG_DRIVERS.includes(logDriver)
        ? { LogConfig: { Type: logDriver, Config: { ...container.logOptions } } }
        : {}),
      Binds: container.mounts.map((mount) => mountText(mount)),
    },
  };
}

/** Returns the numeric group ID of the host's Docker socket: the image does not know the host's group names. */
async function dockerGroup({ connection }: StepContext): Promise<string> {
  const { stdout } = await connection.exec(['stat', '-c', '%g', DOCKER_SOCKET], { root: true });
  const group = stdout.trim();
  if (/^\d+$/.test(group)) return group;
  throw new RaftyardError('command-failed', msg`there is no Docker socket at ${DOCKER_SOCKET}`, {
    host: connection.host.name,
    hint: msg`Docker checks need it; use http, tcp or ttl checks on this host.`,
  });
}

/** Returns the options for the desired container on the step's host. */
export async function optionsOnHost(
  context: StepContext,
  desired: DesiredContainer,
): Promise<Docker.ContainerCreateOptions> {
  const docker = await context.connection.docker();
  const group = desired.dockerUser === undefined ? undefined : await dockerGroup(context);
  const engine: { readonly LoggingDriver?: string } =
    desired.logOptions === undefined ? {} : await docker.info();
  return createOptions(desired, group, engine.LoggingDriver);
}
