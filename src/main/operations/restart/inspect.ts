/** Finds out whether a node's agent would come back from a restart. Used for the plan, and again before the agent stops. */

import { posix } from 'node:path';
import type Docker from 'dockerode';
import { type AgentOption, configuredIdentity, parseAgentCommand } from '../../../shared/consul/index.js';
import { CLUSTER_LABEL } from '../../../shared/desired/labels.js';
import { RaftyardError } from '../../../shared/errors.js';
import type { Place } from '../../../shared/operations/restart/scope.js';
import type { Restartable } from '../../../shared/plan/operation-data/restart.js';
import { keepCase, type Message, msg } from '../../../shared/text/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import { isOwn, namedContainer, ownContainer } from '../../engine/agents/own-container.js';
import { dockerError } from '../../host/docker/errors.js';
import type { HostConnection } from '../../host/types.js';
import type { AgentConfiguration } from '../../probes/agent/agent-config.js';
import { statIn } from '../../probes/agent/container-changes.js';
import { agentContainer, supervisorOf } from '../../probes/agent/containers.js';
import { type NextStart, nextStartInContainer, nextStartOnHost } from '../../probes/agent/next-start.js';
import { isDevMode } from '../../probes/agent/options.js';
import { type AgentProcess, agentProcesses } from '../../probes/agent/processes.js';
import { dependentsOf, readUnit } from '../../probes/agent/unit.js';
import { unitCommand } from '../../probes/agent/unit-command.js';
import { validateAgent } from '../../probes/agent/validate-agent.js';
import { isOnTmpfs } from '../../probes/container/mounts.js';
import { CORRECT, requireSameAgent } from './same-agent.js';

export interface Inspected extends Pick<Restartable, 'target' | 'running' | 'unchecked'> {
  /** Contains secrets, like `next`. */
  readonly process: AgentProcess | undefined;
  /** What an imported agent will read; absent unless all of it is known. */
  readonly next?: AgentConfiguration | undefined;
  /** What a systemd unit runs; absent for a container. */
  readonly command?: { readonly program: string; readonly cwd: string } | undefined;
}

const refusal = ({ host }: HostConnection, reason: Message, hint?: Message): RaftyardError =>
  new RaftyardError('conflict', reason, { host: host.name, hint });

const IMPORT_AGAIN = msg`Run the agent from its own systemd unit or with a plain docker run, then import it again.`;

function refuseDevMode(connection: HostConnection, options: readonly AgentOption[]): void {
  if (isDevMode(options))
    throw refusal(connection, msg`an agent with -dev keeps its data in memory, and would lose it`);
}

const optionsOf = (command: { readonly argv: readonly string[] } | undefined): AgentOption[] =>
  parseAgentCommand(command?.argv.slice(2) ?? []);

async function validVersion(...[connection, command]: Parameters<typeof validateAgent>): Promise<string> {
  const validation = await validateAgent(connection, command);
  if (validation.state !== 'valid') throw refusal(connection, validation.reason, CORRECT);
  return validation.version;
}

async function ofUnit(connection: HostConnection, place: Place, name: string): Promise<Inspected> {
  const [unit, { processes }] = await Promise.all([readUnit(connection, name), agentProcesses(connection)]);
  if (unit.LoadState !== 'loaded')
    throw refusal(connection, keepCase(msg`systemd cannot load ${name} (${unit.LoadState})`), CORRECT);
  if (unit.NeedDaemonReload === 'yes')
    throw refusal(
      connection,
      msg`${name} has changed on disk, and systemd has not loaded the change`,
      msg`Run \`systemctl daemon-reload\` on the host, and try again.`,
    );
  const process = processes.find((one) => one.unit === unit.Id);
  const derived = await unitCommand(connection, name);
  // Not the path of the running program, which is the old one if an upgrade has changed a link.
  const command = derived ?? (process && { ...process, program: process.argv[0] ?? process.program });
  if (command === undefined)
    throw refusal(
      connection,
      msg`${name} runs no agent, and its files do not show how it starts one`,
      msg`Start it with systemctl on the host.`,
    );
  refuseDevMode(connection, [...optionsOf(process), ...optionsOf(command)]);
  const [version, dependents, start] = await Promise.all([
    validVersion(connection, command),
    dependentsOf(connection, unit),
    nextStartOnHost(connection, command),
  ]);
  const isDirectory = async (path: string): Promise<boolean> =>
    (await connection.exec(['test', '-d', path], { root: true })).code === 0;
  const { next, unchecked } = await requireSameAgent(place, start, isDirectory);
  return {
    target: { form: 'unit', name, dependents, version },
    // systemd may not know the process of a unit whose script starts the agent in the background.
    running: process !== undefined || unit.MainPID !== '0' || unit.ActiveState === 'active',
    process,
    unchecked:
      unchecked ??
      (derived === undefined
        ? msg`${name} does not show the agent’s flags, so those of the running agent were used`
        : undefined),
    next,
    command,
  };
}

