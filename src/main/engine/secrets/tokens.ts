/** Selects the least privileged ACL token for each use case. */
import { MANAGEMENT_TOKEN, READ_TOKEN } from '../../../shared/desired/index.js';
import { authorised, type TokenOptions, type TokenSource } from '../../consul/authorised.js';
import { consulApi } from '../../consul/client.js';
import type { HostConnection, HostConnector } from '../../host/types.js';
import { acceptedToken, canReadAgent } from './accepted.js';
import type { ClusterSecrets } from './index.js';

type Known = ClusterSecrets | undefined | null;

/** Returns a token source for hosts that have the cluster's secrets. All others get no token, regardless of the document. */
export const tokenSourceForHolders =
  (secrets: () => Known, token: (secrets: ClusterSecrets) => string | null): TokenSource =>
  async (connection) => {
    const now = secrets();
    const found = now == null ? null : token(now);
    return found !== null && (await now?.heldBy(connection)) === true ? found : null;
  };

/** Returns the read token that a host's agent accepts: servers that diverged from the cluster may know only a former one. */
const readTokenFor = (secrets: ClusterSecrets, connection: HostConnection): Promise<string | null> =>
  acceptedToken(secrets, {
    name: READ_TOKEN,
    agent: `${connection.host.address} ${connection.hostKey}`,
    former: secrets.formerValues(READ_TOKEN),
    accepts: (token) => canReadAgent(consulApi(connection, { token: () => token })),
    frequent: true,
  });

/** Wraps a connector to note every host for the plan. */
const trackingHosts = (connector: HostConnector, secrets: () => Known): HostConnector => ({
  connect: async (host, signal) => {
    const lease = await connector.connect(host, signal);
    await secrets()?.noteHost(lease.connection);
    return lease;
  },
  ...(connector.registries === undefined ? {} : { registries: connector.registries }),
  close: () => connector.close(),
});

/**
 * Returns a context whose connector uses the read-only token, if the cluster has one.
 * @param secrets a function if they may become available during use
 */
export function withReadToken<C extends { readonly connector: HostConnector }>(
  context: C,
  secrets: Known | (() => Known),
  options: TokenOptions = {},
): C {
  if (secrets == null) return context;
  const now = typeof secrets === 'function' ? secrets : (): Known => secrets;
  const current = tokenSourceForHolders(now, (known) => known.token(READ_TOKEN));
  const token: TokenSource = async (connection) => {
    const known = now();
    return known == null || (await current(connection)) === null
      ? null
      : await readTokenFor(known, connection);
  };
  // `secrets` lets status and watch check whether Consul accepts the other tokens.
  return {
    ...context,
    secrets: now,
    connector: authorised(trackingHosts(context.connector, now), token, options),
  };
}

/**
 * Like {@link withReadToken}, for an apply: starts only when the tokens exist, because an agent of another datacenter caches for half a minute
 * that a token is unknown.
 */
export function withApplyToken<C extends { readonly connector: HostConnector }>(
  context: C,
  secrets: ClusterSecrets | undefined,
): C {
  if (secrets === undefined) return context;
  const token = tokenSourceForHolders(
    () => secrets,
    (known) => (known.token(MANAGEMENT_TOKEN) === null ? null : known.token(READ_TOKEN)),
  );
  return { ...context, connector: authorised(context.connector, token, { orAnonymous: true }) };
}

/** Returns whether an accessor ID has the form that {@link accessorOf} gives it, for any cluster. */
export const isDerivedAccessor = (accessor: string): boolean => /^.{14}8.{4}[89ab]/.test(accessor);

export { accessorOf } from '../../../shared/desired/token-identity.js';
