/** Opens a cluster. This folder is the only place that knows whether it is reached over SSH or at an address. */
import { offersOf } from '../../../shared/availability.js';
import type { Topology } from '../../../shared/topology/types.js';
import { consulApi } from '../../consul/client.js';
import { addressHost } from '../../host/address/connection.js';
import { nodeLocations } from '../agents/servers.js';
import { byAddress } from './address.js';
import { datacenterOf, queryAgent } from './ssh.js';
import type { AccessContext, AgentRoute, ClusterAccess } from './types.js';

export type * from './types.js';

/** Returns the agents that can be queried directly. */
export function routesOf(topology: Topology): AgentRoute[] {
  if (topology.connection !== undefined) return [{ node: null, via: addressHost(topology.connection) }];
  const hosts = new Map(topology.hosts.map((host) => [host.name, host]));
  return nodeLocations(topology).flatMap((node) => {
    const via = hosts.get(node.host);
    return via === undefined ? [] : { node, via };
  });
}

/** Returns what a cluster offers. Connects on demand. */
export function openCluster(topology: Topology, context: AccessContext): ClusterAccess {
  const common = { topology, context, routes: routesOf(topology) };
  if (topology.connection !== undefined)
    return { ...common, ...byAddress(topology, topology.connection, context) };
  return {
    ...common,
    query: (selector, question) =>
      queryAgent(topology, selector, context, ({ connection, ...agent }) => {
        const own = { container: agent.container, ...(context.signal && { signal: context.signal }) };
        return question({
          ...agent,
          login: connection,
          apiWith: (options) => consulApi(connection, { ...own, ...options }),
        });
      }),
    hosts: topology.hosts,
    token: topology.hosts.some(({ token }) => token !== undefined)
      ? 'given'
      : offersOf(topology).secrets
        ? 'own'
        : 'none',
    secrets: async () => await context.secrets?.(),
    datacenters: async () => topology.datacenters.map(({ name }) => name),
    datacenter: async (wanted) => datacenterOf(topology, wanted),
  };
}
