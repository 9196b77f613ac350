/** Opens connections to agents while earlier requests are under way, so that later ones take one round trip. */
import { MANAGEMENT_TOKEN, primaryDatacenter } from '../../../shared/desired/index.js';
import { oncePer } from '../../../shared/memo.js';
import type { Topology } from '../../../shared/topology/types.js';
import { apiEndpoint } from '../../consul/client.js';
import type { HostConnection } from '../../host/types.js';
import type { ClusterSecrets } from '../secrets/index.js';
import { nodeLocations } from './servers.js';
import { listenerOf } from './verified-agent.js';

/** Prepares so many concurrent requests to a host's agent. */
export function prepareAgent(connection: HostConnection, count: number, until?: Promise<void>): void {
  connection.prepare?.(apiEndpoint(connection.host), count, until);
}

const firstServer = oncePer((topology: Topology) =>
  nodeLocations(topology).find(
    ({ role, datacenter }) => role === 'server' && datacenter === primaryDatacenter(topology),
  ),
);

/** Prepares so many concurrent requests about ACL tokens, if this host has the server that is asked first. */
export function prepareTokenChecks(
  connection: HostConnection,
  topology: Topology,
  secrets: ClusterSecrets | null | undefined,
  count: number,
  until?: Promise<void>,
): void {
  if (!topology.secure.acl || secrets == null || secrets.token(MANAGEMENT_TOKEN) === null) return;
  const server = firstServer(topology);
  if (server?.host !== connection.host.name) return;
  connection.prepare?.(
    { ...apiEndpoint(connection.host), listener: listenerOf(server, secrets) },
    count,
    until,
  );
}
