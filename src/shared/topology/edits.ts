/**
 * Document edits from the canvas and forms: text in, text out, comments kept. They also work on unfinished documents with errors elsewhere.
 */

import { hooks } from '../capabilities/contract/index.js';
import { RaftyardError } from '../errors.js';
import { msg } from '../text/message.js';
import { isDnsLabel } from '../values/index.js';
import { DOCUMENT_PARTS } from './capabilities.js';
import { expandGroups } from './client-groups.js';
import { type DocumentPath, type DocumentValue, edit, TopologyDocument } from './document.js';
import { type Draft, type DraftDatacenter, type DraftNode, defaultContainer } from './draft.js';
import { fields, isFields, list, writtenAt } from './lenient.js';
import { secureOf } from './secure-parts.js';
import { SETTINGS } from './settings.js';
import { readSource } from './source.js';
import { joinValues, splitText } from './split-text.js';
import type { Role } from './types.js';

/** Position of a node in the document. */
export interface NodeRef {
  readonly datacenter: number;
  readonly node: number;
}

export interface NewNode {
  /** Index of the datacenter; default: the first. */
  readonly datacenter?: number;
  readonly role: Role;
  /** An entry of `hosts`; default: the first host without a node, else a new entry without an address. */
  readonly host?: string;
  readonly name?: string;
  readonly bootstrap?: boolean;
}

export interface HostFields {
  readonly name: string;
  readonly address: string;
  readonly advertise?: string;
  readonly advertiseWan?: string;
  readonly user?: string;
  readonly port?: number;
  readonly identity?: string;
  readonly password?: string;
  readonly sudoPassword?: string;
  readonly jump?: readonly string[];
}

const pathOf = ({ datacenter, node }: NodeRef): DocumentPath => ['datacenters', datacenter, 'nodes', node];

/** Yields the free names among `<stem>1`, `<stem>2` … (zero-padded to `digits`: `<stem>01`). */
function* freeNames(stem: string, taken: Iterable<string | undefined>, digits = 1): Generator<string, never> {
  const used = new Set(taken);
  for (let n = 1; ; n++) {
    const name = `${stem}${String(n).padStart(digits, '0')}`;
    if (!used.has(name)) yield name;
  }
}

/** Returns the first free name among `<stem>1`, `<stem>2` … (zero-padded to `digits`: `<stem>01`). */
export const freeName = (stem: string, taken: Iterable<string | undefined>, digits = 1): string =>
  freeNames(stem, taken, digits).next().value;

const nodesOf = (draft: Draft): DraftNode[] => draft.datacenters.flatMap((dc) => [...dc.nodes]);

/** Returns the names of hosts without a node, in document order. */
export function freeHosts(draft: Draft): string[] {
  const used = new Set(nodesOf(draft).map((n) => n.host));
  return draft.hosts.flatMap((h) => (h.name === undefined || used.has(h.name) ? [] : [h.name]));
}

function datacenterAt(draft: Draft, index: number): DraftDatacenter {
  const found = draft.datacenters[index];
  if (found === undefined) throw new RaftyardError('usage', msg`the document has no such datacenter`);
  return found;
}

function nodeAt(draft: Draft, ref: NodeRef): DraftNode {
  const found = datacenterAt(draft, ref.datacenter).nodes[ref.node];
  if (found === undefined) throw new RaftyardError('usage', msg`the document has no such node`);
  return found;
}

function flag(document: TopologyDocument, ref: NodeRef): void {
  for (const [node, other] of datacenterAt(document.draft, ref.datacenter).nodes.entries()) {
    if (node === ref.node) document.set([...other.path, 'bootstrap'], true);
    else if (other.bootstrap) document.delete([...other.path, 'bootstrap']);
  }
}

function flagFirstServer(document: TopologyDocument, datacenter: number): void {
  const { nodes } = datacenterAt(document.draft, datacenter);
  if (nodes.some((n) => n.bootstrap && n.role === 'server')) return;
  const node = nodes.findIndex((n) => n.role === 'server');
  if (node >= 0) flag(document, { datacenter, node });
}

/** A new node is inserted after these, before the members of client groups. */
const writtenNodes = ({ nodes }: DraftDatacenter): DraftNode[] => nodes.filter((node) => !node.grouped);

const namesOf = (named: readonly { readonly name: string | undefined }[]) => named.map(({ name }) => name);

function insertDatacenter(document: TopologyDocument, name?: string): number {
  const { datacenters } = document.draft;
  const value = { name: name ?? freeName('dc', namesOf(datacenters)), nodes: [] };
  document.insert(['datacenters'], datacenters.length, value);
  return datacenters.length;
}

