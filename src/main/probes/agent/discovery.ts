/** Finds every running Consul agent of a host, in any form, without Docker and without calling the agent's API. Changes nothing. */

import { posix } from 'node:path';
import type Docker from 'dockerode';
import {
  type AgentOption,
  configuredIdentity,
  parseAgentCommand,
  versionOfImage,
  versionOfProgram,
} from '../../../shared/consul/index.js';
import { CLUSTER_LABEL } from '../../../shared/desired/labels.js';
import { RaftyardError } from '../../../shared/errors.js';
import type { UnmanagedAgent } from '../../../shared/topology/unmanaged.js';
import { runInContainer } from '../../consul/exec-http.js';
import type { HostConnection } from '../../host/types.js';
import { type AgentConfiguration, configOfContainer, configOfProcess } from './agent-config.js';
import { type AgentContainer, agentContainers } from './containers.js';
import { isDevMode, usualDataDir } from './options.js';
import { type AgentProcess, agentProcesses, variablesOf, versionOfProcess } from './processes.js';

/**
 * A running agent. Paths are as the agent sees them, so inside its container. `argv`, `options`, `env`, `files` and `config` contain
 * secrets: never put them in facts, plans or messages.
 */
export interface RunningAgent extends AgentConfiguration {
  readonly form: UnmanagedAgent['form'];
  /** On the host. */
  readonly pid: number;
  /** Its unit, user and program; absent only for a container whose processes the login user cannot see. */
  readonly process?: AgentProcess;
  readonly container?: AgentContainer;
  /** ID of the cluster for which Raftyard created its container; absent for a foreign agent. */
  readonly cluster?: string;
  readonly argv: readonly string[];
  readonly options: readonly AgentOption[];
  readonly env: Readonly<Record<string, string>>;
  /** Directory that relative paths in its configuration start from. */
  readonly cwd: string;
  /** `node_name`, else its host name. */
  readonly nodeName: string;
  /** Absolute; absent with `-dev`, or if its configuration cannot be read. */
  readonly dataDir?: string;
  readonly version?: string;
}

export interface HostAgents {
  readonly agents: readonly RunningAgent[];
  /** Agents in containers that are not Docker's, such as those of Podman, LXC or Kubernetes. */
  readonly elsewhere: readonly AgentProcess[];
}

interface DiscoveryOptions {
  /** Leaves out a version that would take running the agent's program, which a paused container cannot do. */
  readonly withoutVersion?: boolean;
}

/** Returns an agent's name and data directory. */
export function identityOf(
  { config }: AgentConfiguration,
  options: readonly AgentOption[],
  usual: { readonly cwd: string; readonly hostname: string; readonly dataDir?: string },
): Pick<RunningAgent, 'nodeName' | 'dataDir' | 'cwd'> {
  const { data_dir: folder = usual.dataDir } = config;
  return {
    cwd: usual.cwd,
    nodeName: configuredIdentity(config, usual.hostname).nodeName,
    ...(typeof folder === 'string' && !isDevMode(options)
      ? { dataDir: posix.resolve('/', usual.cwd, folder) }
      : {}),
  };
}

async function binaryAgent(
  connection: HostConnection,
  process: AgentProcess,
  { withoutVersion }: DiscoveryOptions,
): Promise<RunningAgent> {
  const { pid, argv, env, cwd, unit } = process;
  const options = parseAgentCommand(argv.slice(2));
  const [configuration, version] = await Promise.all([
    configOfProcess(connection, options, cwd),
    withoutVersion ? undefined : versionOfProcess(connection, process),
  ]);
  return {
    form: unit === undefined ? 'process' : 'systemd',
    pid,
    process,
    argv,
    options,
    env,
    ...configuration,
    ...identityOf(configuration, options, process),
    ...(version === undefined ? {} : { version }),
  };
}

export async function containerAgent(
  connection: HostConnection,
  container: AgentContainer,
  process: AgentProcess | undefined,
  { withoutVersion }: DiscoveryOptions,
): Promise<RunningAgent> {
  const { info, id, hostname } = container;
  const [env, labels] = [info.Config.Env ?? [], info.Config.Labels ?? {}];
  // The process also has the options that an entrypoint added, with variables expanded.
  const options = process === undefined ? container.options : parseAgentCommand(process.argv.slice(2));
  const cwd = info.Config.WorkingDir || '/';
  const configuration = await configOfContainer(await connection.docker(), container, options, cwd);
  const version =
    versionOfImage({ env, labels }) ??
    (withoutVersion
      ? undefined
      : await runInContainer(connection, id, [process?.argv[0] ?? 'consul', 'version']).then(
          ({ stdout }) => versionOfProgram(stdout),
          () => undefined,
        ));
  const cluster = labels[CLUSTER_LABEL];
  return {
    form: 'container',
    pid: process?.pid ?? container.pid,
    ...(process === undefined ? {} : { process }),
    container,
    ...(cluster === undefined ? {} : { cluster }),
    argv: process?.argv ?? [info.Path, ...info.Args],
    options,
    env: variablesOf(env),
    ...configuration,
    ...identityOf(configuration, options, { cwd, hostname, dataDir: usualDataDir(info) }),
    ...(version === undefined ? {} : { version }),
  };
}

/** Returns the host's engine; null if it is unavailable and cannot be hiding an agent. */
async function engineOf(connection: HostConnection, seen: readonly AgentProcess[]): Promise<Docker | null> {
  try {
    return await connection.docker();
  } catch (error) {
    if (!(error instanceof RaftyardError) || !error.code.startsWith('docker-')) throw error;
    const mayHide =
      seen.some(({ nested }) => nested) || (seen.length === 0 && error.code !== 'docker-not-running');
    if (mayHide && error.code !== 'docker-not-installed') throw error;
    return null;
  }
}

/** Returns the running agents of a host, sorted by node name. @throws errors of the connection and of Docker */
export async function discoverAgents(
  connection: HostConnection,
  options: DiscoveryOptions = {},
): Promise<HostAgents> {
  const seen = await agentProcesses(connection);
  const { processes } = seen;
  const docker = await engineOf(connection, processes);
  const containers = docker === null ? [] : await agentContainers(docker, seen);
  const outside = processes.filter(({ cgroup }) => !containers.some(({ id }) => cgroup.includes(id)));
  const agents = await Promise.all([
    ...containers.map((container) =>
      containerAgent(
        connection,
        container,
        processes.find(({ cgroup }) => cgroup.includes(container.id)),
        options,
      ),
    ),
    ...outside.filter(({ nested }) => !nested).map((process) => binaryAgent(connection, process, options)),
  ]);
  return {
    agents: agents.sort((a, b) => a.nodeName.localeCompare(b.nodeName, 'en', { numeric: true })),
    elsewhere: outside.filter(({ nested }) => nested),
  };
}
