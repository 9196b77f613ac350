/**
 * Changes an unmanaged agent's settings with a file of their own, which Consul reads after the others: editing someone's HCL with sed
 * would be a guess. A later file replaces values and appends to lists, but a flag beats every file. Source: Consul's agent/config/builder.go
 */
import { settingsOf } from '../../consul/option-keys.js';
import { asAgent, type Message, msg } from '../../text/index.js';
import { backUp, controlOf, line, printLines, word, writePrivate } from './commands.js';
import { byCommands, type HostAgent, type Site } from './site.js';
import type { Repair, RepairStep } from './types.js';

export type Settings = Readonly<Record<string, unknown>>;

/** The table of options omits `-encrypt`, whose value is a secret. */
const keyOfFlag = (name: string): string =>
  settingsOf([{ name, value: '1' }]).settings[0]?.path[0] ?? name.replaceAll('-', '_');

const flagsFor = ({ runtime }: HostAgent, keys: readonly string[]): string[] =>
  runtime.flags.filter((flag) => keys.includes(keyOfFlag(flag.replace(/^-+/, ''))));

/** Returns whether a flag or a file sets a top-level key. */
export const sets = (agent: HostAgent, key: string): boolean =>
  flagsFor(agent, [key]).length > 0 || agent.runtime.files.some(({ keys }) => keys.includes(key));

/** Returns a name that sorts after the agent's other files; undefined if there is none. */
function fileName({ runtime: { files, configDir } }: HostAgent, subject: string): string | undefined {
  const inFolder = files.flatMap(({ name }) =>
    name.startsWith(`${configDir?.name}/`) ? name.replace(/^.*\//, '') : [],
  );
  const others = inFolder.filter((name) => !/^z+-repair-/.test(name));
  return ['zz', 'zzzzzz']
    .map((start) => `${start}-repair-${subject}.json`)
    .find((name) => others.every((other) => other < name));
}

/** Returns why a file cannot change these settings; undefined if it can. */
function obstacle(agent: HostAgent, settings: Settings): Message | undefined {
  const { node, runtime } = agent;
  if (runtime.managed)
    return msg`Raftyard manages ${node}: run doctor with its document, and change it there.`;
  const keys = Object.keys(settings).filter((key) => !Array.isArray(settings[key]));
  const flags = flagsFor(agent, keys).map((flag) => flag.replace(/^-*/, '-'));
  if (flags.length === 0) return undefined;
  const flagOf = (key: string): string =>
    (flagsFor(agent, [key])[0] ?? key.replace(/_addr$/, '').replaceAll('_', '-')).replace(/^-*/, '-');
  const wanted = Object.entries(settings)
    .flatMap(([key, value]) => [value].flat().map((one) => `${flagOf(key)}=${one}`))
    .join(' ');
  if (runtime.container !== undefined)
    return msg`${node} has ${flags} in its command, which no file overrides. Recreate the container ${runtime.container} with the same data, and with ${wanted}.`;
  return runtime.unit === undefined
    ? msg`${node} has ${flags} in its command, which no file overrides. Start it with ${wanted}.`
    : msg`${node} has ${flags} in its command, which no file overrides. Change it to ${wanted} with ${line('systemctl', 'edit', '--full', runtime.unit)}, then restart it.`;
}

/**
 * Returns the commands that add a file to the agent's configuration; undefined if Consul would not read it last.
 * @param output prints its content
 */
export function addFile(
  agent: HostAgent,
  subject: string,
  output: string,
  secret = false,
): string[] | undefined {
  const { configDir, container, dataDir, flags } = agent.runtime;
  const name = fileName(agent, subject);
  // With the first, Consul would also read the backups.
  if (!configDir || !name || flags.some((flag) => /^-*(config-format|hcl)$/.test(flag))) return undefined;
  if (configDir.path !== undefined) {
    const path = `${configDir.path}/${name}`;
    if (!secret) return [backUp(path), `${output} > ${word(path)}`, line('chmod', '644', path)];
    return dataDir === undefined ? undefined : [backUp(path), ...writePrivate(output, path, dataDir)];
  }
  if (container === undefined || secret) return undefined;
  return [
    'file=$(mktemp)',
    `${output} > "$file"`,
    'chmod 644 "$file"',
    `docker cp "$file" ${word(`${container}:${configDir.name}/${name}`)}`,
    'rm "$file"',
  ];
}

/** Returns the commands that write settings, or else what the user must do. */
export function override(agent: HostAgent, settings: Settings): string[] | Message {
  const text = JSON.stringify(settings);
  const [subject = ''] = Object.keys(settings);
  return (
    obstacle(agent, settings) ??
    addFile(agent, subject, printLines(text)) ??
    msg`Set ${text} in the configuration of ${agent.node}, then restart it.`
  );
}

export const OVERRIDE_NOTE = msg`The new file overrides the others. Make the same change wherever you maintain this configuration; then you can remove the file.`;

export const neededNote = ({ node }: HostAgent): Message =>
  msg`Quorum may need ${node}, so no command stops it. Restart it once the other servers are healthy, or when an outage is acceptable.`;

/** Returns the repair that changes settings and restarts the agents: of those that vote, at most one. */
export function reconfigure(
  site: Site,
  title: Message,
  changes: readonly (readonly [HostAgent, Settings])[],
  notes: readonly Message[] = [],
): Repair | undefined {
  if (changes.length === 0) return undefined;
  const written = changes.map(([agent, settings]) => ({ agent, commands: override(agent, settings) }));
  const byHand = written.flatMap(({ commands }) => (Array.isArray(commands) ? [] : commands));
  const spared = written.find(
    ({ agent, commands }) => Array.isArray(commands) && site.mayVote(agent) && !site.needs(agent),
  );
  const later: Message[] = [];
  const steps = written.flatMap(({ agent, commands }): RepairStep[] => {
    if (!Array.isArray(commands)) return [];
    const { host, node } = agent;
    const control = controlOf(agent);
    if (control !== undefined && (!site.mayVote(agent) || agent === spared?.agent)) {
      const restart = [...control.stop, ...control.start];
      return [
        { host, purpose: msg`Reconfigure and restart ${asAgent(node)}`, commands: [...commands, ...restart] },
      ];
    }
    later.push(
      site.mayVote(agent) ? neededNote(agent) : msg`Then restart ${asAgent(node)} in the way you started it.`,
    );
    return [{ host, purpose: msg`Reconfigure ${node}`, commands }];
  });
  return byCommands(title, steps, [
    ...notes,
    ...byHand,
    ...later,
    ...(steps.length > 0 ? [OVERRIDE_NOTE] : []),
  ]);
}
