/** Describes the edits between two versions of a document, as far as they affect the hosts. Pure. */
import { sha256Hex } from '../../shared/digest.js';
import { type Message, msg } from '../../shared/text/index.js';
import type { Node, Topology } from '../../shared/topology/index.js';
import { NAMED_SETTINGS } from './setting-labels.js';

export interface PendingChange {
  readonly kind: 'added' | 'changed' | 'removed';
  readonly subject: Message;
}

/** Settings that only the app uses. */
const LOCAL: ReadonlySet<string> = new Set(['name', 'label', 'ssh']);

const differs = (a: unknown, b: unknown): boolean => a !== b && JSON.stringify(a) !== JSON.stringify(b);

/** Compares two lists by key. @param changes returns the changes of an item that is in both */
function compare<T>(
  [before, after]: readonly [readonly T[], readonly T[]],
  keyOf: (item: T) => string,
  subjectOf: (item: T) => Message,
  changes = (old: T, item: T): PendingChange[] =>
    differs(old, item) ? [{ kind: 'changed', subject: subjectOf(item) }] : [],
): PendingChange[] {
  const left = new Map(before.map((item) => [keyOf(item), item]));
  const found = after.flatMap((item): PendingChange[] => {
    const old = left.get(keyOf(item));
    left.delete(keyOf(item));
    return old === undefined ? [{ kind: 'added', subject: subjectOf(item) }] : changes(old, item);
  });
  return [
    ...found,
    ...[...left.values()].map((item) => ({ kind: 'removed' as const, subject: subjectOf(item) })),
  ];
}

/** Returns the nodes with their datacenter and the addresses that their agents use. SSH settings change nothing on a host. */
function placedNodes({ datacenters, hosts }: Topology) {
  const byName = new Map(hosts.map((host) => [host.name, host]));
  return datacenters.flatMap(({ name: datacenter, nodes }) =>
    nodes.map(({ services = [], ...node }) => {
      const host = byName.get(node.host);
      return { services, node, place: [datacenter, host?.advertise, host?.advertiseWan] };
    }),
  );
}

/** The settings that affect the hosts, other than applications and nodes. */
const DEPLOYED = NAMED_SETTINGS.flatMap(({ path: [key = '', inner], label }) =>
  inner === undefined && key !== 'applications' && !LOCAL.has(key)
    ? { key: key as keyof Topology, label }
    : [],
);

const digests = new WeakMap<Topology, string>();

/** Returns a digest of everything that {@link pendingChanges} compares. It can be stored, unlike settings that may contain secrets. */
export function deployedDigest(topology: Topology): string {
  const known = digests.get(topology);
  if (known !== undefined) return known;
  const settings = Object.fromEntries(DEPLOYED.map(({ key }) => [key, topology[key]]));
  const nodes = placedNodes(topology).sort((a, b) => (a.node.name < b.node.name ? -1 : 1));
  const digest = sha256Hex(JSON.stringify([settings, topology.applications ?? [], nodes]));
  digests.set(topology, digest);
  return digest;
}

/** Returns a test for whether an edit changed a node's role or place, or added one of its services. */
export function editedNodes(before: Topology, after: Topology): (node: string, service?: string) => boolean {
  const [old, now] = [before, after].map(
    (topology) => new Map(placedNodes(topology).map((placed) => [placed.node.name, placed])),
  );
  return (name, service) => {
    const [a, b] = [old?.get(name), now?.get(name)];
    if (differs([a?.node.role, a?.place], [b?.node.role, b?.place])) return true;
    return service !== undefined && a?.services.some(({ id }) => id === service) !== true;
  };
}

const nodeSubject = ({ name, role }: Node): Message =>
  role === 'server' ? msg`Server ${name}` : msg`Client ${name}`;

/** Returns the changes from one topology to another: settings, applications, then nodes with their services. */
export function pendingChanges(before: Topology, after: Topology): readonly PendingChange[] {
  if (before === after) return [];
  const settings = DEPLOYED.flatMap(({ key, label }): PendingChange[] =>
    differs(before[key], after[key]) ? [{ kind: 'changed', subject: label }] : [],
  );
  const applications = compare(
    [before.applications ?? [], after.applications ?? []],
    ({ name }) => name,
    ({ name }) => msg`Application ${name}`,
  );
  const nodes = compare(
    [placedNodes(before), placedNodes(after)],
    ({ node }) => node.name,
    ({ node }) => nodeSubject(node),
    (old, { node, place, services }) => [
      ...(differs([old.node, old.place], [node, place])
        ? [{ kind: 'changed' as const, subject: nodeSubject(node) }]
        : []),
      ...compare(
        [old.services, services],
        ({ id }) => id,
        ({ name }) => msg`Service ${name} on ${node.name}`,
      ),
    ],
  );
  return [...settings, ...applications, ...nodes];
}
