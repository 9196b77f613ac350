/** Starts, reloads and removes a host's resolver. */

import { randomBytes } from 'node:crypto';
import type Docker from 'dockerode';
import {
  RESOLVER_LABEL,
  resolverName,
  resolverPaths,
  withLocalAgent,
} from '../../../shared/capabilities/dns/desired/resolver.js';
import { RELOAD_FUNCTION } from '../../../shared/capabilities/dns/desired/watchdog.js';
import {
  holdWatchdog,
  installWatchdog,
  pauseWatchdog,
  removeWatchdog,
  resumeWatchdog,
} from '../../../shared/capabilities/dns/desired/watchdog-control.js';
import { RaftyardError } from '../../../shared/errors.js';
import { msg } from '../../../shared/text/index.js';
import type { Action, GateContext, StepContext } from '../../engine/apply/context.js';
import type { StepResult } from '../../engine/apply/scheduler.js';
import { ensureStopped } from '../../engine/apply/steps/containers.js';
import { companionOptions } from '../../engine/apply/steps/create-options.js';
import { runAsRoot } from '../../engine/apply/steps/files.js';
import { dockerError, orNull } from '../../host/docker/errors.js';
import type { HostConnection } from '../../host/types.js';
import { pollUntil } from '../../lib/wait.js';
import { logOf } from '../../probes/container/log.js';

/** These waits are not cancelled, because the host must end up with a resolver that works. */
const READY = { everyMs: 100, withinMs: 30_000 };
const LOG_LINES = 20;

const runScript = (connection: HostConnection, script: string) =>
  runAsRoot(connection, ['sh', '-ec', script]);

function failure(connection: HostConnection, name: string, log: string): RaftyardError {
  const reason = log.split('\n').at(-1)?.slice(-300) || msg`it did not respond`;
  return new RaftyardError(
    'docker-failed',
    msg`the resolver ${name} does not accept its settings: ${reason}`,
    {
      host: connection.host.name,
      hint: msg`Check that no other program listens on port 53, and that dns.image is a CoreDNS image. Then apply again.`,
      retryable: true,
    },
  );
}

/**
 * Gives a running resolver another Corefile. It keeps its sockets open, so no query is lost.
 * @param previous is written again if the resolver refuses the new text, so that it can start after a reboot
 * @throws RaftyardError docker-failed, command-failed; Docker's errors
 */
export async function reloadResolver(
  connection: HostConnection,
  clusterId: string,
  text: string,
  previous?: Buffer | null,
): Promise<void> {
  const name = resolverName(clusterId);
  const path = resolverPaths(clusterId).corefile;
  const container = (await connection.docker()).getContainer(name);
  const { State } = await container.inspect();
  // A stopped container has the process ID 0, which would signal a whole process group.
  if (!State.Running || State.Pid <= 1) throw failure(connection, name, await logOf(container));
  const script = `set -e\n${holdWatchdog(clusterId)}\n${RELOAD_FUNCTION}\nreload "$@"`;
  const { code, stdout, stderr } = await connection.script(script, [path, text, `${State.Pid}`], {
    root: true,
  });
  if (code !== 0)
    throw new RaftyardError(
      'command-failed',
      msg`cannot reload the resolver ${name}: ${stderr.trim().slice(-300)}`,
      {
        host: connection.host.name,
      },
    );
  const log = await pollUntil(
    READY,
    () => logOf(container, LOG_LINES, stdout.trim()),
    (lines) => /Reloading complete|\[ERROR\] SIGUSR1/.test(lines),
  );
  if (log.includes('Reloading complete')) return;
  if (previous) await connection.writeFile(path, previous, 0o644);
  throw failure(connection, name, log);
}

/** Starts a resolver under a temporary name, and waits until it listens. Removes it if it does not. */
async function startBeside(
  docker: Docker,
  { container: wanted }: Action<'resolver-run'>,
  connection: HostConnection,
): Promise<Docker.Container> {
  const name = `${wanted.name}-${randomBytes(3).toString('hex')}`;
  const container = await docker.createContainer({ ...companionOptions(wanted), name });
  try {
    await container.start();
    // CoreDNS prints its version once it listens.
    const { listens, log } = await pollUntil(
      READY,
      async () => {
        const [{ State, RestartCount }, log] = await Promise.all([container.inspect(), logOf(container)]);
        const exited = !State.Running || State.Restarting || RestartCount > 0;
        return { log, exited, listens: !exited && /^CoreDNS-/m.test(log) };
      },
      ({ listens, exited }) => listens || exited,
    );
    if (!listens) throw failure(connection, wanted.name, await logOf(container).then((last) => last || log));
    return container;
  } catch (error) {
    await container.remove({ force: true }).catch(() => undefined);
    throw error;
  }
}

