/** Keeps a new node named after its host. A deployed node keeps its name, because Consul would take it for another node. */
import { nodePresence } from '../../shared/live/index.js';
import { assignHost, isFreeNodeName, type NodeRef, renameNode } from '../../shared/topology/index.js';
import { useApplied } from '../stores/applied.js';
import { useDocument } from '../stores/document.js';
import { useLive } from '../stores/live.js';
import { liveNode } from './nodes.js';

/** Returns whether a node has its host's name, and was added since the document was opened or applied. */
function followsHost(at: NodeRef): boolean {
  const datacenter = useDocument.getState().shown.draft.datacenters[at.datacenter];
  const { name = '', host } = datacenter?.nodes[at.node] ?? {};
  const { topology } = useApplied.getState();
  const live = useLive.getState();
  const found = liveNode(live.liveState, { datacenter: datacenter?.name ?? '', node: name });
  // A document that was opened with errors has no applied version.
  const isAdded = topology?.datacenters.every(({ nodes }) => nodes.every((one) => one.name !== name));
  const isNew =
    (isAdded ?? useDocument.getState().path === null) &&
    (found === undefined || nodePresence(live, found) !== 'present');
  return name === host && isNew;
}

function namedAfter(text: string, at: NodeRef, host: string): string {
  const { datacenters } = useDocument.getState().shown.draft;
  const taken = datacenters.flatMap(({ nodes }) => nodes.map(({ name }) => name));
  return followsHost(at) && isFreeNodeName(host, taken) ? renameNode(text, at, host) : text;
}

/** Puts a node of the open document on another host. */
export const moveToHost = (text: string, at: NodeRef, host: string): string =>
  namedAfter(assignHost(text, at, host), at, host);
