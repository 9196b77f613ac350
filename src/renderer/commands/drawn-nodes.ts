/** Keeps a new node named after its host. A deployed node keeps its name, because Consul would take it for another node. */
import { nodePresence } from '../../shared/live/index.js';
import {
  assignHost,
  isFreeNodeName,
  type NodeRef,
  removeNodes,
  renameNode,
} from '../../shared/topology/index.js';
import { useApplied } from '../stores/applied.js';
import { useDocument } from '../stores/document.js';
import { useLive } from '../stores/live.js';
import { liveNode } from './nodes.js';

/** Returns whether a node was added since the document was opened or applied. */
function isAdded(name: string | undefined): boolean {
  const { topology } = useApplied.getState();
  // A document that was opened with errors has no applied version.
  if (topology === undefined) return useDocument.getState().path === null;
  return topology.datacenters.every(({ nodes }) => nodes.every((one) => one.name !== name));
}

/** Returns whether a node has its host's name, and is not deployed yet. */
function followsHost(at: NodeRef): boolean {
  const datacenter = useDocument.getState().shown.draft.datacenters[at.datacenter];
  const { name = '', host } = datacenter?.nodes[at.node] ?? {};
  const live = useLive.getState();
  const found = liveNode(live.liveState, { datacenter: datacenter?.name ?? '', node: name });
  return name === host && isAdded(name) && (found === undefined || nodePresence(live, found) !== 'present');
}

/** Returns the clients that a deployed node may replace, by their hosts: adding a host draws one, although the host may be meant for a move. */
export function replaceableClients(moving: NodeRef): ReadonlyMap<string | undefined, NodeRef> {
  const { datacenters } = useDocument.getState().shown.draft;
  const clients = datacenters.flatMap(({ nodes }, datacenter) =>
    nodes.flatMap(({ name, host, role, services, grouped }, node) =>
      role === 'client' && name === host && services.length === 0 && !grouped && isAdded(name)
        ? [[host, { datacenter, node }] as const]
        : [],
    ),
  );
  // The selection holds the node's index, which the removal of an earlier entry would change.
  const isLater = (at: NodeRef): boolean => at.datacenter !== moving.datacenter || at.node > moving.node;
  const isDeployed = !isAdded(datacenters[moving.datacenter]?.nodes[moving.node]?.name);
  return new Map(isDeployed ? clients.filter(([, at]) => isLater(at)) : []);
}

function namedAfter(text: string, at: NodeRef, host: string): string {
  const { datacenters } = useDocument.getState().shown.draft;
  const taken = datacenters.flatMap(({ nodes }) => nodes.map(({ name }) => name));
  return followsHost(at) && isFreeNodeName(host, taken) ? renameNode(text, at, host) : text;
}

/** Puts a node of the open document on another host, in the place of a client that was only drawn there. */
export function moveToHost(text: string, at: NodeRef, host: string): string {
  const replaced = replaceableClients(at).get(host);
  const moved = namedAfter(assignHost(text, at, host), at, host);
  return replaced === undefined ? moved : removeNodes(moved, [replaced]);
}
