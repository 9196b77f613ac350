import { HTTPS_PORT } from '../../../shared/desired/index.js';
import { type ConsulApi, consulApi } from '../../consul/client.js';
import type { HostConnection } from '../../host/types.js';
import type { ClusterSecrets } from '../secrets/index.js';
import { tokenSourceForHolders } from '../secrets/tokens.js';
import type { NodeLocation } from './servers.js';

/**
 * Returns an agent's API for requests with more than the read-only token, or with a key. While the agent is down, any program on the host
 * can listen on its port. Servers therefore authenticate with their certificate if the cluster uses TLS; otherwise the port must belong to
 * the agent's container.
 * @param token its name in the store, or a function that returns it; the management token is for servers of the primary datacenter only
 */
export function verifiedAgent(
  connection: HostConnection,
  { name, role, container }: Pick<NodeLocation, 'name' | 'role' | 'container'>,
  secrets: ClusterSecrets | undefined,
  token: string | (() => string | null),
  signal?: AbortSignal,
): ConsulApi {
  const cancelled = signal === undefined ? {} : { signal };
  if (secrets === undefined) return consulApi(connection, { container, ...cancelled });
  const proof = role === 'server' ? secrets.serverIdentity(name) : null;
  return consulApi(connection, {
    ...cancelled,
    listener: { container, ...(proof === null ? {} : { tls: { port: HTTPS_PORT, ...proof } }) },
    token: tokenSourceForHolders(
      () => secrets,
      () => (typeof token === 'string' ? secrets.token(token) : token()),
    ),
  });
}
