/** Adds ACL tokens to Consul requests; the only place that does. */

import { TOKEN_HEADER } from '../../shared/consul/index.js';
import { RaftyardError } from '../../shared/errors.js';
import { msg } from '../../shared/text/index.js';
import type { Host } from '../../shared/topology/types.js';
import { delegateTo } from '../host/delegate.js';
import type { HostConnection, HostConnector, HostLease, HttpRequest, Listener } from '../host/types.js';
import { saysAclNotFound } from './refusals.js';

/** Returns the ACL token for a host; null sends requests without one. */
export type TokenSource = (connection: HostConnection) => string | null | Promise<string | null>;

const bearer = (request: HttpRequest, token: string): HttpRequest => ({
  ...request,
  // A token already set on the request is more specific and wins.
  headers: { [TOKEN_HEADER]: token, ...request.headers },
});

const withoutToken = ({
  headers: { [TOKEN_HEADER]: _, ...headers } = {},
  ...request
}: HttpRequest): HttpRequest => ({
  ...request,
  headers,
});

export interface TokenOptions {
  /**
   * Repeats a request without its token if Consul does not know that, as while ACLs are being enabled. The answer may then be filtered
   * without saying so, which the caller must allow for.
   */
  readonly orAnonymous?: boolean | undefined;
}

/** Wraps a connection so that its requests carry a token. */
function bearingConnection(
  connection: HostConnection,
  token: TokenSource,
  { orAnonymous = false }: TokenOptions,
): HostConnection {
  return {
    ...delegateTo(connection),
    prepare(target, count, until) {
      const opening = async (): Promise<void> => {
        const withToken = target.listener === undefined && Boolean(await token(connection));
        connection.prepare?.(withToken ? { ...target, withToken } : target, count, until);
      };
      opening().catch(() => undefined);
    },
    async http(request) {
      if (request.anonymous === true) return await connection.http(request);
      const secret = request.headers?.[TOKEN_HEADER] ?? (await token(connection));
      if (secret === null) return await connection.http(request);
      const response = await connection.http(bearer(request, secret));
      // ACL endpoints return the same error about the token they read.
      const repeats = orAnonymous && !request.path.startsWith('/v1/acl/') && saysAclNotFound(response);
      if (!repeats) return { ...response, tokenSent: secret !== '' };
      return { ...(await connection.http(withoutToken(request))), tokenSent: false };
    },
    async httpStream(request, body) {
      const secret = request.anonymous === true ? null : await token(connection);
      return await connection.httpStream(secret === null ? request : bearer(request, secret), body);
    },
  };
}

/** Wraps a connection to an agent that must not get any token. A request that brings its own fails. */
export function withoutTokens(connection: HostConnection): HostConnection {
  const checked = (request: HttpRequest): HttpRequest => {
    if (!request.headers?.[TOKEN_HEADER]) return request;
    throw new RaftyardError('blocked', msg`no token is sent to another user’s agent`, {
      host: connection.host.name,
    });
  };
  return {
    ...delegateTo(connection),
    token: async () => null,
    http: async (request) => await connection.http(checked(request)),
    httpStream: async (request, body) => await connection.httpStream(checked(request), body),
  };
}

/** Wraps a connector so that its connections send an ACL token when there is one. */
export function authorised(
  connector: HostConnector,
  token: TokenSource,
  options: TokenOptions = {},
): HostConnector {
  // One wrapper per connection, so that callers can key their own state by connection.
  const wrapped = new WeakMap<HostConnection, HostConnection>();
  const of = (connection: HostConnection): HostConnection => {
    const known = wrapped.get(connection) ?? bearingConnection(connection, token, options);
    wrapped.set(connection, known);
    return known;
  };
  return {
    async connect(host, signal): Promise<HostLease> {
      const lease = await connector.connect(host, signal);
      return { connection: of(lease.connection), release: () => lease.release() };
    },
    ...(connector.registries === undefined ? {} : { registries: connector.registries }),
    close: () => connector.close(),
  };
}

/**
 * Returns the only program that may receive non-read requests; undefined if the check that every token gets must do. A managed node's
 * container can be verified only on loopback.
 */
export const recipientOf = (
  { token, unmanaged }: Host,
  address: string | undefined,
  container: string | undefined,
): Listener | undefined =>
  token !== undefined && container !== undefined && (address === '127.0.0.1' || unmanaged !== undefined)
    ? { container }
    : undefined;
