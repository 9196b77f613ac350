/**
 * Connections during an adoption. Steps address every agent as Raftyard's container; while a host has none, its requests go to the old agent,
 * which may use another port or HTTPS.
 */
import { TOKEN_HEADER } from '../../../shared/consul/index.js';
import { CLUSTER_LABEL } from '../../../shared/desired/labels.js';
import { allNodes, type Host, type Topology } from '../../../shared/topology/index.js';
import { apiEndpoint } from '../../consul/client.js';
import { inspectOrNull } from '../../engine/apply/steps/containers.js';
import { delegateTo } from '../../host/delegate.js';
import { viaAgent } from '../../host/ssh/unmanaged.js';
import type { HostConnection, HostConnector, HttpRequest } from '../../host/types.js';
import type { Adoption } from './types.js';

/** Returns whether a host has Raftyard's container of this name. */
export async function hasOwnContainer(
  connection: HostConnection,
  cluster: string,
  name: string,
): Promise<boolean> {
  const docker = await connection.docker().catch(() => null);
  return docker !== null && (await inspectOrNull(docker, name))?.Config.Labels?.[CLUSTER_LABEL] === cluster;
}

export const withToken = (connection: HostConnection, token: string | null): HostConnection =>
  token === null ? connection : { ...delegateTo(connection), token: async () => token };

function routed(
  connection: HostConnection,
  { id }: Topology,
  next: Host,
  container: string,
  old: Former | undefined,
): HostConnection {
  const { httpApi: _api, token: _token, unmanaged: _unmanaged, listen: _listen, ...login } = connection.host;
  const host = { ...login, ...(next.listen && { listen: next.listen }) };
  const ours = viaAgent(connection, host);
  const theirs = viaAgent(connection, { ...login, ...old?.keys });
  const route = async (request: HttpRequest): Promise<[HostConnection, HttpRequest]> => {
    if (request.address !== undefined || request.port !== apiEndpoint(host).port) return [ours, request];
    // The user's token is a management token, and any program can take the port while the agents change.
    const isSecret = request.listener !== undefined || request.headers?.[TOKEN_HEADER] !== undefined;
    if (old === undefined || (await hasOwnContainer(connection, id, container)))
      return [ours, isSecret ? { listener: { container }, ...request } : request];
    const { address, port } = apiEndpoint(theirs.host);
    const listener = { container: old.container ?? container };
    return [
      theirs,
      {
        ...request,
        port,
        ...(address === '127.0.0.1' ? {} : { address }),
        ...(isSecret ? { listener } : {}),
      },
    ];
  };
  return {
    ...ours,
    http: (request) => route(request).then(([to, sent]) => to.http(sent)),
    httpStream: (request, body) => route(request).then(([to, sent]) => to.httpStream(sent, body)),
  };
}

interface Former {
  readonly keys: Pick<Host, 'httpApi' | 'unmanaged'>;
  readonly container: string | undefined;
}

function formerOf({ record: { imported, agent } }: Adoption['hosts'][string]): Former {
  const keys: Former['keys'] = imported;
  if (agent.origin.form !== 'container') return { keys, container: undefined };
  const { name: container, uid } = agent.origin;
  // Only as an unmanaged agent can a container be verified on another address than loopback.
  return { keys: { unmanaged: { form: 'container', container, uid }, ...keys }, container };
}

/** @param connector for the hosts of `adoption.source` */
export function routedConnector(
  connector: HostConnector,
  { source, topology, hosts, typed }: Adoption,
): HostConnector {
  const containers = new Map(allNodes(topology).map(({ host, node }) => [host.name, node.container]));
  const written = new Map(source.hosts.map((host) => [host.name, host]));
  const known = new WeakMap<HostConnection, HostConnection>();
  return {
    async connect(host, signal) {
      const lease = await connector.connect(written.get(host.name) ?? host, signal);
      const old = hosts[host.name];
      const connection =
        known.get(lease.connection) ??
        routed(
          withToken(lease.connection, typed),
          topology,
          host,
          containers.get(host.name) ?? '',
          old && formerOf(old),
        );
      known.set(lease.connection, connection);
      return { connection, release: () => lease.release() };
    },
    ...(connector.registries === undefined ? {} : { registries: connector.registries }),
    close: () => connector.close(),
  };
}
