/** Converts the configuration files of imported agents into a document's `config` keys. */
import { groupBy } from '../../group-by.js';
import type { Path } from '../report.js';
import { show } from '../text.js';
import { type AgentSettings, isFilled } from './keys.js';
import { configProblems, consentEntries } from './rules.js';
import { type ConfigValue, type ConsulConfig, isMapping } from './values.js';

/** Keys that have a dedicated document key, or that have no effect on a running cluster. */
const EXPRESSED =
  /^(datacenter|node_name|server|bootstrap|bootstrap_expect|(retry|start)_join(_wan)?|retry_(interval|max)(_wan)?|advertise_addr(_wan)?|data_dir|client_addr|telemetry\.prometheus_retention_time)$/;

/** Paths of lists of mappings, which HCL writes as a block if they have one entry. */
const LISTS = /^\.(services|checks|watches|config_entries\.bootstrap|ui_config\.metrics_proxy\.add_headers)$/;

/** Mappings, which are read as a list if a file repeats their block. */
const BLOCKS =
  /\.(acl|tokens|addresses|ports|tls|defaults|https|internal_rpc|connect|autopilot|auto_encrypt|dns_config|http_config|ui_config|limits|node_meta|performance|telemetry|raft_logstore|feature_gates(\.bootstrap)?)$/;

/** Depth that a node's `config` may have in a document. */
const MAX_DEPTH = 12;

const isTooDeep = (value: unknown, depth = 0): boolean =>
  depth > MAX_DEPTH ||
  (typeof value === 'object' &&
    value !== null &&
    Object.values(value).some((item) => isTooDeep(item, depth + 1)));

/** Returns a value as Consul merges it into an earlier one: mappings key by key, and lists appended. Changes `before`, because copies take quadratic time. */
function merged(before: ConfigValue | undefined, value: ConfigValue, path = ''): ConfigValue {
  if (LISTS.test(path) && isMapping(value)) return merged(before, [value]);
  if (BLOCKS.test(path) && Array.isArray(value) && value.every(isMapping))
    return value.reduce<ConfigValue>((sum, block) => merged(sum, block, path), before ?? {});
  if (Array.isArray(value)) {
    const items: ConfigValue[] = Array.isArray(before) ? before : [];
    for (const item of value) items.push(item);
    return items;
  }
  if (!isMapping(value)) return value;
  const all = isMapping(before) ? before : {};
  for (const [name, item] of Object.entries(value)) {
    if (item === null) continue;
    const sum = merged(Object.hasOwn(all, name) ? all[name] : undefined, item, `${path}.${name}`);
    // An assignment to `__proto__` would set the prototype.
    Object.defineProperty(all, name, { value: sum, enumerable: true, writable: true, configurable: true });
  }
  return all;
}

const SINGLE = /^(check|service)$/i;

/** Returns a file with its top-level keys in lower case, and `check` and `service` as list entries, which follow the file's lists. */
const spelled = (file: ConsulConfig): ConsulConfig[] =>
  Object.entries(file)
    .sort(([a], [b]) => Number(SINGLE.test(a)) - Number(SINGLE.test(b)))
    .map(([key, value]) => ({
      [key.toLowerCase().replace(SINGLE, '$1s')]: value,
    }));

/** Returns the configuration that results from an agent's files. @param files in the order in which the agent reads them */
export function mergedFiles(files: readonly ConsulConfig[]): ConsulConfig {
  const all = files.flatMap(spelled).reduce<ConfigValue>((sum, part) => merged(sum, part), {});
  return isMapping(all) ? all : {};
}

/** Returns a value without the entries at these paths. List entries are removed whole, as are mappings that become empty. */
function without(value: ConfigValue, paths: readonly Path[]): ConfigValue | undefined {
  if (paths.length === 0) return value;
  if (typeof value !== 'object' || paths.some((path) => path.length === 0)) return undefined;
  const byFirst = groupBy(paths, ([first]) => first);
  if (Array.isArray(value)) {
    const items = value.filter((_item, index) => !byFirst.has(index));
    return items.length === 0 ? undefined : items;
  }
  const entries = Object.entries(value).flatMap(([key, item]) => {
    const rest = without(item, byFirst.get(key)?.map((path) => path.slice(1)) ?? []);
    return rest === undefined ? [] : [[key, rest] as const];
  });
  return entries.length === 0 ? undefined : Object.fromEntries(entries);
}

export interface CarriedConfig {
  readonly config: ConsulConfig;
  /** Keys (never values) that `config` rejects: secrets, commands, and settings that Raftyard manages. */
  readonly leftOut: readonly string[];
}

/** Returns the part of an agent's files that a document can represent. @param files in the order in which the agent reads them */
export function carriedConfig(files: readonly ConsulConfig[]): CarriedConfig {
  const parts = files.flatMap(spelled);
  const all = mergedFiles(parts.filter((part) => !isTooDeep(part)));
  const paths = [...configProblems(all), ...consentEntries(all)].map(({ path }) => path);
  const config = without(all, paths);
  const keys = [
    ...paths.map((path) => path.filter((part) => typeof part === 'string').join('.')),
    ...parts.filter((part) => isTooDeep(part)).flatMap((part) => Object.keys(part)),
  ];
  return {
    config: isMapping(config) ? config : {},
    leftOut: [...new Set(keys)].filter((key) => !EXPRESSED.test(key)).map(show),
  };
}

const sameValue = (a: unknown, b: unknown): boolean => JSON.stringify(a) === JSON.stringify(b);

/** Returns the keys that have the same value in all configurations. */
const common = ([first = {}, ...others]: readonly ConsulConfig[]): ConsulConfig =>
  Object.fromEntries(
    Object.entries(first).filter(([key, value]) => others.every((other) => sameValue(other[key], value))),
  );

const beyond = (config: ConsulConfig, shared: ConsulConfig): ConsulConfig =>
  Object.fromEntries(Object.entries(config).filter(([key]) => !Object.hasOwn(shared, key)));

type Agent = { readonly server: boolean; readonly config: ConsulConfig };

/** Returns the settings shared by all agents or by a role, and a function that returns one agent's remaining settings. */
export function sharedConfigs(agents: readonly Agent[]): {
  readonly settings: AgentSettings;
  readonly ownOf: (agent: Agent) => ConsulConfig;
} {
  const config = common(agents.map((agent) => agent.config));
  const ofRole = (server: boolean): ConsulConfig =>
    beyond(common(agents.filter((agent) => agent.server === server).map((agent) => agent.config)), config);
  const [serverConfig, clientConfig] = [ofRole(true), ofRole(false)];
  return {
    settings: Object.fromEntries(
      Object.entries({ config, serverConfig, clientConfig }).filter(([, own]) => isFilled(own)),
    ),
    ownOf: (agent) => beyond(agent.config, { ...config, ...(agent.server ? serverConfig : clientConfig) }),
  };
}
