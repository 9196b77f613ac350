/** Reads the configuration with which an agent would start now, and the host name that it would see. */
import type Docker from 'dockerode';
import {
  type AgentOption,
  consulCommand,
  hasOfficialEntrypoint,
  parseAgentCommand,
} from '../../../shared/consul/index.js';
import { RaftyardError } from '../../../shared/errors.js';
import { msg } from '../../../shared/text/index.js';
import type { HostConnection } from '../../host/types.js';
import { type AgentConfiguration, configOfContainer, configOfProcess } from './agent-config.js';
import { agentContainer } from './containers.js';
import { variablesOf } from './processes.js';

type Info = Docker.ContainerInspectInfo;

export interface NextStart {
  readonly configuration: AgentConfiguration;
  readonly options: readonly AgentOption[];
  readonly cwd: string;
  /** The node name of an agent without `node_name`. */
  readonly hostname: string;
}

export const isOfficial = ({ Config }: Info): boolean =>
  hasOfficialEntrypoint([Config.Entrypoint ?? []].flat());

/** Returns the network interface whose address the official entrypoint passes to `-bind` or `-client`; empty if there is none. */
export const interfaceFor = (flag: string, env: Readonly<Record<string, string>>): string =>
  env[`CONSUL_${flag.toUpperCase()}_INTERFACE`] ?? '';

/** Returns the arguments with which a container starts its agent; undefined if only a script knows them. */
export function containerArgv(info: Info): readonly string[] | undefined {
  const words = [info.Path, ...info.Args];
  const { command, options } = consulCommand(words);
  if (command !== 'agent' || options.some((word) => /[$`]/.test(word))) return undefined;
  if (!isOfficial(info) || info.Args[0] !== 'agent')
    return [words.find((word) => /^\S*\/consul$/.test(word)) ?? 'consul', 'agent', ...options];
  const env = variablesOf(info.Config.Env ?? []);
  const addresses = ['bind', 'client'].flatMap((flag) => {
    const name = interfaceFor(flag, env);
    return name ? `-${flag}={{ GetInterfaceIP "${name}" }}` : [];
  });
  return [
    'consul',
    'agent',
    '-data-dir=/consul/data',
    '-config-dir=/consul/config',
    ...addresses,
    ...options,
  ];
}

async function readHostname(connection: HostConnection): Promise<string> {
  const { code, stdout } = await connection.exec(['uname', '-n']);
  if (code === 0) return stdout.trim();
  throw new RaftyardError('command-failed', msg`cannot read the host name`, { host: connection.host.name });
}

/** @throws RaftyardError command-failed, and errors of the connection */
export async function nextStartOnHost(
  connection: HostConnection,
  { argv, cwd }: { readonly argv: readonly string[]; readonly cwd: string },
): Promise<NextStart> {
  const options = parseAgentCommand(argv.slice(2));
  const [configuration, hostname] = await Promise.all([
    configOfProcess(connection, options, cwd),
    readHostname(connection),
  ]);
  return { configuration, options, cwd, hostname };
}

/**
 * @param argv of the agent's process, which has the flags that an entrypoint adds
 * @throws RaftyardError command-failed, and errors of the connection
 */
export async function nextStartInContainer(
  connection: HostConnection,
  info: Info,
  argv = containerArgv(info),
): Promise<NextStart> {
  const container = agentContainer(info);
  const options = argv === undefined ? container.options : parseAgentCommand(argv.slice(2));
  const cwd = info.Config.WorkingDir || '/';
  const configuration = await configOfContainer(await connection.docker(), container, options, cwd);
  const hostname = info.HostConfig.UTSMode === 'host' ? await readHostname(connection) : container.hostname;
  return { configuration, options, cwd, hostname };
}
