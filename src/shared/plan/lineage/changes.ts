/** Compares documents by what they deploy. SSH settings, the names of hosts and `expect` are left out: they can differ between operators. */
import { digestOf } from '../../digest.js';
import { meaningOf } from '../../topology/defaults.js';
import type { Topology } from '../../topology/types.js';

/** A difference in one key, such as `applications.billing`. */
export interface KeyChange {
  readonly key: string;
  /** As JSON; absent if the key was added. */
  readonly before?: string | undefined;
  /** As JSON; absent if the key was removed. */
  readonly after?: string | undefined;
}

/** The value of a key that stands for an item of a list. */
export const ITEM = '';

type Keys = ReadonlyMap<string, string>;

const isMapping = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null;

/** Returns what identifies an item in a list: its ID or name, a private port with its sources, or else its value. */
function nameOf(item: unknown): string {
  if (!isMapping(item)) return String(item);
  if (Array.isArray(item['from'])) return `${item['port']} from ${item['from'].join(' ')}`;
  const name = item['id'] ?? item['name'];
  return typeof name === 'string' ? name : JSON.stringify(item);
}

function collect(keys: Map<string, string>, key: string, value: unknown): void {
  if (Array.isArray(value))
    for (const item of value) {
      const name = nameOf(item);
      keys.set(`${key}.${name}`, ITEM);
      if (isMapping(item) && (item['id'] ?? item['name']) === name) collect(keys, `${key}.${name}`, item);
    }
  else if (isMapping(value))
    for (const [name, part] of Object.entries(value))
      collect(keys, key === '' ? name : `${key}.${name}`, part);
  else if (value !== undefined) keys.set(key, JSON.stringify(value));
}

function keysOf(topology: Topology, byMeaning = false, hasApplications = false): Keys {
  const { hosts, datacenters, secureByOmission: _omitted, expect: _expect, ...given } = topology;
  const settings = byMeaning ? meaningOf(given, hasApplications) : given;
  const byName = new Map(hosts.map((host) => [host.name, host]));
  const nodes = datacenters.flatMap(({ name: datacenter, nodes: own }) =>
    own.map(({ host, ...node }) => {
      const { advertise, advertiseWan, runtime } = byName.get(host) ?? {};
      return { ...node, datacenter, advertise, advertiseWan, runtime };
    }),
  );
  const keys = new Map<string, string>();
  // The format deploys nothing. The digests of earlier revisions include its number.
  collect(keys, '', { ...settings, version: 1, nodes });
  return keys;
}

/** A bare `registerContainers: true` has no key. Stored digests lack it, so only comparisons get one. */
const withRegistrar = (keys: Keys, { registerContainers }: Topology): Keys =>
  registerContainers === undefined ? keys : new Map([...keys, ['registerContainers', ITEM]]);

/** Returns the keys of topologies in a form in which they can be compared: by their meaning, if the formats have different defaults. */
function comparable<Topologies extends readonly Topology[]>(...all: Topologies) {
  const isMixed = all.some(({ version }) => version !== all[0]?.version);
  const hasApplications = all.some(({ applications }) => applications?.length);
  return all.map((one) => withRegistrar(keysOf(one, isMixed, hasApplications), one)) as {
    [Index in keyof Topologies]: Keys;
  };
}

/** Returns a digest that is equal for documents of one format without {@link documentChanges}. */
export const deployedDigest = (topology: Topology): string =>
  digestOf([...keysOf(topology)].sort(([a], [b]) => (a < b ? -1 : 1)));

const differences = (before: Keys, after: Keys): KeyChange[] =>
  [...new Set([...before.keys(), ...after.keys()])]
    .filter((key) => before.get(key) !== after.get(key))
    .map((key) => ({ key, before: before.get(key), after: after.get(key) }));

/** Omits the keys of items that were added or removed as a whole. They follow their item. */
function withoutItemKeys(changes: readonly KeyChange[]): readonly KeyChange[] {
  let item: string | undefined;
  return changes.filter(({ key, before, after }) => {
    if (item !== undefined && key.startsWith(`${item}.`)) return false;
    item = (before ?? after) === ITEM ? key : undefined;
    return true;
  });
}

/** Returns the changes from one document to another. */
export const documentChanges = (before: Topology, after: Topology): readonly KeyChange[] =>
  withoutItemKeys(differences(...comparable(before, after)));

/** Returns the changes from `base` to `theirs` that `ours` does not have. */
export function undoneChanges(base: Topology, theirs: Topology, ours: Topology): readonly KeyChange[] {
  const [old, other, own] = comparable(base, theirs, ours);
  return withoutItemKeys(differences(old, other).filter(({ key, after }) => own.get(key) !== after));
}
