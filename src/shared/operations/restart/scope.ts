/** The nodes and hosts that a restart concerns. */

import type { RestartRequest } from '../../plan/operation-data/restart.js';
import { allNodes, locateNode, type Topology } from '../../topology/index.js';

export type Place = ReturnType<typeof allNodes>[number];

/** @throws RaftyardError usage for a node that the document does not have */
export function restartedNodes(topology: Topology, request: RestartRequest): readonly Place[] {
  const only = request.node === undefined ? undefined : locateNode(topology, request.node).node;
  return allNodes(topology).filter(({ node }) => node === (only ?? node));
}

/**
 * Returns the hosts to lock. A server also locks its peers, or another computer could stop a second one between check and stop. With
 * `anyway` it does not: without quorum it waits for them, so their restarts must be possible meanwhile.
 */
export function restartLocks(topology: Topology, request: RestartRequest): string[] {
  const hosts = restartedNodes(topology, request).flatMap(({ node, datacenter }) =>
    node.role === 'server' && request.anyway !== true
      ? datacenter.nodes.flatMap(({ role, host }) => (role === 'server' ? host : []))
      : node.host,
  );
  return [...new Set(hosts)];
}
