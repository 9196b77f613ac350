/** The operation behind `raftyard containers` and the Containers page. */

import type { ClusterContainers } from '../../../shared/capabilities/registrar/live/containers.js';
import { withProjectRemarks } from '../../../shared/capabilities/registrar/live/projects.js';
import { allNodes, locateNode } from '../../../shared/topology/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import type { AskOptions } from '../../engine/session.js';
import type { ClusterOperations } from '../../operations/cluster.js';
import { readHosts } from './containers.js';

/**
 * Returns every container of every node's host with its services, or the reason it has none. A host that cannot be read is listed with its
 * problem. Changes nothing.
 * @param options.node only the host of this node
 * @throws RaftyardError usage, cancelled, secrets-needed
 */
export async function listContainers(
  cluster: ClusterOperations,
  topology: Topology,
  { node: only, ...options }: AskOptions & { readonly node?: string | undefined },
): Promise<ClusterContainers> {
  const wanted = only === undefined ? undefined : locateNode(topology, only).node;
  const nodes = allNodes(topology).filter(({ node }) => node === (wanted ?? node));
  return await cluster.ask(
    topology,
    async (context) => ({ hosts: withProjectRemarks(await readHosts(topology, nodes, context)) }),
    options,
  );
}
