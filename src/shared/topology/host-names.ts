/** A user needs one name for a machine: that of its host. The document and Consul also have the name of its node. */
import { oncePer } from '../memo.js';
import type { Hosts } from '../text/by-host.js';
import type { Topology } from './types.js';

const nodesOf = ({ datacenters }: Topology) => datacenters.flatMap(({ nodes }) => nodes);

/**
 * Returns the host of each node that is named differently. It is empty if a host has the name of another host's node: that name, copied
 * into a command, would select the wrong machine.
 */
export const hostsOfNodes = oncePer((topology: Topology): Hosts => {
  // The owner of an imported agent knows it by its node's name, while `import` has made up that of its host.
  const imported = new Set(topology.hosts.flatMap(({ name, unmanaged }) => (unmanaged ? name : [])));
  const differing = nodesOf(topology).filter(({ name, host }) => name !== host && !imported.has(host));
  const hosts = new Map(differing.map(({ name, host }) => [name, host]));
  return topology.hosts.some(({ name }) => hosts.has(name)) ? new Map() : hosts;
});

/** Like {@link hostsOfNodes}, without the nodes that still run on another host than the document's. */
export function hostsOfUnmoved(document: Topology, applied: Topology): Hosts {
  const runsOn = new Map(nodesOf(applied).map(({ name, host }) => [name, host]));
  const isUnmoved = (node: string, host: string): boolean => (runsOn.get(node) ?? host) === host;
  return new Map([...hostsOfNodes(document)].filter(([node, host]) => isUnmoved(node, host)));
}

/** Returns the node that a user means by the name of a node or of its host. Any other name is returned as it is. */
export function nodeMeant<Name extends string | undefined>(topology: Topology, name: Name): Name | string {
  const nodes = nodesOf(topology);
  if (nodes.some((node) => node.name === name)) return name;
  return nodes.find(({ host }) => host === name)?.name ?? name;
}
