/** The operation behind `raftyard containers` and the window's table. */

import type { ClusterContainers } from '../../../shared/capabilities/registrar/live/containers.js';
import { withProjectRemarks } from '../../../shared/capabilities/registrar/live/projects.js';
import { RaftyardError } from '../../../shared/errors.js';
import { oncePer } from '../../../shared/memo.js';
import { msg } from '../../../shared/text/index.js';
import { allNodes, locateNode } from '../../../shared/topology/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import type { AskOptions } from '../../engine/session.js';
import type { HostConnector } from '../../host/types.js';
import type { HostContext } from '../../host/with-host.js';
import type { ClusterOperations } from '../../operations/cluster.js';
import { readHosts } from './containers.js';
import { RecentMembers } from './recent-members.js';

const recentIn = oncePer((_topology: Topology) => new RecentMembers());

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

/**
 * Returns the containers of some hosts, for a view that reads them every few seconds. It uses only the connections that the live view has
 * open, so it never logs in or prompts; any other host is listed with a problem.
 */
export async function pollContainers(
  cluster: ClusterOperations,
  topology: Topology,
  hosts: readonly string[],
): Promise<ClusterContainers> {
  const nodes = allNodes(topology).filter(({ host }) => hosts.includes(host.name));
  const { connector: pool, release } = cluster.connections.hold(topology);
  const read = async ({ connector }: HostContext): Promise<ClusterContainers> => {
    const open: HostConnector = {
      connect: async (host, signal) => {
        if (pool.isOpen?.(host) === true) return await connector.connect(host, signal);
        throw new RaftyardError('host-unreachable', msg`${host.name} is not connected`);
      },
      close: () => connector.close(),
    };
    return {
      hosts: await readHosts(
        topology,
        nodes,
        { connector: open },
        { isQuick: true, recent: recentIn(topology) },
      ),
    };
  };
  return await cluster.ask(topology, read, { unlock: false }).finally(release);
}
