/** Describes the edits between two versions of a document, as far as they affect the hosts. Pure. */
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

const nodeSubject = ({ name, role }: Node): Message =>
  role === 'server' ? msg`Server ${name}` : msg`Client ${name}`;

/** Returns the changes from one topology to another: settings, applications, then nodes with their services. */
export function pendingChanges(before: Topology, after: Topology): readonly PendingChange[] {
  if (before === after) return [];
  const settings = NAMED_SETTINGS.flatMap(({ path: [key = '', inner], label }): PendingChange[] =>
    inner === undefined &&
    key !== 'applications' &&
    !LOCAL.has(key) &&
    differs(before[key as keyof Topology], after[key as keyof Topology])
      ? [{ kind: 'changed', subject: label }]
      : [],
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
