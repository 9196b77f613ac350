/** The options with which an agent's container is created. */

import type Docker from 'dockerode';
import { FILE_LOG_DRIVERS } from '../../../../shared/desired/agent-config/log.js';
import { COMPANION_HOST_CONFIG, COMPANION_USER } from '../../../../shared/desired/companion.js';
import { DOCKER_SOCKET, mountText } from '../../../../shared/desired/index.js';
import { ownerOf, runtimeLists } from '../../../../shared/desired/runtime.js';
import type { CompanionContainer, DesiredContainer } from '../../../../shared/desired/types.js';
import { RaftyardError } from '../../../../shared/errors.js';
import { msg } from '../../../../shared/text/index.js';
import { defined } from '../../../../shared/values/defined.js';
import { engineLimits, openFilesFor } from '../../../host/docker/open-files.js';
import type { StepContext } from '../context.js';
import { assertMountsExist } from './runtime.js';
import { installSecretCheck } from './secret-check.js';

/** Returns the Engine API's options for the desired container, equivalent to the start script's `docker run`. */
export function createOptions(
  container: DesiredContainer,
  /** Group ID of the host's Docker socket, for a container that needs it. */
  dockerGroup?: string,
  /** The engine's log driver, for a container whose log is to be limited. */
  logDriver = '',
  openFiles?: number,
): Docker.ContainerCreateOptions {
  return {
    name: container.name,
    ...(container.dockerUser === undefined || dockerGroup === undefined
      ? defined({ User: ownerOf(container) })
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
      ...(openFiles !== undefined && { Ulimits: [{ Name: 'nofile', Soft: openFiles, Hard: openFiles }] }),
      ...Object.fromEntries(runtimeLists(container).map(({ api, values }) => [api, values])),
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

/** @param container the desired one, possibly with another data volume */
export type OptionsOf = (container: DesiredContainer) => Docker.ContainerCreateOptions;

/** Prepares what the desired container's options need on the step's host. Call it before an agent stops: its locks last only seconds. */
export async function optionsOnHost(context: StepContext, desired: DesiredContainer): Promise<OptionsOf> {
  const docker = await context.connection.docker();
  const group = desired.dockerUser === undefined ? undefined : await dockerGroup(context);
  const engine: { readonly LoggingDriver?: string } =
    desired.logOptions === undefined ? {} : await docker.info();
  await assertMountsExist(context, desired);
  const limits = await engineLimits(context.connection).catch(() => undefined);
  const entrypoint = await installSecretCheck(context, desired);
  return (container) => ({
    ...createOptions(
      container,
      group,
      engine.LoggingDriver,
      openFilesFor(limits, desired.runtime?.openFiles),
    ),
    ...(entrypoint === undefined ? {} : { Entrypoint: [entrypoint] }),
  });
}

/** Returns the options without their limit of open files, if the engine has refused it. @throws any other error */
export function withoutRefusedLimit(
  options: Docker.ContainerCreateOptions,
  error: unknown,
): Docker.ContainerCreateOptions {
  const { Ulimits, ...HostConfig } = options.HostConfig ?? {};
  if (Ulimits === undefined || !/rlimit/i.test(String(error))) throw error;
  return { ...options, HostConfig };
}

/** Returns the options that create a companion of an agent. */
export const companionOptions = (wanted: CompanionContainer): Docker.ContainerCreateOptions => ({
  name: wanted.name,
  Image: wanted.image,
  Cmd: [...wanted.command],
  User: COMPANION_USER,
  Labels: { ...wanted.labels },
  HostConfig: { ...COMPANION_HOST_CONFIG, Binds: [...wanted.binds], CapAdd: [...(wanted.capAdd ?? [])] },
});
