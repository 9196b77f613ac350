import { HTTPS_PORT, MANAGEMENT_TOKEN } from '../../../shared/desired/index.js';
import type { TokenSource } from '../../consul/authorised.js';
import { type ConsulApi, consulApi } from '../../consul/client.js';
import type { HostConnection, Listener } from '../../host/types.js';
import { acceptedToken, canReadAgent } from '../secrets/accepted.js';
import type { ClusterSecrets } from '../secrets/index.js';
import { tokenSourceForHolders } from '../secrets/tokens.js';
import type { NodeLocation } from './servers.js';

type Agent = Pick<NodeLocation, 'name' | 'role' | 'container'>;

/** Returns how an agent is verified. */
export function listenerOf({ name, role, container }: Agent, secrets: ClusterSecrets): Listener {
  const proof = role === 'server' ? secrets.serverIdentity(name) : null;
  return { container, ...(proof === null ? {} : { tls: { port: HTTPS_PORT, ...proof } }) };
}

/**
 * Returns an agent's API for requests with more than the read-only token, or with a key. While the agent is down, any program on the host
 * can listen on its port. Servers therefore authenticate with their certificate if the cluster uses TLS; otherwise the port must belong to
 * the agent's container. If the agent rejects a named token, its former values are tried.
 *
 * Concurrent connections share one check of the port, which covers only those that were open when it began.
 * @param token its name in the store, or a function that returns it; the management token is for servers of the primary datacenter only
 */
export function verifiedAgent(
  connection: HostConnection,
  agent: Agent,
  secrets: ClusterSecrets | undefined,
  token: string | (() => string | null),
  signal?: AbortSignal,
): ConsulApi {
  const { container } = agent;
  if (secrets === undefined) return consulApi(connection, { container, signal });
  const listener = listenerOf(agent, secrets);
  const apiWith = (source: TokenSource): ConsulApi =>
    consulApi(connection, { signal, listener, token: source });
  const forHolders = (value: () => string | null): TokenSource => tokenSourceForHolders(() => secrets, value);
  if (typeof token !== 'string') return apiWith(forHolders(token));
  const isManagement = token === MANAGEMENT_TOKEN;
  const accepts = async (value: string): Promise<boolean> => {
    const api = apiWith(() => value);
    // Only the leader looks up a token, but a server without one can still provide a snapshot.
    return isManagement && (await api.leader()) === ''
      ? await canReadAgent(api)
      : (await api.aclSelf()) !== null;
  };
  const current = forHolders(() => secrets.token(token));
  return apiWith(async (to) =>
    (await current(to)) === null
      ? null
      : await acceptedToken(secrets, {
          name: token,
          agent: `${connection.host.address} ${connection.hostKey} ${container}`,
          // An apply repairs the other tokens, if it has the management token.
          former: secrets.formerValues(token, { displaced: !isManagement }),
          accepts,
        }),
  );
}
