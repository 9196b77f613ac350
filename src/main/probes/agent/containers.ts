/** Finds the Consul agents among the running containers of a host, and reads how they were created. */

import type Docker from 'dockerode';
import { type AgentOption, consulCommand, versionOfImage } from '../../../shared/consul/index.js';
import { CLUSTER_LABEL } from '../../../shared/desired/labels.js';
import { parseImage } from '../../../shared/values/index.js';
import { dockerStatus } from '../../host/docker/errors.js';
import { nameOf } from '../../host/docker/name.js';
import type { HostConnection } from '../../host/types.js';
import { eachContainer } from '../container/each-container.js';
import { agentOptionsOf } from './options.js';
import type { HostProcesses } from './processes.js';

export interface AgentContainer {
  readonly id: string;
  readonly name: string;
  readonly image: string;
  readonly hostname: string;
  /** The host's PID of its first process. */
  readonly pid: number;
  /** Options of the agent in the container's command. */
  readonly options: readonly AgentOption[];
  /** CONSUL_LOCAL_CONFIG, which the entrypoint of hashicorp/consul writes into a configuration file; empty if it is not set. */
  readonly localConfig: Readonly<Record<string, unknown>>;
  /** Its IP address in a network of its own; absent with the host's network. */
  readonly address?: string;
  /** Removed when it stops (`--rm`). */
  readonly temporary: boolean;
  /** Orchestrator that may recreate it at any time: Docker Swarm, Kubernetes … */
  readonly manager?: string;
  readonly info: Docker.ContainerInspectInfo;
}

/** Orchestrators by label prefix. */
const MANAGERS = [
  ['com.docker.swarm.', 'Docker Swarm'],
  ['io.kubernetes.', 'Kubernetes'],
  ['com.hashicorp.nomad.', 'Nomad'],
  ['com.docker.compose.', 'Docker Compose'],
] as const;

function managerOf({ Labels, Env }: Docker.ContainerInspectInfo['Config']): string | undefined {
  const names = Object.keys(Labels ?? {});
  const found = MANAGERS.find(([prefix]) => names.some((name) => name.startsWith(prefix)));
  // Nomad's Docker driver sets its labels only where that is configured, and always these variables.
  return (
    found?.[1] ?? ((Env ?? []).some((entry) => entry.startsWith('NOMAD_ALLOC_ID=')) ? 'Nomad' : undefined)
  );
}

function localConfig(env: readonly string[]): Readonly<Record<string, unknown>> {
  const text = env.find((entry) => entry.startsWith('CONSUL_LOCAL_CONFIG='))?.replace(/^[^=]*=/, '');
  try {
    const value: unknown = JSON.parse(text ?? '{}');
    return typeof value === 'object' && value !== null ? (value as Record<string, unknown>) : {};
  } catch {
    // Probably HCL; the agent's API reports these settings.
    return {};
  }
}

/** Returns whether a listed container may run Consul, judged by the last path segment of its image or by its command. */
export function looksLikeConsul(image: string, command: string): boolean {
  return (
    /(^|\/)consul(-enterprise)?$/.test(parseImage(image).path) || /(^|[\s/"'])consul agent\b/.test(command)
  );
}

/** Commands that only keep a container alive, for example to have Consul's command line at hand. */
const IDLE =
  /^(\S*entrypoint\S* )?(\S*\/)?((ba)?sh -c (exec )?)?(sleep \S+|tail -f \/dev\/null|(ba)?sh|cat)$/;
/** A container that was restarted less than this long ago may be between two crashes of its agent. */
const CRASH_LOOP_MS = 60_000;

/**
 * Returns whether a container is meant to run a Consul agent, also in images of other names, and not `consul watch`, `sleep` …
 * @param lacksProcess the container runs, and certainly has no agent's process
 */
export function isAgent(info: Docker.ContainerInspectInfo, lacksProcess = false): boolean {
  const { Path, Args, Config, State, RestartCount } = info;
  const { command } = consulCommand([Path, ...Args]);
  if (command !== undefined) return command === 'agent';
  const [line, labels] = [[Path, ...Args].join(' '), Config.Labels ?? {}];
  const isCrashing =
    State.Restarting || (RestartCount > 0 && Date.now() - Date.parse(State.StartedAt) < CRASH_LOOP_MS);
  // `/bin/start` is the entrypoint of progrium/consul.
  const mayBeStarting = isCrashing || CLUSTER_LABEL in labels || /(^| )(agent|\/bin\/start)( |$)/.test(line);
  if (IDLE.test(line) || (lacksProcess && !mayBeStarting)) return false;
  return (
    looksLikeConsul(Config.Image, line) || versionOfImage({ env: Config.Env ?? [], labels }) !== undefined
  );
}

export function agentContainer(info: Docker.ContainerInspectInfo): AgentContainer {
  const { Config, HostConfig } = info;
  const networks = Object.values(info.NetworkSettings?.Networks ?? {});
  const address = networks.map(({ IPAddress }) => IPAddress).find((text) => text !== '');
  const manager = managerOf(Config);
  return {
    id: info.Id,
    name: nameOf(info),
    image: Config.Image,
    hostname: Config.Hostname,
    pid: info.State.Pid,
    options: agentOptionsOf(info),
    localConfig: localConfig(Config.Env ?? []),
    ...(HostConfig.NetworkMode === 'host' || address === undefined ? {} : { address }),
    temporary: HostConfig.AutoRemove === true,
    ...(manager === undefined ? {} : { manager }),
    info,
  };
}

/**
 * Returns the containers that run a Consul agent.
 * @param seen the agents' processes, which reveal whether a script has started one, in any image
 * @throws Docker's errors
 */
export async function agentContainers(
  docker: Docker,
  seen: HostProcesses = { processes: [], isComplete: false },
): Promise<AgentContainer[]> {
  const running = await docker.listContainers();
  const found = await eachContainer(running, async ({ Id }) => {
    try {
      const info = await docker.getContainer(Id).inspect();
      const hasAgent =
        seen.processes.some(({ cgroup }) => cgroup.includes(Id)) || isAgent(info, seen.isComplete);
      return info.State.Running && hasAgent ? agentContainer(info) : null;
    } catch (error) {
      // Started with --rm, and gone since.
      if (dockerStatus(error) === 404) return null;
      throw error;
    }
  });
  return found.filter((one) => one !== null);
}

/** Prints the systemd services whose main process is a Docker client that names the container. */
const ATTACHED_UNITS = `for file in $(grep -lx docker /proc/[0-9]*/comm); do
  dir=\${file%/comm}
  tr '\\0=' '\\n\\n' <"$dir/cmdline" | grep -qxF -- "$1" || continue
  tr '\\0' '\\n' <"$dir/cmdline" | grep -qxE 'run|start' || continue
  sed -n -e '/ssh/d' -e 's|^.*/\\([^/]*\\.service\\)$|\\1|p' "$dir/cgroup" | tail -n 1
done 2>/dev/null`;

/** Returns the systemd service or the orchestrator that would replace a container when it stops. */
export async function supervisorOf(
  connection: HostConnection,
  { name, manager }: AgentContainer,
): Promise<string | undefined> {
  const unit = (await connection.script(ATTACHED_UNITS, [name], { root: true })).stdout.trim();
  return unit || (manager === 'Docker Compose' ? undefined : manager);
}