async function removeContainers(docker: Docker, clusterId: string, except?: string): Promise<void> {
  const filters = { label: [`${RESOLVER_LABEL}=${clusterId}`] };
  for (const { Id, State } of await docker.listContainers({ all: true, filters })) {
    if (Id === except) continue;
    const container = docker.getContainer(Id);
    if (State === 'running') await orNull(ensureStopped(container));
    await orNull(container.remove({ force: true, v: true }));
  }
}

/**
 * Starts a resolver, or gives it new settings. CoreDNS shares its port with another CoreDNS, so a new container starts before the old one
 * stops.
 * @throws RaftyardError docker-failed, command-failed
 */
export async function runResolver(action: Action<'resolver-run'>, context: StepContext): Promise<StepResult> {
  const { connection, topology, cutOff } = context;
  const { container: wanted, corefile, cause } = action;
  const path = resolverPaths(topology.id).corefile;
  try {
    const previous = await connection.readFile(path);
    if (cause === 'settings') {
      await reloadResolver(connection, topology.id, corefile, previous);
      return 'done';
    }
    await runScript(connection, pauseWatchdog(topology.id));
    const docker = await connection.docker();
    await connection.writeFile(path, corefile, 0o644, { parents: true, signal: cutOff });
    const container = await startBeside(docker, action, connection).catch(async (error: unknown) => {
      if (previous !== null) await connection.writeFile(path, previous, 0o644);
      throw error;
    });
    await removeContainers(docker, topology.id, container.id);
    await container.rename({ name: wanted.name });
    return 'done';
  } catch (error) {
    throw dockerError(connection.host.name, msg`cannot start ${wanted.name}`, error);
  } finally {
    // A pause that cannot be ended expires.
    if (cause !== 'settings') await runScript(connection, resumeWatchdog(topology.id)).catch(() => undefined);
  }
}

/** Installs or removes the resolver's watchdog. @throws RaftyardError command-failed */
export async function setWatchdog(
  { files }: Action<'resolver-watchdog'>,
  { connection, topology: { id } }: StepContext,
): Promise<StepResult> {
  await runScript(connection, files.length === 0 ? removeWatchdog(id) : installWatchdog(id, files));
  return 'done';
}

/** Removes a resolver with its watchdog and its files. @throws RaftyardError docker-failed, command-failed */
export async function removeResolver(
  _action: Action<'resolver-remove'>,
  { connection, topology }: StepContext,
): Promise<StepResult> {
  try {
    await runScript(connection, removeWatchdog(topology.id));
    await removeContainers(await connection.docker(), topology.id);
    await runAsRoot(connection, ['rm', '-rf', '--', resolverPaths(topology.id).root]);
    return 'done';
  } catch (error) {
    throw dockerError(connection.host.name, msg`cannot remove ${resolverName(topology.id)}`, error);
  }
}

/**
 * Makes the resolver ask the servers first while the host's agent restarts. A stopped agent needs no help, because the resolver skips it.
 * But an agent that has just started answers with errors until it has joined, and a server with outdated data until it has caught up.
 * A failure does not stop the restart; the next plan finds a Corefile that was not changed back.
 */
export async function askServersMeanwhile<T>(
  { connection, topology }: Pick<GateContext, 'connection' | 'topology'>,
  restart: () => Promise<T>,
): Promise<T> {
  if (topology.dns?.resolver !== true) return await restart();
  const moveAgent = async (position: 'first' | 'last'): Promise<void> => {
    const file = await connection.readFile(resolverPaths(topology.id).corefile);
    const text = withLocalAgent(file?.toString('utf8') ?? '', position);
    if (file !== null && text !== file.toString('utf8')) await reloadResolver(connection, topology.id, text);
  };
  await moveAgent('last').catch(() => undefined);
  try {
    return await restart();
  } finally {
    await moveAgent('first').catch(() => undefined);
  }
}
