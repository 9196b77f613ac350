/** The nodes of a document, and the way to their agents. */

import { allNodes } from '../../../shared/topology/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import { canonicalAddress } from '../../../shared/values/index.js';
import { type ConsulApi, consulApi } from '../../consul/client.js';
import type { HostConnection } from '../../host/types.js';

export { errorText } from '../../../shared/errors.js';
export { joinReasons } from '../../../shared/text/index.js';

/** A node of the document and its location. */
export interface NodeLocation {
  readonly name: string;
  readonly datacenter: string;
  /** Its host's name. */
  readonly host: string;
  /** Address at which other agents reach it, in Consul's notation. */
  readonly address: string;
  /** The address that a server had when the run began, if the run changes it. */
  readonly formerAddress?: string | undefined;
  readonly container: string;
  readonly role: 'server' | 'client';
}

/** Returns every node of a document with its location. */
export const nodeLocations = (topology: Topology): readonly NodeLocation[] =>
  allNodes(topology).map(({ datacenter, node, host }) => ({
    datacenter: datacenter.name,
    name: node.name,
    host: host.name,
    address: canonicalAddress(host.advertise),
    container: node.container,
    role: node.role,
  }));

/** Returns the names of the hosts that run the servers of a datacenter. */
export const serverHostsIn = (topology: Topology, datacenter: string): string[] =>
  nodeLocations(topology).flatMap((node) =>
    node.role === 'server' && node.datacenter === datacenter ? node.host : [],
  );

/** Returns the agent's API; uses `docker exec` if sshd refuses TCP forwarding. */
export function agentApi(connection: HostConnection, container?: string): ConsulApi {
  return consulApi(connection, { container });
}

/** Returns the servers of the node's datacenter, the node itself last. */
export function serversOf(
  context: { readonly nodes: ReadonlyMap<string, NodeLocation> },
  node: string,
): NodeLocation[] {
  const datacenter = context.nodes.get(node)?.datacenter;
  return [...context.nodes.values()]
    .filter((place) => place.role === 'server' && place.datacenter === datacenter)
    .sort((a, b) => Number(a.name === node) - Number(b.name === node));
}
