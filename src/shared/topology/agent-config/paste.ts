/** Reads a service file of Consul, or the body of a registration over its HTTP API, into definitions for a document. */
import { type Message, msg } from '../../text/message.js';
import { MAX_TEXT } from '../../values/index.js';
import { check, service } from '../services-shape.js';
import { show } from '../text.js';
import { parseConsulFile } from './hcl.js';
import { isSecret } from './secrets.js';
import { type ConfigValue, type ConsulConfig, folded, isMapping } from './values.js';

export interface ServiceFile {
  /** Input for `addServices`; document validation reports any problems. Empty if there is an error. */
  readonly services: readonly ConsulConfig[];
  /** Explains the omitted entries. */
  readonly notes: readonly Message[];
  readonly error?: Message;
}

const MAX_DEPTH = 12;

const PROXY_KEYS =
  'passing warning native sidecar_service destination_service_name destination_service_id local_service_address ' +
  'local_service_port local_service_socket_path mode transparent_proxy outbound_listener_port dialed_directly config upstreams ' +
  'mesh_gateway expose paths listener_port path protocol local_path_port destination_type destination_name ' +
  'destination_namespace destination_partition destination_peer datacenter local_bind_address local_bind_port ' +
  'local_bind_socket_path local_bind_socket_mode region zone default service_id token';

/** Consul's spelling of each key by its folded form: files ignore case, and the HTTP API has `EnableTagOverride`. */
const SPELLING: ReadonlyMap<string, string> = new Map([
  ...[...Object.keys(service.shape), ...Object.keys(check.shape), ...PROXY_KEYS.split(' ')].map(
    (key) => [folded(key), key] as const,
  ),
  ['checkid', 'id'],
  ['scriptargs', 'args'],
]);

/** Mappings with user-defined keys. */
const FREE: ReadonlySet<string> = new Set(['meta', 'header', 'tagged_addresses', 'config']);
/** Mappings that HCL converters wrap in a list. */
const BLOCKS: ReadonlySet<string> = new Set([
  ...FREE,
  'check',
  'weights',
  'connect',
  'proxy',
  'sidecar_service',
]);

const LISTS: ReadonlySet<string> = new Set(['checks', 'upstreams', 'paths', 'ports']);

class TooDeep extends Error {}

/** Returns whether Consul treats a value like an absent one. */
const isUnset = (key: string, value: ConfigValue): boolean =>
  value === '' ||
  (key === 'port' && value === 0) ||
  (typeof value === 'object' && Object.keys(value).length === 0 && key !== 'sidecar_service');

/** Returns a value in Consul's spelling, without unset or secret entries. @param keys path to the value */
function respelled(
  value: unknown,
  keys: readonly string[],
  secrets: Set<string>,
  depth = 0,
): ConfigValue | undefined {
  if (depth > MAX_DEPTH) throw new TooDeep();
  const last = keys.at(-1) ?? '';
  if (isSecret({ path: [], keys: keys.map(folded), value })) {
    secrets.add(keys.join('.'));
    return undefined;
  }
  if (Array.isArray(value)) {
    const items = value
      .map((item) => respelled(item, keys, secrets, depth + 1))
      .filter((item) => item !== undefined);
    return BLOCKS.has(last) && items.length === 1 ? items[0] : items;
  }
  if (!isMapping(value)) return (value as ConfigValue | null) ?? undefined;
  const free = FREE.has(last) || keys.includes('config');
  return Object.fromEntries(
    Object.entries(value).flatMap(([written, item]) => {
      const name = free ? written : (SPELLING.get(folded(written)) ?? written);
      // HCL repeats `check` for several checks, and writes a one-element list as a block.
      const key =
        !free && name === 'check' && Array.isArray(item) && item.length > 1 && !('checks' in value)
          ? 'checks'
          : name;
      const result = respelled(
        !free && LISTS.has(key) && isMapping(item) ? [item] : item,
        [...keys, key],
        secrets,
        depth + 1,
      );
      // A service's own check always belongs to it.
      if (result === undefined || key === 'service_id') return [];
      return isUnset(key, result) && (!free || last === 'header') ? [] : [[key, result]];
    }),
  );
}

/** Returns the definitions in a file, and its other top-level keys. */
function definitionsIn(file: unknown): {
  readonly found: readonly unknown[];
  readonly others: readonly string[];
} {
  if (!isMapping(file)) return { found: Array.isArray(file) ? file : [], others: [] };
  const keys = Object.keys(file);
  if (keys.some((key) => folded(key) === 'name')) return { found: [file], others: [] };
  const isServices = (key: string): boolean => /^services?$/.test(folded(key));
  return {
    found: keys.filter(isServices).flatMap((key) => file[key]),
    others: keys.filter((key) => !isServices(key)),
  };
}

const failed = (error: Message): ServiceFile => ({ services: [], notes: [], error });

/** Reads JSON or HCL with `service` or `services`, a single definition, or a list of them. Tokens and other secrets are left out. Never throws. */
export function readServiceFile(text: string): ServiceFile {
  if (text.length > MAX_TEXT) return failed(msg`the text is larger than 4 MiB`);
  const file = parseConsulFile(text.trim().replace(/^```\w*|```$/g, ''));
  if (file === undefined) return failed(msg`the text is neither valid JSON nor valid HCL`);
  const secrets = new Set<string>();
  try {
    const { found, others } = definitionsIn(file);
    const services = found.map((definition) => respelled(definition, [], secrets)).filter(isMapping);
    if (services.length === 0) return failed(msg`the text contains no service definition`);
    if (services.length < found.length || services.some(({ name }) => typeof name !== 'string'))
      return failed(msg`each service definition must be an object with a name`);
    return {
      services,
      notes: [
        ...(secrets.size === 0 ? [] : [msg`secrets were omitted: ${[...secrets].slice(0, 20).map(show)}`]),
        ...(others.length === 0
          ? []
          : [msg`only services were read; these keys belong in config: ${others.slice(0, 20).map(show)}`]),
      ],
    };
  } catch (error) {
    if (!(error instanceof TooDeep)) throw error;
    return failed(msg`the document is nested too deeply`);
  }
}