/** Returns whether a new node can have this name: DNS resolves it, and no other node has it in any case. */
export const isFreeNodeName = (name: string, taken: Iterable<string | undefined>): boolean =>
  isDnsLabel(name) && [...taken].every((other) => other?.toLowerCase() !== name.toLowerCase());

/** An index past the end of any list. */
const END = Number.POSITIVE_INFINITY;

/** Returns a function that adds a node; the document is read once, however often it is called. */
function nodeAdder(document: TopologyDocument): (given: NewNode) => { ref: NodeRef; name: string } {
  if (document.draft.datacenters.length === 0) insertDatacenter(document);
  const { draft } = document;
  const nodes = nodesOf(draft);
  const idle = freeHosts(draft);
  const free = {
    server: freeNames('node', namesOf(nodes)),
    client: freeNames('client', namesOf(nodes)),
    host: freeNames('docker', namesOf(draft.hosts), 2),
    container: freeNames(
      'consul',
      nodes.map((n) => n.container),
      2,
    ),
  };
  const roles = draft.datacenters.map((dc) => writtenNodes(dc).map((n) => n.role));
  const taken = new Set(namesOf(nodes));
  const nameOn = (host: string, role: Role): string => {
    let name = host;
    while (!isFreeNodeName(name, taken)) name = free[role].next().value;
    return name;
  };
  return ({ datacenter = 0, role, host = idle.shift(), ...given }) => {
    const { path } = datacenterAt(draft, datacenter);
    const on = host ?? free.host.next().value;
    const name = given.name ?? nameOn(on, role);
    taken.add(name);
    if (host === undefined) document.insert(['hosts'], END, { name: on, address: '' });
    const there = roles[datacenter] ?? [];
    const first = !there.includes('server');
    const bootstrap = role === 'server' && (given.bootstrap === true || first);
    const ref = { datacenter, node: there.length };
    there.push(role);
    document.insert([...path, 'nodes'], END, {
      name,
      host: on,
      role,
      ...(bootstrap ? { bootstrap: true } : {}),
      container: free.container.next().value,
    });
    if (bootstrap && !first) flag(document, ref);
    return { ref, name };
  };
}

function deleteNodes(document: TopologyDocument, refs: readonly NodeRef[]): void {
  // Last first, so that the remaining indexes stay valid.
  const order = [...refs].sort((a, b) => b.datacenter - a.datacenter || b.node - a.node);
  const { draft } = document;
  const lost = new Set(order.filter((ref) => nodeAt(draft, ref).bootstrap).map((ref) => ref.datacenter));
  for (const ref of order) document.delete(pathOf(ref));
  for (const datacenter of lost) flagFirstServer(document, datacenter);
}

/**
 * Adds a node with a unique container name, and with its host's name if it can have that. The first server of a datacenter gets the
 * bootstrap flag; if another server is to have it, the flag moves there.
 *
 * @throws RaftyardError `invalid-topology` when the text is not readable YAML, `usage` for a missing datacenter
 */
export function addNode(text: string, given: NewNode): { text: string; ref: NodeRef; name: string } {
  const document = TopologyDocument.open(text);
  return { ...nodeAdder(document)(given), text: document.toString() };
}

/** Removes the hosts that nodes have left if they have no address and nothing else uses them. Applications get the `next` host instead. */
function deletePlaceholders(
  document: TopologyDocument,
  before: Draft,
  left: readonly DraftNode[],
  next?: string,
): void {
  const names = new Set(left.map(({ host }) => host));
  const empty = [...before.hosts.entries()].filter(
    ([, { name, address }]) => address === '' && names.has(name),
  );
  if (empty.length === 0) return;
  const gone = new Set(left);
  const used = new Set([
    ...nodesOf(before).flatMap((node) => (gone.has(node) ? [] : [node.host])),
    ...before.hosts.flatMap(({ jump }) => jump),
  ]);
  for (const [index, { name }] of empty.reverse()) {
    if (name === undefined || name === next || used.has(name)) continue;
    document.delete(['hosts', index]);
    replaceHost(document, name, next);
  }
}

/**
 * Removes nodes; their hosts stay if they have an address. If a datacenter loses its bootstrap server, its first remaining server gets the
 * flag.
 */
export function removeNodes(text: string, refs: readonly NodeRef[]): string {
  return edit(text, (document) => {
    const { draft } = document;
    const removed = refs.map((ref) => nodeAt(draft, ref));
    deleteNodes(document, refs);
    deletePlaceholders(document, draft, removed);
  });
}

