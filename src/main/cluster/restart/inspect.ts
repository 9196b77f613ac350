/** Finds out whether a node's agent would come back from a restart. Used for the plan, and again before the agent stops. */
import { posix } from 'node:path';
import { type AgentOption, parseAgentCommand } from '../../../shared/consul/index.js';
import { CLUSTER_LABEL } from '../../../shared/desired/labels.js';
import { RaftyardError } from '../../../shared/errors.js';
import type { Place } from '../../../shared/plan/restart/scope.js';
import type { Restartable } from '../../../shared/plan/restart/types.js';
import { type Message, msg } from '../../../shared/text/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import { dockerError } from '../../host/docker/errors.js';
import type { HostConnection } from '../../host/types.js';
import { type AgentConfiguration, configOfContainer, configOfProcess } from '../discovery/agent-config.js';
import { agentContainer, supervisorOf } from '../discovery/containers.js';
import { type AgentProcess, agentProcesses } from '../discovery/processes.js';
import { unitCommand } from '../discovery/unit-command.js';
import { validateAgent } from '../discovery/validate-agent.js';
import { isOwn, namedContainer, ownContainer } from './own-container.js';
import { dependentsOf, readUnit } from './unit.js';

export interface Inspected extends Pick<Restartable, 'target' | 'running' | 'unchecked'> {
  /** Contains secrets, like `next`. */
  readonly process: AgentProcess | undefined;
  /** What an imported agent will read; absent unless all of it is known. */
  readonly next?: AgentConfiguration | undefined;
}

const refusal = ({ host }: HostConnection, reason: Message, hint?: Message): RaftyardError =>
  new RaftyardError('conflict', reason, { host: host.name, hint });

const IMPORT_AGAIN = msg`Run the agent from its own systemd unit or with a plain docker run, then import it again.`;
const CORRECT = msg`The agent was not stopped. Correct this on its host, and try again.`;

function refuseDevMode(connection: HostConnection, options: readonly AgentOption[]): void {
  if (options.some(({ name, value = 'true' }) => name === 'dev' && !/^(0|f|false)$/i.test(value)))
    throw refusal(connection, msg`an agent with -dev keeps its data in memory, and would lose it`);
}

const optionsOf = (command: { readonly argv: readonly string[] } | undefined): AgentOption[] =>
  parseAgentCommand(command?.argv.slice(2) ?? []);

async function validVersion(...[connection, command]: Parameters<typeof validateAgent>): Promise<string> {
  const validation = await validateAgent(connection, command);
  if (validation.state !== 'valid') throw refusal(connection, validation.reason, CORRECT);
  return validation.version;
}

/**
 * Refuses a valid configuration that describes another agent, which would not take the place of this one.
 * @param root the agent's root directory on the host; undefined for a stopped container
 */
async function sameAgent(
  connection: HostConnection,
  { node, datacenter }: Place,
  configuration: AgentConfiguration,
  { root, cwd }: { readonly root: string | undefined; readonly cwd: string },
): Promise<Inspected['next']> {
  const { config, unread } = configuration;
  if (unread.length > 0) return undefined;
  const expected = { node_name: node.name, datacenter: datacenter.name, server: node.role === 'server' };
  for (const [key, value] of Object.entries(expected)) {
    const found = String(config[key] ?? '');
    if (found !== '' && found.toLowerCase() !== String(value).toLowerCase())
      throw refusal(
        connection,
        msg`its configuration sets ${key} to ${found}, but the document has ${String(value)}`,
        CORRECT,
      );
  }
  const { data_dir: folder } = config;
  if (typeof folder !== 'string' || root === undefined) return configuration;
  const dataDir = root + posix.resolve('/', cwd, folder);
  if ((await connection.exec(['test', '-d', `${dataDir}/serf`], { root: true })).code !== 0)
    throw refusal(
      connection,
      msg`its data_dir ${folder} has no Consul data, so it would start as a new node`,
      CORRECT,
    );
  return configuration;
}

async function ofUnit(connection: HostConnection, place: Place, name: string): Promise<Inspected> {
  const [unit, processes] = await Promise.all([readUnit(connection, name), agentProcesses(connection)]);
  if (unit.LoadState !== 'loaded')
    throw refusal(connection, msg`systemd cannot load ${name} (${unit.LoadState})`, CORRECT);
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
  const [version, dependents, configuration] = await Promise.all([
    validVersion(connection, command),
    dependentsOf(connection, unit),
    configOfProcess(connection, optionsOf(command), command.cwd),
  ]);
  return {
    target: { form: 'unit', name, dependents, version },
    running: process !== undefined || unit.MainPID !== '0',
    process,
    unchecked:
      derived === undefined
        ? msg`${name} does not show the agent’s flags, so those of the running agent were used`
        : undefined,
    next: await sameAgent(connection, place, configuration, { root: '', cwd: command.cwd }),
  };
}

const processIn = async (connection: HostConnection, id: string): Promise<AgentProcess | undefined> =>
  (await agentProcesses(connection)).find(({ cgroup }) => cgroup.includes(id));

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
  const options = process === undefined ? container.options : optionsOf(process);
  refuseDevMode(connection, options);
  const cwd = info.Config.WorkingDir || '/';
  const configuration = await configOfContainer(docker, container, options, cwd);
  const dataDir = posix.resolve(cwd, String(configuration.config['data_dir']));
  const inMemory = [
    ...Object.keys(info.HostConfig.Tmpfs ?? {}),
    ...(info.Mounts ?? []).flatMap(({ Type, Destination }) => (Type === 'tmpfs' ? Destination : [])),
  ];
  if (inMemory.some((path) => !posix.relative(path, dataDir).startsWith('..')))
    throw refusal(connection, msg`its data is on a tmpfs, which a restart empties`);
  const version = await validVersion(connection, { container: info.Id, argv: process?.argv });
  return {
    target: { form: 'container', name, dependents: [], version },
    running: info.State.Running,
    process,
    next: await sameAgent(connection, place, configuration, {
      root: process && `/proc/${process.pid}/root`,
      cwd,
    }),
  };
}

/** Raftyard wrote its configuration, so a check that cannot run is no reason to refuse. */
async function ofManaged(
  connection: HostConnection,
  topology: Topology,
  { node }: Place,
): Promise<Inspected> {
  const { info } = await ownContainer(connection, topology, node);
  const process = await processIn(connection, info.Id);
  refuseDevMode(connection, optionsOf(process));
  if (info.HostConfig.AutoRemove === true)
    throw refusal(connection, msg`${node.container} was started with --rm, so stopping it would delete it`);
  const validation = await validateAgent(connection, { container: info.Id, argv: process?.argv });
  if (validation.state === 'invalid') throw refusal(connection, validation.reason, CORRECT);
  return {
    target: { form: 'container', name: node.container, dependents: [] },
    running: info.State.Running,
    process,
    unchecked: validation.state === 'unknown' ? validation.reason : undefined,
  };
}

/** An import does not mark a container that the document can describe in full. It counts only if it runs this node's agent. */
async function isImported(connection: HostConnection, topology: Topology, { node }: Place): Promise<boolean> {
  const { info } = await namedContainer(connection, node);
  if (info.Config.Labels?.[CLUSTER_LABEL] !== undefined || (await isOwn(connection, topology, node, info)))
    return false;
  const container = agentContainer(info);
  const { config } = await configOfContainer(
    await connection.docker(),
    container,
    container.options,
    info.Config.WorkingDir,
  );
  return (config['node_name'] || container.hostname) === node.name;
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
