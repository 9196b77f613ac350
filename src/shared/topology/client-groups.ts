/**
 * Client groups: `clients` of a datacenter lists addresses, each of which stands for a host and a client node. The rest of Raftyard sees only
 * those hosts and nodes, which follow the written ones.
 */
import { type Message, msg } from '../text/message.js';
import { canonicalAddress, expandRanges, isIpAddress, MAX_HOSTS } from '../values/index.js';
import { type Fields, fields, list, text } from './lenient.js';
import type { Path } from './report.js';
import { show } from './text.js';

export const DEFAULT_GROUP_NAME = 'client';
export const GROUP_CONTAINER = 'consul';

/** Keys of a group that each of its nodes or hosts gets. */
const NODE_KEYS = ['container', 'agentOptions', 'config', 'services'];
const HOST_KEYS = ['ssh'];

interface Member {
  readonly group: Path;
  /** Index of the entry of `addresses`. */
  readonly entry: number;
}

export interface Expanded {
  /** The document with a node and a host for each address of a group. */
  readonly value: unknown;
  readonly problems: readonly { readonly code: string; readonly path: Path; readonly message: Message }[];
  /** For a path at or below a node or host of a group, returns the path in the group that it comes from. */
  origin(path: Path): Path | undefined;
}

/** The name depends on the address alone, so that a change of the list renames no other client. */
export const memberName = (group: string, address: string): string =>
  `${group}-${canonicalAddress(address).replace(/[.:]+/g, '-')}`.replace('--', '-').replace(/-$/, '');

const pick = (from: Fields, keys: readonly string[]): Fields =>
  Object.fromEntries(keys.flatMap((key) => (from[key] === undefined ? [] : [[key, from[key]]])));

function addressesOf(pattern: string, limit: number): string[] | { code: string; message: Message } {
  const addresses = pattern.length > 128 ? 'invalid' : expandRanges(pattern, limit);
  if (addresses === 'too-many')
    return { code: 'too-many', message: msg`a document has at most ${MAX_HOSTS} hosts` };
  const wrong = addresses === 'invalid' ? pattern : addresses.find((address) => !isIpAddress(address));
  if (wrong === undefined && addresses !== 'invalid') return addresses;
  return {
    code: 'bad-address',
    message: msg`"${show(wrong ?? '')}" is not an IP address or a range such as 10.0.0.[11:40]`,
  };
}

/** Expands the groups of any value. Parts of the wrong type are left to the schema check. */
export function expandGroups(value: unknown): Expanded {
  const top = fields(value);
  const written = list(top['datacenters']);
  if (!Array.isArray(top['hosts']) || written.every((dc) => fields(dc)['clients'] === undefined))
    return { value, problems: [], origin: () => undefined };
  const problems: Expanded['problems'][number][] = [];
  const members = new Map<string, Member>();
  const hosts = [...list(top['hosts'])];
  const datacenters = written.map((datacenter, d) => {
    const { nodes: own, clients } = fields(datacenter);
    if (!Array.isArray(own) || !Array.isArray(clients)) return datacenter;
    const nodes = [...list(own)];
    for (const [g, given] of list(clients).map(fields).entries()) {
      const group: Path = ['datacenters', d, 'clients', g];
      const forNode = { container: GROUP_CONTAINER, ...pick(given, NODE_KEYS) };
      for (const [entry, pattern] of list(given['addresses']).entries()) {
        const found = typeof pattern === 'string' ? addressesOf(pattern, MAX_HOSTS - hosts.length) : [];
        if (!Array.isArray(found)) problems.push({ ...found, path: [...group, 'addresses', entry] });
        for (const address of Array.isArray(found) ? found : []) {
          const name = memberName(text(given['name']) ?? DEFAULT_GROUP_NAME, address);
          members.set(`datacenters/${d}/nodes/${nodes.length}`, { group, entry });
          members.set(`hosts/${hosts.length}`, { group, entry });
          nodes.push({ name, host: name, role: 'client', ...forNode });
          hosts.push({ name, address, ...pick(given, HOST_KEYS) });
        }
      }
    }
    return { ...fields(datacenter), nodes };
  });
  const origin = (path: Path): Path | undefined => {
    const depth = path[0] === 'hosts' ? 2 : 4;
    const member = members.get(path.slice(0, depth).join('/'));
    if (member === undefined) return undefined;
    const inherited = [...NODE_KEYS, ...HOST_KEYS].includes(String(path[depth]));
    return [...member.group, ...(inherited ? path.slice(depth) : ['addresses', member.entry])];
  };
  return { value: { ...top, datacenters, hosts }, problems, origin };
}
