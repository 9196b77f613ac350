/** Describes the edits between two versions of a document, as far as they affect the hosts. Pure. */

import { type Message, msg } from '../text/index.js';
import { equal } from './compare.js';
import { spelledOut } from './defaults.js';
import { NAMED_SETTINGS } from './setting-labels.js';
import type { Node, Topology } from './types.js';

export interface PendingChange {
  readonly kind: 'added' | 'changed' | 'removed';
  readonly subject: Message;
  readonly target:
    | { readonly type: 'setting'; readonly key: keyof Topology }
    | { readonly type: 'application'; readonly name: string }
    | { readonly type: 'node'; readonly node: string }
    | { readonly type: 'service'; readonly node: string; readonly id: string };
}

type Subject = Omit<PendingChange, 'kind'>;

/** Settings that only Raftyard itself uses. A change of `defaults` shows in the settings that it affects. */
const LOCAL: ReadonlySet<string> = new Set([
  'name',
  'label',
  'ssh',
  'expect',
  'mute',
  'confirmUnverified',
  'checkSecrets',
  'defaults',
]);

export const differs = (a: unknown, b: unknown): boolean =>
  a !== b && JSON.stringify(a) !== JSON.stringify(b);

/** Compares two lists by key. @param changes returns the changes of an item that is in both */
function compare<T>(
  [before, after]: readonly [readonly T[], readonly T[]],
  keyOf: (item: T) => string,
  subjectOf: (item: T) => Subject,
  changes = (old: T, item: T): PendingChange[] =>
    differs(old, item) ? [{ kind: 'changed', ...subjectOf(item) }] : [],
): PendingChange[] {
  const left = new Map(before.map((item) => [keyOf(item), item]));
  const found = after.flatMap((item): PendingChange[] => {
    const old = left.get(keyOf(item));
    left.delete(keyOf(item));
    return old === undefined ? [{ kind: 'added', ...subjectOf(item) }] : changes(old, item);
  });
  return [...found, ...[...left.values()].map((item) => ({ kind: 'removed' as const, ...subjectOf(item) }))];
}

/** Returns the nodes with their datacenter and the addresses that their agents use. SSH settings change nothing on a host. */
export function placedNodes({ datacenters, hosts }: Topology) {
  const byName = new Map(hosts.map((host) => [host.name, host]));
  return datacenters.flatMap(({ name: datacenter, nodes }) =>
    nodes.map(({ services = [], ...node }) => {
      const host = byName.get(node.host);
      return { services, node, place: [datacenter, host?.advertise, host?.advertiseWan, host?.runtime] };
    }),
  );
}

/** The settings that affect the hosts, other than applications and nodes. */
export const DEPLOYED = NAMED_SETTINGS.flatMap(({ path: [key = '', inner], label }) =>
  inner === undefined && key !== 'applications' && !LOCAL.has(key)
    ? { key: key as keyof Topology, label }
    : [],
);

/** Names the host, and also a node with another name, because the node may be what was renamed. */
function nodeText({ name, role, host }: Node): Message {
  if (name === host) return role === 'server' ? msg`Server ${name}` : msg`Client ${name}`;
  return role === 'server' ? msg`Server ${name} on ${host}` : msg`Client ${name} on ${host}`;
}

const nodeSubject = (node: Node): Subject => ({
  subject: nodeText(node),
  target: { type: 'node', node: node.name },
});

/** Returns the changes from one topology to another: settings, applications, then nodes with their services. */
export function pendingChanges(before: Topology, after: Topology): readonly PendingChange[] {
  if (before === after) return [];
  // The first application brings `hostVariables` with it, and no env file exists yet that this key could change.
  const isImplied = (key: keyof Topology): boolean => key === 'hostVariables' && !before.applications?.length;
  const [was, now] = [spelledOut(before), spelledOut(after)];
  const settings = DEPLOYED.flatMap(({ key, label }): PendingChange[] =>
    !equal(was[key], now[key]) && !isImplied(key)
      ? [{ kind: 'changed', subject: label, target: { type: 'setting', key } }]
      : [],
  );
  const applications = compare(
    [before.applications ?? [], after.applications ?? []],
    ({ name }) => name,
    ({ name }) => ({ subject: msg`Application ${name}`, target: { type: 'application', name } }),
  );
  const nodes = compare(
    [placedNodes(before), placedNodes(after)],
    ({ node }) => node.name,
    ({ node }) => nodeSubject(node),
    (old, { node, place, services }) => [
      ...(differs([old.node, old.place], [node, place])
        ? [{ kind: 'changed' as const, ...nodeSubject(node) }]
        : []),
      ...compare(
        [old.services, services],
        ({ id }) => id,
        ({ name, id }) => ({
          subject: msg`Service ${name} on ${node.host}`,
          target: { type: 'service', node: node.name, id },
        }),
      ),
    ],
  );
  return [...settings, ...applications, ...nodes];
}
