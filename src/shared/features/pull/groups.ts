/** Puts the clients of a merged datacenter back into the client groups that they were written in. */
import { groupBy } from '../../group-by.js';
import { DEFAULT_GROUP_NAME, GROUP_CONTAINER, memberName } from '../../topology/client-groups.js';
import { fingerprint } from '../../topology/compare.js';
import { type Fields, list, text } from '../../topology/lenient.js';
import { defined } from '../../values/defined.js';
import { expandRanges, isIpAddress, MAX_HOSTS } from '../../values/index.js';
import { keysOf } from './values.js';

/** The nodes of a datacenter and all hosts, by name. */
export interface Members {
  readonly nodes: ReadonlyMap<string, Fields>;
  readonly hosts: ReadonlyMap<string, Fields>;
}

/** Returns the prefix of the names of a group's members. */
export const prefixOf = (group: Fields): string => text(group['name']) ?? DEFAULT_GROUP_NAME;

function expand(pattern: unknown): string[] {
  const addresses = expandRanges(String(pattern), MAX_HOSTS);
  return Array.isArray(addresses) ? addresses : [];
}

/** Returns the names of a group's members. */
export const memberNames = (group: Fields): string[] =>
  list(group['addresses'])
    .flatMap(expand)
    .map((address) => memberName(prefixOf(group), address));

/** Returns addresses with three or more consecutive IPv4 addresses written as a range. */
function asRanges(addresses: readonly string[]): string[] {
  const runs: { readonly network: string; readonly first: number; readonly all: string[] }[] = [];
  for (const address of addresses) {
    const [, network = address, last] = /^(\d+\.\d+\.\d+\.)(\d+)$/.exec(address) ?? [];
    const run = runs.at(-1);
    if (run?.network === network && run.first + run.all.length === Number(last)) run.all.push(address);
    else runs.push({ network, first: Number(last), all: [address] });
  }
  return runs.flatMap(({ network, first, all }) =>
    all.length < 3 ? all : [`${network}[${first}:${first + all.length - 1}]`],
  );
}

/** Returns the keys that a group needs to stand for a node and its host; undefined if no group with this prefix can. */
export function groupKeys(prefix: string, name: string, { nodes, hosts }: Members): Fields | undefined {
  const {
    name: _node,
    host,
    role,
    container,
    agentOptions,
    config,
    services,
    ...node
  } = nodes.get(name) ?? {};
  const { name: _host, address, ssh, ...rest } = hosts.get(name) ?? {};
  const fits =
    host === name &&
    role === 'client' &&
    keysOf(node, rest).length === 0 &&
    !keysOf(ssh).includes('hostKeys') &&
    isIpAddress(String(address)) &&
    memberName(prefix, String(address)) === name;
  if (!fits) return undefined;
  const named = container === GROUP_CONTAINER ? undefined : container;
  return defined({ container: named, agentOptions, config, services, ssh });
}

export interface Regrouped {
  readonly addresses: readonly string[];
  /** The keys that all members have. */
  readonly keys: Fields;
}

/**
 * Returns a group with those of its members that are still configured alike, and with the new clients that match them; undefined if it
 * has no members left.
 * @param free the nodes that have no entry yet; the members are removed from it
 * @param joining those of them that are new
 */
export function regroup(
  group: Fields,
  merged: Members,
  free: Set<string>,
  joining: ReadonlySet<string>,
): Regrouped | undefined {
  const prefix = prefixOf(group);
  const keysFor = (name: string) => (free.has(name) ? groupKeys(prefix, name, merged) : undefined);
  const remaining = memberNames(group).filter((name) => keysFor(name) !== undefined);
  const alike = [...groupBy(remaining, (name) => fingerprint(keysFor(name))).values()];
  const [members = []] = alike.sort((a, b) => b.length - a.length);
  const keys = keysFor(members[0] ?? '');
  if (keys === undefined) return undefined;
  const staying = new Set(members);
  const added = [...joining].filter(
    (name) => !staying.has(name) && fingerprint(keysFor(name)) === fingerprint(keys),
  );
  const addresses = list(group['addresses']).flatMap((pattern) => {
    const all = expand(pattern);
    const kept = all.filter((address) => staying.has(memberName(prefix, address)));
    return kept.length === all.length ? [String(pattern)] : asRanges(kept);
  });
  const joined = added.map((name) => String(merged.hosts.get(name)?.['address']));
  for (const name of [...members, ...added]) free.delete(name);
  return { addresses: [...addresses, ...asRanges(joined)], keys };
}
