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
function isNew(at: NodeRef): boolean {
  const datacenter = useDocument.getState().shown.draft.datacenters[at.datacenter];
  const { name = '' } = datacenter?.nodes[at.node] ?? {};
  const { topology } = useApplied.getState();
  const live = useLive.getState();
  const found = liveNode(live.liveState, { datacenter: datacenter?.name ?? '', node: name });
  // A document that was opened with errors has no applied version.
  const isAdded = topology?.datacenters.every(({ nodes }) => nodes.every((one) => one.name !== name));
  return (
    (isAdded ?? useDocument.getState().path === null) &&
    (found === undefined || nodePresence(live, found) !== 'present')
  );
}

const nodeAt = ({ datacenter, node }: NodeRef) =>
  useDocument.getState().shown.draft.datacenters[datacenter]?.nodes[node];

const followsHost = (at: NodeRef): boolean => nodeAt(at)?.name === nodeAt(at)?.host && isNew(at);

/** Returns the clients that a deployed node may replace, by their hosts: adding a host draws one, although the host may be meant for a move. */
export function replaceableClients(moving: NodeRef): ReadonlyMap<string | undefined, NodeRef> {
  const { datacenters } = useDocument.getState().shown.draft;
  const clients = datacenters.flatMap(({ nodes }, datacenter) =>
    nodes.flatMap(({ name, host, role, services, grouped }, node) =>
      role === 'client' && name === host && services.length === 0 && !grouped
        ? [[host, { datacenter, node }] as const]
        : [],
    ),
  );
  // The selection holds the node's index, which the removal of an earlier entry would change.
  const isLater = (at: NodeRef): boolean => at.datacenter !== moving.datacenter || at.node > moving.node;
  return new Map(isNew(moving) ? [] : clients.filter(([, at]) => isLater(at) && isNew(at)));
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
