/** A node's container as one configuration document, from its options, its files and its image. */
import { type AgentOption, type ImageFamily, imageFamily, parseAgentCommand } from '../../consul/index.js';
import { type Json, type Setting, settingsOf } from '../../consul/option-keys.js';
import type { DesiredNode } from '../../desired/types.js';
import { isMapping, mergeConfigs } from '../../topology/agent-config/values.js';
import { currentKey, knowsFlag, takesValue } from '../../versions/index.js';
import { filesOf } from '../nodes.js';

export interface ConsulDocument {
  readonly value: { readonly [key: string]: Json };
  /** Command-line options that this version does not support or has no configuration key for. */
  readonly rest: readonly string[];
}

/** Returns the settings of the image itself, without any option; see {@link imageFamily}. */
function ofImage(family: ImageFamily): Setting[] {
  const data = { path: ['data_dir'], value: family.dataDir };
  if (family.family !== 'progrium') return family.needsDataDir ? [] : [data];
  return [
    data,
    { path: ['ui_dir'], value: '/ui' },
    { path: ['client_addr'], value: '0.0.0.0' },
    { path: ['ports', 'dns'], value: 53 },
    { path: ['recursors'], value: ['8.8.8.8'] },
  ];
}

/** Returns the settings of the files in the container's configuration directory. */
function ofFiles(node: DesiredNode): Setting[] {
  return filesOf(node).configuration.flatMap(({ content }) =>
    Object.entries(JSON.parse(content) as Record<string, Json>).map(([key, value]) => ({
      path: [key],
      value,
    })),
  );
}

/** Renames a key that another one has replaced in that version: `start_join` is `retry_join` from 1.15 on. */
function forVersion({ path, value }: Setting, version: string | undefined): Setting {
  const [name = '', ...more] = path;
  return { path: more.length > 0 ? path : currentKey(version, name).split('.'), value };
}

const written = ({ name, value }: AgentOption): string =>
  name === '' ? (value ?? '') : `-${name}${value === undefined ? '' : `=${value}`}`;

/** Merges two lists under one key: those of `-join` and `-retry-join`, where the former is an alias. */
const joined = (before: Json | undefined, value: Json): Json =>
  Array.isArray(before) && Array.isArray(value) ? [...new Set([...before, ...value])] : value;

function place(settings: readonly Setting[]): { [key: string]: Json } {
  const document = new Map<string, Json>();
  for (const { path, value } of settings) {
    const [head = '', inner] = path;
    const before = document.get(head);
    const next = inner === undefined ? value : { [inner]: value };
    document.set(
      head,
      isMapping(before) && isMapping(next) ? mergeConfigs([before, next]) : joined(before, next),
    );
  }
  return Object.fromEntries(document);
}

/**
 * Returns the container's agent as a configuration file, with the keys that its version supports. Equivalent to the container's command,
 * its configuration directory, and the arguments that the image's entrypoint adds.
 *
 * Source: https://developer.hashicorp.com/consul/docs/reference/agent/configuration-file
 */
export function consulDocument(node: DesiredNode): ConsulDocument {
  const { container } = node;
  const family = imageFamily(container.image);
  // The files of this directory are already part of the document.
  const options = parseAgentCommand(container.command.slice(family.commandPrefix.length)).filter(
    ({ name }) => name !== 'config-dir',
  );
  const known = ({ name, value }: AgentOption): boolean =>
    (knowsFlag(family.version, name) || name === 'dc') && takesValue(family.version, 'flag', name, value);
  const { settings, rest } = settingsOf(options.filter(known));
  const all = [
    { path: ['node_name'], value: container.hostname },
    ...ofImage(family),
    ...ofFiles(node),
    ...settings,
  ];
  return {
    value: place(all.map((setting) => forVersion(setting, family.version))),
    rest: [...rest, ...options.filter((option) => !known(option))].map(written),
  };
}
