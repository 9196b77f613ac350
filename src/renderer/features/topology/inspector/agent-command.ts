/** The command of one agent, for its inspector panel. Pure. */
import { desiredNodes } from '../../../../shared/desired/index.js';
import type { Topology } from '../../../../shared/topology/index.js';

/** Returns the command of a node's container; undefined if the node is unknown or cannot be deployed. */
export function agentCommand(topology: Topology, node: string): readonly string[] | undefined {
  // The command does not depend on other clients, of which there can be thousands.
  const datacenters = topology.datacenters.map((datacenter) => ({
    ...datacenter,
    nodes: datacenter.nodes.filter(({ name, role }) => role === 'server' || name === node),
  }));
  try {
    return desiredNodes({ ...topology, datacenters }).find((entry) => entry.node === node)?.container.command;
  } catch {
    // The plan reports why a document cannot be applied.
    return undefined;
  }
}
