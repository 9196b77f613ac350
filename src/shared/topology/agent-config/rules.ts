/** Validates every `config` of a document. Consul itself checks the names and types of the other keys, before an apply changes anything. */
import { msg } from '../../text/message.js';
import type { Problem } from '../fields.js';
import { fields, list } from '../lenient.js';
import type { Path, Report } from '../report.js';
import { show } from '../text.js';
import { CONFIG_KEYS } from './keys.js';
import { refusalOf } from './refusals.js';
import { valueProblem } from './secrets.js';
import { commandEntries, type Entry, entriesOf, isDockerEntry, isMapping } from './values.js';

/** Blocks whose keys Raftyard reads: to merge them, and to decide between reload and restart. */
const READ_BLOCKS: ReadonlySet<unknown> = new Set([
  'limits',
  'telemetry',
  'ports',
  'addresses',
  'acl',
  'tls',
]);

/** One spelling for each key: two spellings would not override each other. */
function spellingProblem({ path }: Entry): Problem | undefined {
  const key = path.at(-1);
  const read = path.length === 1 || (path.length === 2 && READ_BLOCKS.has(path[0]));
  if (!read || typeof key !== 'string' || /^[a-z][a-z0-9_]*$/.test(key)) return undefined;
  return {
    code: 'bad-key',
    message: key.includes('.')
      ? msg`Consul does not read dotted keys: write "${show(key)}" as nested mappings`
      : msg`write "${show(key)}" as in Consul’s documentation, in lower case with underscores`,
  };
}

/** Returns the problems of a configuration, with paths from its top; none below an entry that is refused as a whole. */
export function configProblems(config: unknown): (Problem & { readonly path: Path })[] {
  const problems: (Problem & { readonly path: Path })[] = [];
  for (const entry of entriesOf(config)) {
    const last = problems.at(-1);
    if (last?.code !== 'bad-key' && last?.path.every((part, index) => entry.path[index] === part) === true)
      continue;
    const problem = refusalOf(entry) ?? valueProblem(entry) ?? spellingProblem(entry);
    if (problem !== undefined) problems.push({ ...problem, path: entry.path });
  }
  return problems;
}

/** Returns the entries of a configuration that need `scriptChecks`: watches, and checks with commands. */
export const consentEntries = (config: unknown): Entry[] => [
  ...[...entriesOf(config)].filter(({ keys, path }) => path.length === 1 && keys[0] === 'watches'),
  ...commandEntries(config),
];

/** Reports entries that run commands without `scriptChecks`, and those that need the Docker socket. */
export function checkCommandEntries(
  entries: readonly Entry[],
  at: Path,
  consent: boolean,
  report: Report,
): void {
  for (const entry of entries) {
    const path = [...at, ...entry.path];
    if (!consent)
      report.add(
        'script-checks',
        path,
        msg`watches and checks with commands run programs or send the cluster’s data elsewhere; to allow them, set scriptChecks: true at the top of the document`,
        { at: 'key' },
      );
    else if (isDockerEntry(entry))
      report.warn(
        'docker-check',
        path,
        msg`for this check, the Docker socket is mounted into Consul’s container: anyone who controls Consul there has root access to the host`,
      );
  }
}

/** Returns the configurations of a possibly invalid document, with their paths. */
function configsIn(document: unknown): { readonly path: Path; readonly config: unknown }[] {
  const top = fields(document);
  return [
    ...CONFIG_KEYS.map((key) => ({ path: [key], config: top[key] })),
    ...list(top['datacenters']).flatMap((datacenter, d) =>
      list(fields(datacenter)['nodes']).map((node, n) => ({
        path: ['datacenters', d, 'nodes', n, 'config'],
        config: fields(node)['config'],
      })),
    ),
  ].filter(({ config }) => isMapping(config) && Object.keys(config).length > 0);
}

/**
 * Checks all rules about `config`.
 * @returns whether any configuration needs `scriptChecks`
 */
export function checkConfigs(document: unknown, report: Report): boolean {
  const { bootstrap, scriptChecks } = fields(document);
  let needsConsent = false;
  for (const { path, config } of configsIn(document)) {
    if (bootstrap === 'classic')
      report.add(
        'config-classic',
        path,
        msg`the classic style does not support configuration files; use robust, or agentOptions`,
        { at: 'key' },
      );
    for (const { code, message, path: below } of configProblems(config))
      report.add(code, [...path, ...below], message, { at: 'key' });
    const commands = consentEntries(config);
    checkCommandEntries(commands, path, scriptChecks === true, report);
    needsConsent ||= commands.length > 0;
  }
  return needsConsent;
}