const processIn = async (connection: HostConnection, id: string): Promise<AgentProcess | undefined> =>
  (await agentProcesses(connection)).processes.find(({ cgroup }) => cgroup.includes(id));

const requireSameIn = (container: Docker.Container, place: Place, start: NextStart) =>
  requireSameAgent(place, start, async (path) => (await statIn(container, path)) !== null);

async function ofContainer(connection: HostConnection, place: Place, name: string): Promise<Inspected> {
  const docker = await connection.docker();
  const info = await docker
    .getContainer(name)
    .inspect()
    .catch((error: unknown) => {
      throw dockerError(connection.host.name, msg`cannot inspect ${name}`, error);
    });
  const container = agentContainer(info);
  const [supervisor, process] = await Promise.all([
    supervisorOf(connection, container),
    processIn(connection, info.Id),
  ]);
  if (supervisor !== undefined)
    throw refusal(connection, msg`${supervisor} runs this agent, and would start it again`, IMPORT_AGAIN);
  if (container.temporary)
    throw refusal(
      connection,
      msg`${name} was started with --rm, so stopping it would delete it`,
      IMPORT_AGAIN,
    );
  const start = await nextStartInContainer(connection, info, process?.argv);
  refuseDevMode(connection, start.options);
  const dataDir = posix.resolve(start.cwd, String(start.configuration.config['data_dir']));
  if (isOnTmpfs(info, dataDir))
    throw refusal(connection, msg`its data is on a tmpfs, which a restart empties`);
  const version = await validVersion(connection, { container: info.Id, argv: process?.argv });
  return {
    target: { form: 'container', name, dependents: [], version },
    running: info.State.Running,
    process,
    ...(await requireSameIn(docker.getContainer(info.Id), place, start)),
  };
}

/** Raftyard wrote its configuration, or has adopted it, so a check that cannot run is no reason to refuse. */
async function ofManaged(connection: HostConnection, topology: Topology, place: Place): Promise<Inspected> {
  const { node } = place;
  const { container, info } = await ownContainer(connection, topology, node);
  const process = await processIn(connection, info.Id);
  refuseDevMode(connection, optionsOf(process));
  if (info.HostConfig.AutoRemove === true)
    throw refusal(connection, msg`${node.container} was started with --rm, so stopping it would delete it`);
  const validation = await validateAgent(connection, { container: info.Id, argv: process?.argv });
  if (validation.state === 'invalid') throw refusal(connection, validation.reason, CORRECT);
  // A container that was adopted as it is still reads its owner's files. If a script starts it, only its process shows its flags.
  const adopted =
    info.Config.Labels?.[CLUSTER_LABEL] === undefined &&
    (process !== undefined || validation.state === 'valid')
      ? await requireSameIn(container, place, await nextStartInContainer(connection, info, process?.argv))
      : undefined;
  return {
    target: { form: 'container', name: node.container, dependents: [] },
    running: info.State.Running,
    process,
    unchecked: validation.state === 'unknown' ? validation.reason : adopted?.unchecked,
  };
}

/** An import does not mark a container that the document can describe in full. It counts unless it is known to run another node's agent. */
async function isImported(connection: HostConnection, topology: Topology, { node }: Place): Promise<boolean> {
  const { info } = await namedContainer(connection, node);
  if (info.Config.Labels?.[CLUSTER_LABEL] !== undefined || (await isOwn(connection, topology, node, info)))
    return false;
  const process = await processIn(connection, info.Id);
  const { configuration, hostname } = await nextStartInContainer(connection, info, process?.argv);
  const { config, unread } = configuration;
  return unread.length > 0 || configuredIdentity(config, hostname).nodeName === node.name;
}

/** @throws RaftyardError conflict with the reason against a restart; errors of the connection and of Docker */
export async function inspectAgent(
  connection: HostConnection,
  topology: Topology,
  place: Place,
): Promise<Inspected> {
  const { unmanaged } = place.host;
  if (unmanaged === undefined)
    return (await isImported(connection, topology, place))
      ? await ofContainer(connection, place, place.node.container)
      : await ofManaged(connection, topology, place);
  const { form, unit, container = place.node.container } = unmanaged;
  if (form === 'container') return await ofContainer(connection, place, container);
  if (form === 'systemd' && unit !== undefined) return await ofUnit(connection, place, unit);
  throw refusal(connection, msg`it is a plain process, and nothing would start it again`, IMPORT_AGAIN);
}
