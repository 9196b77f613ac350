/** The settings that take precedence over a node's `config`: its options, and the files that Raftyard writes. */
import { parseAgentCommand } from '../../consul/index.js';
import { settingsOf } from '../../consul/option-keys.js';
import { templateOf } from '../../desired/index.js';
import type { DesiredNode } from '../../desired/types.js';
import { type Entry, entriesOf } from '../../topology/agent-config/values.js';

/** A single value, or one item of a list. */
interface Leaf {
  /** Such as `limits.rpc_rate`. */
  readonly key: string;
  readonly value: unknown;
  readonly inList: boolean;
}

const leaves = (entries: Iterable<Pick<Entry, 'path' | 'value'>>): Leaf[] =>
  [...entries]
    .filter(({ value }) => typeof value !== 'object')
    .map(({ path, value }) => ({
      key: path.filter((part) => typeof part === 'string').join('.'),
      value,
      inList: typeof path.at(-1) === 'number',
    }));

const optionLeaves = ({ container }: DesiredNode): Leaf[] =>
  leaves(
    settingsOf(parseAgentCommand(container.command)).settings.flatMap((setting) => [
      setting,
      ...entriesOf(setting.value, setting.path),
    ]),
  );

/** Returns the values that `config` and the options give to each key, by its name in lower case. Consul joins lists; otherwise the last counts. */
export function valuesByKey(node: DesiredNode): ReadonlyMap<string, readonly unknown[]> {
  const values = new Map<string, unknown[]>();
  for (const { key, value } of [...leaves(entriesOf(node.config)), ...optionLeaves(node)])
    values.set(key.toLowerCase(), [...(values.get(key.toLowerCase()) ?? []), value]);
  return values;
}

/** `-ui` sets this key, of which `ui` is the deprecated spelling. */
export const UI_KEY = 'ui_config.enabled';

/** Returns the one spelling of a key. Only the names in `node_meta` are case-sensitive. */
export const currentKey = (key: string): string =>
  key === 'ui' ? UI_KEY : key.startsWith('node_meta.') ? key : key.toLowerCase();

/** Returns the keys of a node's `config` that an agent option or one of Raftyard's files sets to another value. */
export function overriddenKeys(node: DesiredNode): string[] {
  const { config, files, secret } = node;
  if (config === undefined) return [];
  const own = [
    files.find(({ path }) => path.endsWith('/raftyard.json'))?.content,
    secret && templateOf(secret),
  ];
  const later = [...own.flatMap((text = '{}') => leaves(entriesOf(JSON.parse(text)))), ...optionLeaves(node)];
  const values = new Map(later.map(({ key, value }) => [currentKey(key), value]));
  // Servers sign the clients' certificates with the service mesh's CA, so Consul turns it on.
  if (values.get('auto_encrypt.allow_tls') === true) values.set('connect.enabled', true);
  return leaves(entriesOf(config))
    .filter(({ key, inList }) => !inList && !/^(checks?|watches|config_entries)\./.test(key))
    .filter(({ key, value }) => (values.get(currentKey(key)) ?? value) !== value)
    .map(({ key }) => key);
}
