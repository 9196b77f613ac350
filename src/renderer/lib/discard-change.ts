/** Takes back one pending change, and keeps the other edits and all comments. Pure. */
import { RaftyardError } from '../../shared/errors.js';
import { mergeDocuments } from '../../shared/features/pull/index.js';
import { type Message, msg } from '../../shared/text/index.js';
import {
  type DocumentPath,
  type DocumentValue,
  edit,
  type TopologyDocument,
} from '../../shared/topology/document.js';
import {
  allNodes,
  type Node,
  readTopology,
  serialiseTopology,
  type Topology,
} from '../../shared/topology/index.js';
import { fields, list } from '../../shared/topology/lenient.js';
import { differs, type PendingChange, pendingChanges } from '../../shared/topology/pending-changes.js';
import { readSource } from '../../shared/topology/source.js';

/** Returns a list in which one item is as it was: replaced, removed, or back at its position. */
function restored<T>(now: readonly T[], before: readonly T[], isIt: (item: T) => boolean): readonly T[] {
  const at = now.findIndex(isIt);
  const old = before.filter(isIt);
  return at < 0 ? now.toSpliced(before.findIndex(isIt), 0, ...old) : now.toSpliced(at, 1, ...old);
}

const named =
  (wanted: string | undefined) =>
  ({ name }: { readonly name: string }): boolean =>
    name === wanted;

const placeOf = (topology: Topology, name: string) =>
  allNodes(topology).find(({ node }) => node.name === name);

function withServices(topology: Topology, name: string, services: NonNullable<Node['services']>): Topology {
  const datacenters = topology.datacenters.map((datacenter) => ({
    ...datacenter,
    nodes: datacenter.nodes.map((node) => (node.name === name ? { ...node, services } : node)),
  }));
  return { ...topology, datacenters };
}

/** Restores a node with its datacenter and its host. Edits of its services are changes of their own, and stay. */
function withNode(edited: Topology, applied: Topology, name: string): Topology {
  const [now, old] = [placeOf(edited, name), placeOf(applied, name)];
  const isHome = named(old?.datacenter.name);
  const emptied = applied.datacenters.map((datacenter) => ({ ...datacenter, nodes: [] }));
  const datacenters = (
    edited.datacenters.some(isHome) ? edited.datacenters : restored(edited.datacenters, emptied, isHome)
  )
    .map((datacenter) => ({
      ...datacenter,
      nodes: restored(
        datacenter.nodes,
        applied.datacenters.find(named(datacenter.name))?.nodes ?? [],
        named(name),
      ),
    }))
    .filter(({ nodes }) => nodes.length > 0);
  // A host that came with the node goes with it.
  const isNewHost = now !== undefined && !applied.hosts.some(named(now.host.name));
  const kept = isNewHost ? edited.hosts.filter((host) => host.name !== now.host.name) : edited.hosts;
  const topology = { ...edited, datacenters, hosts: restored(kept, applied.hosts, named(old?.host.name)) };
  return now === undefined ? topology : withServices(topology, name, now.node.services ?? []);
}

function without(edited: Topology, applied: Topology, target: PendingChange['target']): Topology {
  switch (target.type) {
    case 'setting':
      return { ...edited, [target.key]: applied[target.key] };
    case 'application':
      return {
        ...edited,
        applications: restored(edited.applications ?? [], applied.applications ?? [], named(target.name)),
      };
    case 'node':
      return withNode(edited, applied, target.node);
    case 'service': {
      const [now = [], old = []] = [edited, applied].map((one) => placeOf(one, target.node)?.node.services);
      return withServices(
        edited,
        target.node,
        restored(now, old, ({ id }) => id === target.id),
      );
    }
  }
}

const idOf = (entry: unknown): unknown => fields(entry)['id'] ?? fields(entry)['name'];

/** Moves the entries that a merge has appended to their old positions. Their order shows in the files on the hosts. */
function reorder(
  document: TopologyDocument,
  written: unknown,
  wanted: unknown,
  path: DocumentPath = [],
): void {
  for (const key of ['datacenters', 'nodes', 'services', 'hosts', 'applications']) {
    const entries = list(fields(written)[key]);
    const order = list(fields(wanted)[key]);
    const positions = new Map(order.map((entry, index) => [idOf(entry), index]));
    if (positions.has(undefined)) continue;
    for (const [index, entry] of entries.entries())
      reorder(document, entry, order[positions.get(idOf(entry)) ?? index], [...path, key, index]);
    const last = entries.length - 1;
    const position = positions.get(idOf(entries[last])) ?? last;
    if (position >= last) continue;
    document.delete([...path, key, last]);
    document.insert([...path, key], position, entries[last] as DocumentValue);
  }
}

const refusal = (problem: Message): RaftyardError =>
  new RaftyardError('invalid-topology', msg`This change cannot be discarded alone: ${problem}`);

function valid(text: string): Topology {
  const { topology, findings } = readTopology(text);
  if (topology !== undefined) return topology;
  throw refusal(findings.find(({ severity }) => severity === 'error')?.message ?? msg`it cannot be read`);
}

/** @throws RaftyardError invalid-topology if another edit depends on the change; conflict if the text cannot be rewritten */
export function discardChange(text: string, applied: Topology, { target }: PendingChange): string {
  const theirs = serialiseTopology(without(valid(text), applied, target));
  valid(theirs);
  const merged = mergeDocuments({ base: text, ours: text, theirs }).text;
  if (pendingChanges(applied, valid(merged)).some((change) => !differs(change.target, target)))
    throw refusal(msg`use Undo, or edit the YAML`);
  return edit(merged, (document) => reorder(document, readSource(merged).value, readSource(theirs).value));
}