/** Sets the bootstrap flag on one server of a datacenter, and removes it from the others. */
export const setBootstrap = (text: string, ref: NodeRef): string =>
  edit(text, (document) => flag(document, ref));

/** Changes the role of nodes; clients lose the bootstrap flag. */
export function setRole(text: string, refs: readonly NodeRef[], role: Role): string {
  return edit(text, (document) => {
    const { draft } = document;
    const unsure = new Set<number>();
    for (const ref of refs) {
      const { bootstrap, path } = nodeAt(draft, ref);
      document.set([...path, 'role'], role);
      if (role === 'client') document.delete([...path, 'bootstrap']);
      if (bootstrap || role === 'server') unsure.add(ref.datacenter);
    }
    for (const datacenter of unsure) flagFirstServer(document, datacenter);
  });
}

/** Moves nodes to the end of a datacenter, unless they are in it. Returns the new positions of those that moved, in the given order. */
export function moveNodes(
  text: string,
  refs: readonly NodeRef[],
  datacenter: number,
): { text: string; refs: NodeRef[] } {
  const going = refs.filter((ref) => ref.datacenter !== datacenter);
  if (going.length === 0) return { text, refs: [] };
  const document = TopologyDocument.open(text);
  const [{ draft }, written] = [document, document.get([])];
  datacenterAt(draft, datacenter);
  deleteNodes(document, going);
  const first = writtenNodes(datacenterAt(document.draft, datacenter)).length;
  for (const ref of going) {
    const value = writtenAt(written, nodeAt(draft, ref).path);
    if (!isFields(value)) {
      throw new RaftyardError('invalid-topology', msg`the node is not a mapping and cannot be moved`);
    }
    const { bootstrap: _flag, ...rest } = value as Record<string, DocumentValue>;
    document.insert(['datacenters', datacenter, 'nodes'], END, rest);
  }
  flagFirstServer(document, datacenter);
  return { text: document.toString(), refs: going.map((_, i) => ({ datacenter, node: first + i })) };
}

/** Returns the value at a path as written; undefined if there is none. */
export function valueAt(text: string, path: DocumentPath): unknown {
  const split = splitText(text);
  return writtenAt(
    expandGroups(split === undefined ? readSource(text).value : joinValues(split)).value,
    path,
  );
}

/** Adds several nodes as {@link addNode} does. */
export function addNodes(text: string, nodes: readonly NewNode[]): { text: string; refs: NodeRef[] } {
  const document = TopologyDocument.open(text);
  const refs = nodes.map(nodeAdder(document)).map(({ ref }) => ref);
  return { text: document.toString(), refs };
}

/** Adds an empty datacenter, by default named dc1, dc2 … */
export function addDatacenter(text: string, name?: string): { text: string; datacenter: number } {
  const document = TopologyDocument.open(text);
  return { datacenter: insertDatacenter(document, name), text: document.toString() };
}

/** Removes a datacenter with its nodes; their hosts stay if they have an address. */
export function removeDatacenter(text: string, datacenter: number): string {
  return edit(text, (document) => {
    const { draft } = document;
    // Removing a member first gives the hosts of its client group entries of their own.
    const member = draft.datacenters[datacenter]?.nodes.find((node) => node.grouped);
    if (member !== undefined) document.delete(member.path);
    document.delete(['datacenters', datacenter]);
    deletePlaceholders(document, draft, draft.datacenters[datacenter]?.nodes ?? []);
  });
}

function hostValue(host: HostFields, sharedPort: unknown): Record<string, DocumentValue> {
  const { name, address, advertise, advertiseWan, user, port, identity, password, sudoPassword, jump } = host;
  const ssh: Record<string, DocumentValue> = {
    ...(user === undefined || user === '' ? {} : { user }),
    ...(port === undefined || port === (sharedPort ?? 22) ? {} : { port }),
    ...(identity === undefined || identity === '' ? {} : { identity }),
    ...(password === undefined || password === '' ? {} : { password }),
    ...(sudoPassword === undefined || sudoPassword === '' ? {} : { sudoPassword }),
    ...(jump === undefined || jump.length === 0 ? {} : { jump: [...jump] }),
  };
  return {
    name,
    address,
    ...(advertise === undefined || advertise === '' ? {} : { advertise }),
    ...(advertiseWan === undefined || advertiseWan === '' ? {} : { advertiseWan }),
    ...(Object.keys(ssh).length === 0 ? {} : { ssh }),
  };
}

/** Appends hosts to the inventory; secrets only as references (`prompt`, `env:`, `file:`). */
export function addHosts(text: string, hosts: readonly HostFields[]): string {
  return edit(text, (document) => {
    const sharedPort = document.get(['ssh', 'port']);
    for (const host of hosts) document.insert(['hosts'], END, hostValue(host, sharedPort));
  });
}

