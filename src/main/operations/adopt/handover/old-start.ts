/** Checks that the old agent could start again, as the same node and with the same Consul. Changes nothing. */
import { posix } from 'node:path';
import { type IdentityChange, identityChanges } from '../../../../shared/consul/index.js';
import { RaftyardError } from '../../../../shared/errors.js';
import { DROP_IN_NAME, originText } from '../../../../shared/operations/adopt/steps.js';
import type { OldAgent } from '../../../../shared/plan/adopted/types.js';
import { type Message, msg } from '../../../../shared/text/index.js';
import type { ConsulConfig } from '../../../../shared/topology/agent-config/values.js';
import { show } from '../../../../shared/topology/text.js';
import { directoryOf, type Site } from '../../../engine/state/adoption-record.js';
import { type NextStart, nextStartInContainer, nextStartOnHost } from '../../../probes/agent/next-start.js';
import { agentProcesses, variablesOf } from '../../../probes/agent/processes.js';
import { unitCommand } from '../../../probes/agent/unit-command.js';
import { type HostCommand, validateAgent } from '../../../probes/agent/validate-agent.js';
import type { OldServer } from '../revoked-tokens.js';
import { Refusal } from './refusal.js';

export interface OldStart {
  /** What its files and flags say now; undefined if that is not fully known. */
  readonly config?: ConsulConfig | undefined;
  /** Those of its files that could be read. */
  readonly files?: OldServer['files'];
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
  return (await agentProcesses(connection)).processes.find(({ unit, pid }) =>
    origin.form === 'unit' ? unit === origin.unit : origin.form === 'process' && pid === origin.pid,
  );
}

/** Ignores suffixes such as `dev`, which the program and its API report differently. */
const release = (version: string): string => /\d+\.\d+\.\d+/.exec(version)?.[0] ?? version;

/** Returns the settings with which the agent would be another node, or start without the current data. */
function changesOf(
  agent: OldAgent,
  { configuration: { config }, cwd, hostname }: NextStart,
): IdentityChange[] {
  const { node: nodeName, datacenter, server, origin, dataDir: expected } = agent;
  const changes = identityChanges({ nodeName, datacenter, server }, config, hostname);
  // The record has the host's path of a container's data, which its mounts decide.
  const { data_dir: folder } = config;
  if (typeof folder !== 'string' || origin.form === 'container') return changes;
  const found = posix.resolve('/', cwd, folder);
  return found === expected ? changes : [...changes, { key: 'data_dir', expected, found, isDefault: false }];
}

async function nextStartOf(
  { connection }: Site,
  command: HostCommand | { readonly container: string },
): Promise<NextStart> {
  if ('argv' in command) return await nextStartOnHost(connection, command);
  const docker = await connection.docker();
  return await nextStartInContainer(connection, await docker.getContainer(command.container).inspect());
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
  const [found, start] = await Promise.all([validateAgent(connection, command), nextStartOf(site, command)]);
  const { config, files, unread } = start.configuration;
  if (found.version !== undefined && release(found.version) !== release(version))
    throw refusal(msg`its program is now Consul ${found.version}, but the data is from ${version}`);
  if (found.state === 'invalid') throw refusal(found.reason);
  if (unread.length > 0)
    return {
      unverified: msg`Raftyard cannot read ${unread}, which may change the agent’s name, datacenter, role or data directory`,
      files,
    };
  // A script may pass a flag for a key that the files lack.
  const changes = changesOf(record.agent, start)
    .filter(({ isDefault }) => !isDefault || found.state === 'valid')
    .map(({ key, expected, found: now }) => `${key} ${expected} → ${show(now)}`);
  if (changes.length > 0) throw refusal(msg`its configuration has changed: ${changes}`);
  return found.state === 'valid' ? { config, files } : { unverified: found.reason, files };
}
