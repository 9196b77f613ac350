/** Checks that the old agent could start again, as the same node and with the same Consul. Changes nothing. */
import { posix } from 'node:path';
import { parseAgentCommand } from '../../../shared/consul/index.js';
import { RaftyardError } from '../../../shared/errors.js';
import { DROP_IN_NAME, originText } from '../../../shared/plan/adoption/steps.js';
import type { OldAgent } from '../../../shared/plan/adoption/types.js';
import { type Message, msg } from '../../../shared/text/index.js';
import type { ConsulConfig } from '../../../shared/topology/agent-config/values.js';
import { show } from '../../../shared/topology/text.js';
import { type AgentConfiguration, configOfContainer, configOfProcess } from '../discovery/agent-config.js';
import { agentContainer } from '../discovery/containers.js';
import { agentProcesses, variablesOf } from '../discovery/processes.js';
import { unitCommand } from '../discovery/unit-command.js';
import { type HostCommand, validateAgent } from '../discovery/validate-agent.js';
import { directoryOf, type Site } from './host-record.js';
import { Refusal } from './refusal.js';

export interface OldStart {
  /** What its files and flags say now; undefined if that is not fully known. */
  readonly config?: ConsulConfig | undefined;
  /** Why it could not be validated. */
  readonly unverified?: Message;
}

/** Returns the command that was saved when the old agent stopped. */
async function savedCommand({ connection, cluster }: Site): Promise<HostCommand | undefined> {
  const [program = '', cwd = '', argv = '', env = '', status = ''] = await Promise.all(
    ['program', 'cwd', 'cmdline', 'environ', 'status'].map(async (name) =>
      (await connection.readFile(`${directoryOf(cluster)}/${name}`))
        ?.toString('utf8')
        .replace(/( \(deleted\))?[\n\0]$/, ''),
    ),
  );
  const ids = (name: string): string[] =>
    new RegExp(`^${name}:.*`, 'm').exec(status)?.[0].match(/\d+/g) ?? [];
  const [[, uid], [, gid]] = [ids('Uid'), ids('Gid')];
  if (program === '' || uid === undefined) return undefined;
  const user = { uid, gid, groups: ids('Groups') };
  return { program, cwd, argv: argv.split('\0'), env: variablesOf(env.split('\0')), user };
}

/** Returns the old agent's process, if it runs directly on the host. */
export async function oldProcess({ connection, record }: Site) {
  const { origin } = record.agent;
  return (await agentProcesses(connection)).find(({ unit, pid }) =>
    origin.form === 'unit' ? unit === origin.unit : origin.form === 'process' && pid === origin.pid,
  );
}

/** Ignores suffixes such as `dev`, which the program and its API report differently. */
const release = (version: string): string => /\d+\.\d+\.\d+/.exec(version)?.[0] ?? version;

/** Returns the settings with which the agent would be another node, or start without the current data. @param cwd absent for a container */
function otherIdentity(agent: OldAgent, config: ConsulConfig, cwd: string | undefined): string[] {
  const { node_name: name, datacenter, server, data_dir: data } = config;
  const dataDir = typeof data === 'string' && cwd !== undefined ? posix.resolve('/', cwd, data) : undefined;
  return [
    ['node_name', name || undefined, agent.node],
    ['datacenter', datacenter?.toString().toLowerCase(), agent.datacenter],
    ['server', typeof server === 'boolean' ? server : undefined, agent.server],
    ['data_dir', dataDir, agent.dataDir],
  ].flatMap(([key, now, was]) =>
    now === undefined || now === was ? [] : `${key} ${was} → ${show(String(now))}`,
  );
}

async function configurationOf(
  { connection }: Site,
  command: HostCommand | { readonly container: string },
): Promise<AgentConfiguration> {
  if ('argv' in command)
    return await configOfProcess(connection, parseAgentCommand(command.argv.slice(2)), command.cwd);
  const docker = await connection.docker();
  const container = agentContainer(await docker.getContainer(command.container).inspect());
  return await configOfContainer(
    docker,
    container,
    container.options,
    container.info.Config.WorkingDir || '/',
  );
}

/** @throws Refusal, with Consul's own reason; errors of the connection */
export async function checkOldStart(site: Site): Promise<OldStart> {
  const { connection, record } = site;
  const { origin, version } = record.agent;
  const refusal = (reason: Message): Refusal =>
    new Refusal(
      msg`${originText(origin)} could not take over again: ${reason}`,
      msg`Going back, also after a failed adoption, needs Consul ${version} and the old agent’s files. Restore them, and try again.`,
    );
  const ofUnit = (unit: string) =>
    unitCommand(connection, unit, DROP_IN_NAME).catch((error: unknown) => {
      throw error instanceof RaftyardError && error.code === 'command-failed'
        ? refusal(msg`${error.text}`)
        : error;
    });
  const command =
    origin.form === 'container'
      ? { container: origin.id }
      : ((origin.form === 'unit' ? await ofUnit(origin.unit) : undefined) ??
        (await oldProcess(site)) ??
        (await savedCommand(site)));
  if (command === undefined)
    return { unverified: msg`a script starts the agent, so its flags are not known` };
  const [found, { config, unread }] = await Promise.all([
    validateAgent(connection, command),
    configurationOf(site, command),
  ]);
  if (found.version !== undefined && release(found.version) !== release(version))
    throw refusal(msg`its program is now Consul ${found.version}, but the data is from ${version}`);
  if (found.state === 'invalid') throw refusal(found.reason);
  const changes =
    unread.length > 0 ? [] : otherIdentity(record.agent, config, 'cwd' in command ? command.cwd : undefined);
  if (changes.length > 0) throw refusal(msg`its configuration has changed: ${changes}`);
  return found.state === 'valid'
    ? { config: unread.length > 0 ? undefined : config }
    : { unverified: found.reason };
}