/** Removes a host from the inventory, with the nodes on it; applications no longer list it. */
export function removeHost(text: string, host: number): string {
  return edit(text, (document) => {
    const { draft } = document;
    const name = draft.hosts[host]?.name;
    const refs = draft.datacenters.flatMap((dc, datacenter) =>
      dc.nodes.flatMap((n, node) => (name !== undefined && n.host === name ? [{ datacenter, node }] : [])),
    );
    deleteNodes(document, refs);
    document.delete(['hosts', host]);
    if (name !== undefined) replaceHost(document, name, undefined);
  });
}

/** Renames a host, including the references in nodes, applications and jump hosts. */
export function renameHost(text: string, host: number, name: string): string {
  return edit(text, (document) => {
    const { draft } = document;
    const old = draft.hosts[host]?.name;
    document.set(['hosts', host, 'name'], name);
    if (old === undefined) return;
    for (const node of nodesOf(draft)) if (node.host === old) document.set([...node.path, 'host'], name);
    replaceHost(document, old, name);
    for (const other of draft.hosts)
      for (const [j, jump] of other.jump.entries())
        if (jump === old) document.set([...other.jumpPath, j], name);
  });
}

/** Moves a node to another host. Removes the previous entry if it was only a placeholder without an address. */
export function assignHost(text: string, ref: NodeRef, host: string): string {
  return edit(text, (document) => {
    const { draft } = document;
    const node = nodeAt(draft, ref);
    document.set([...node.path, 'host'], host);
    deletePlaceholders(document, draft, [node], host);
  });
}

/** Renames a node. The container keeps its name: a default name is written into the document first. */
export function renameNode(text: string, ref: NodeRef, name: string): string {
  return edit(text, (document) => {
    const { path, name: old } = nodeAt(document.draft, ref);
    if (document.get([...path, 'container']) === undefined && old !== undefined)
      document.set([...path, 'container'], defaultContainer(old));
    document.set([...path, 'name'], name);
  });
}

/** Mappings that have no meaning when empty. */
const OPTIONAL: ReadonlySet<unknown> = new Set([
  'ssh',
  'secure',
  'pull',
  ...Object.entries(SETTINGS).flatMap(([key, { settings }]) => (settings === undefined ? [] : [key])),
]);

/** Sets a value, or removes it if `undefined`, which restores the default. An options mapping is removed with its last entry. */
export function setField(text: string, path: DocumentPath, value: DocumentValue | undefined): string {
  return edit(text, (document) => {
    // `secure: true` or `false` has no keys yet.
    if (path[0] === 'secure' && path.length === 2 && typeof document.get(['secure']) === 'boolean')
      document.set(['secure'], { ...secureOf(document.get([])) });
    const hasNoOptions = path[0] === 'registerContainers' && document.get([path[0]]) === true;
    if (hasNoOptions && path.length === 2 && value !== undefined)
      return document.set(['registerContainers'], { [String(path[1])]: value });
    if (value !== undefined) return document.set(path, value);
    document.delete(path);
    const parent = path.slice(0, -1);
    if (OPTIONAL.has(parent.at(-1)) && Object.keys(fields(document.get(parent))).length === 0)
      document.delete(parent);
  });
}

interface Login {
  readonly address: string;
  readonly user: DocumentValue | undefined;
  readonly port: DocumentValue | undefined;
}

/** Sets a host's address, SSH user and port in one edit. An undefined user or port is removed, which restores the default. */
export function setLogin(text: string, host: number, { address, ...ssh }: Login): string {
  const written = TopologyDocument.open(text).get(['hosts', host, 'ssh']);
  return Object.entries(ssh)
    .filter(([key, value]) => value !== fields(written)[key])
    .reduce(
      (next, [key, value]) => setField(next, ['hosts', host, 'ssh', key], value),
      setField(text, ['hosts', host, 'address'], address),
    );
}

/** Replaces a host in the capabilities' lists. @param next undefined removes it */
function replaceHost(document: TopologyDocument, host: string, next: string | undefined): void {
  if (host === next) return;
  const paths = hooks(DOCUMENT_PARTS, 'hostLists').flatMap((lists) => lists((key) => document.get([key])));
  for (const [path, hosts] of paths.map((one) => [one, list(document.get(one))] as const)) {
    const at = hosts.indexOf(host);
    if (at < 0) continue;
    if (next !== undefined && !hosts.includes(next)) document.set([...path, at], next);
    else document.delete(hosts.length === 1 ? path : [...path, at]);
  }
}
