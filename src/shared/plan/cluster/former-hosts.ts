/** Hosts in the document that no longer have a node but still have cluster resources. */
import { desiredNodes } from '../../desired/index.js';
import { CLUSTER_LABEL, NODE_LABEL } from '../../desired/labels.js';
import type { DesiredNode } from '../../desired/types.js';
import { allNodes } from '../../topology/index.js';
import type { Host, Topology } from '../../topology/types.js';
import type { ContainerFacts, Facts, ReachableFacts } from '../facts.js';

export interface FormerHost {
  /** Its former node, as the document would describe it; only names and paths are meaningful. */
  readonly node: DesiredNode;
  readonly facts: ReachableFacts;
  /** Container that Raftyard created for it; absent if it is gone, or was adopted. */
  readonly container?: ContainerFacts;
}

/** Returns the desired state of a node that the document no longer has. */
function asDesired(topology: Topology, host: Host, name: string, container: string): DesiredNode | undefined {
  const node = {
    name,
    host: host.name,
    role: 'client',
    bootstrap: false,
    container,
    agentOptions: [],
  } as const;
  return desiredNodes({ ...topology, datacenters: [{ name: 'former', nodes: [node] }] })[0];
}

/** Returns the reachable hosts without a node on which Raftyard created something for this cluster. */
export function formerHosts(topology: Topology, facts: Facts): FormerHost[] {
  const used = new Set(allNodes(topology).map(({ host }) => host.name));
  return topology.hosts.flatMap((host): FormerHost[] => {
    const found = facts[host.name];
    if (used.has(host.name) || found?.reachable !== true) return [];
    const { state } = found.workdir;
    const own = found.containers.filter(({ labels }) => labels[CLUSTER_LABEL] === topology.id);
    const container = own.find(({ running }) => running) ?? own[0];
    const name = container?.labels[NODE_LABEL] ?? (state?.clusterId === topology.id ? state.node : undefined);
    if (name === undefined) return [];
    const node = asDesired(topology, host, name, container?.name ?? name);
    if (node === undefined) return [];
    return [{ node, facts: found, ...(container === undefined ? {} : { container }) }];
  });
}
