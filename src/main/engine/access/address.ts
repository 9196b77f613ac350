/** Reaches a cluster through the one agent at its document's address, which forwards the requests for other datacenters. */
import type { Connection } from '../../../shared/topology/connection.js';
import type { Topology } from '../../../shared/topology/types.js';
import { consulApi } from '../../consul/client.js';
import { addressHost } from '../../host/address/connection.js';
import { type HostContext, withHost } from '../../host/with-host.js';
import { identify } from './connected-agent.js';
import { findCluster, followServers, idsOf } from './identity.js';
import type { Agent, ClusterAccess } from './types.js';

export function byAddress(
  topology: Topology,
  connection: Connection,
  context: HostContext,
): Omit<ClusterAccess, 'topology' | 'context' | 'routes'> {
  const document = { ...topology, connection };
  const query: ClusterAccess['query'] = (selector, question) =>
    withHost(addressHost(connection), context, async (link) => {
      const apiWith: Agent['apiWith'] = (options) =>
        consulApi(link, { ...(context.signal && { signal: context.signal }), ...options });
      const { self, datacenter } = await identify(apiWith({}));
      return await question({
        name: self?.nodeName ?? link.host.name,
        datacenter,
        host: link.host.name,
        address: self?.address ?? '',
        container: '',
        role: self?.server === true ? 'server' : 'client',
        api: apiWith({ datacenter: selector.datacenter }),
        apiWith,
        login: null,
      });
    });
  return {
    query,
    hosts: null,
    address: {
      url: connection.address,
      identify: (inRaft, inGossip) =>
        followServers(document, idsOf(idsOf(inRaft).length > 0 ? inRaft : inGossip)),
      readIdentity: () => query({}, ({ api }) => findCluster(document, api)),
    },
    token: connection.token === undefined ? 'none' : 'given',
    secrets: async () => undefined,
    datacenters: () =>
      query({}, async ({ api, datacenter }) => [...new Set([datacenter, ...(await api.datacenters())])]),
    datacenter: async (wanted) => wanted ?? (await query({}, async ({ datacenter }) => datacenter)),
  };
}
