/** HTTP to the one address of a document. It is the only code that adds that address's secrets to a request. */

import type { Agent as HttpAgent, IncomingMessage } from 'node:http';
import type { AgentOptions } from 'node:https';
import type { Readable } from 'node:stream';
import { hostsNeeded } from '../../../shared/availability.js';
import { RaftyardError } from '../../../shared/errors.js';
import { msg } from '../../../shared/text/index.js';
import type { Connection, SecretKey } from '../../../shared/topology/connection.js';
import { sshSettings } from '../../../shared/topology/read.js';
import type { Host } from '../../../shared/topology/types.js';
import { locationIn, REDIRECTS } from '../../../shared/values/redirects.js';
import { basicHeader, ProxyError, type WebProxy } from '../../store/proxy.js';
import type { agentFor } from '../../store/web-agent.js';
import { answerLost, readBody, sendHttp } from '../ssh/agent.js';
import type { HostConnection, HttpRequest, HttpResponse } from '../types.js';
import type { Credential } from './credential.js';
import { proxyLoginNeeded, redirected, unreachable, wasClosed } from './errors.js';

/** By default, an agent accepts 200 connections from one address, which everyone behind a load balancer shares. */
const SOCKETS = { agent: 1, queries: 10, streams: 16 };
/** A load balancer's answers for an agent that is down; its next choice may be up. */
const GATEWAY_ERRORS: ReadonlySet<number> = new Set([502, 503, 504]);
const READ_ATTEMPTS = 3;
/** A proxy resolves such a segment, which leads out of the path prefix. The cluster chooses the names of keys and services. */
const PARENT_SEGMENT = /^[^?]*(\/|\\|%2f|%5c)(\.|%2e){2}($|[/\\?;]|%2f|%5c)/i;

/** Returns the entry by which the connector of a document without hosts is asked for its connection. */
export function addressHost({ address }: Pick<Connection, 'address'>): Host {
  const { host, hostname } = new URL(address);
  return { name: host, address: hostname, advertise: '', ssh: sshSettings() };
}

export interface AddressRoute {
  readonly url: string;
  readonly tls: AgentOptions;
  readonly secrets: Partial<Record<SecretKey, Credential>>;
  readonly proxy: WebProxy | undefined;
}

const unavailable = (): Promise<never> => Promise.reject(hostsNeeded());

/** Provides the HTTP part of a host's connection. The address and port of a request are ignored. */
export class AddressConnection implements HostConnection {
  readonly host: Host;
  readonly user = '';
  readonly hostKey = '';
  readonly readyMs = 0;
  readonly closed: Promise<void>;
  readonly exec = unavailable;
  readonly script = unavailable;
  readonly writeFile = unavailable;
  readonly readFile = unavailable;
  readonly docker = unavailable;
  readonly forward = unavailable;
  readonly #route: AddressRoute;
  readonly #pools: Readonly<Record<keyof typeof SOCKETS, HttpAgent>>;
  /** With the current login of `proxyAuth`. */
  readonly #proxy: WebProxy | undefined;
  #isClosed = false;
  #markClosed = (): void => undefined;

  constructor(route: AddressRoute, newAgent: typeof agentFor) {
    const { url, tls, proxy } = route;
    this.host = addressHost({ address: url });
    this.#route = route;
    this.#proxy = proxy && { ...proxy };
    const pool = (maxSockets: number, keepAlive: boolean): HttpAgent =>
      newAgent(new URL(url), this.#proxy, { ...tls, maxSockets, keepAlive });
    this.#pools = {
      agent: pool(SOCKETS.agent, true),
      queries: pool(SOCKETS.queries, true),
      streams: pool(SOCKETS.streams, false),
    };
    this.closed = new Promise((resolve) => {
      this.#markClosed = resolve;
    });
  }

  async loginToken(): Promise<string | null> {
    return (await this.#route.secrets.token?.get()) ?? null;
  }

  async http(request: HttpRequest): Promise<HttpResponse> {
    // Over a single socket, a TCP load balancer keeps to one agent.
    const ofAgent = request.path.startsWith('/v1/agent/');
    const shared = ofAgent ? this.#pools.agent : this.#pools.queries;
    const pool = request.newConnection === true ? this.#pools.streams : shared;
    const response = await readBody(await this.#send(pool, request), this.host.name);
    const { token } = this.#route.secrets;
    if (request.anonymous === true || token === undefined) return response;
    const unknown = response.status === 403 && /ACL not found/i.test(response.body);
    if (ofAgent) token.onVerdict(!unknown);
    return { ...response, tokenSent: true, loginRefused: unknown };
  }

  httpStream(request: HttpRequest, body?: Readable): Promise<IncomingMessage> {
    return this.#send(this.#pools.streams, request, body);
  }

  close(): void {
    this.#isClosed = true;
    for (const pool of Object.values(this.#pools)) pool.destroy();
    this.#markClosed();
  }

  #proxyRefused(): RaftyardError {
    this.#route.secrets.proxyAuth?.onVerdict(false);
    return proxyLoginNeeded(this.#route.proxy?.origin ?? '');
  }

  async #send(pool: HttpAgent, request: HttpRequest, body?: Readable): Promise<IncomingMessage> {
    if (PARENT_SEGMENT.test(request.path))
      throw new RaftyardError('consul-api', msg`a name that contains “..” as a folder cannot be requested`);
    const { url, proxy, secrets } = this.#route;
    const peer = new URL(url);
    const token = request.anonymous === true ? undefined : await secrets.token?.get();
    if (this.#proxy && secrets.proxyAuth) this.#proxy.login = await secrets.proxyAuth.get();
    const addressed: HttpRequest = {
      ...request,
      port: Number(peer.port) || (peer.protocol === 'https:' ? 443 : 80),
      path: `${peer.pathname.replace(/\/$/, '')}${request.path}`,
      headers: {
        ...request.headers,
        host: peer.host,
        ...(token === undefined ? {} : { 'x-consul-token': token }),
        ...basicHeader('authorization', await secrets.basicAuth?.get()),
      },
    };
    // The only POST asks for the token's permissions.
    const onlyReads = request.method === 'GET' || request.path.startsWith('/v1/internal/acl/authorize');
    for (let left = onlyReads ? READ_ATTEMPTS - 1 : 0; ; left -= 1) {
      // A destroyed pool would open a new socket, which nothing closes.
      if (this.#isClosed) throw answerLost(this.host.name, undefined);
      const response = await sendHttp(pool, this.host.name, addressed, body, peer).catch((error: unknown) => {
        if (left > 0 && wasClosed(error)) return null;
        const cause = error instanceof Error ? error.cause : undefined;
        if (cause instanceof ProxyError && cause.status === 407) throw this.#proxyRefused();
        throw unreachable(url, error, proxy?.origin);
      });
      if (response === null) {
        // The other idle sockets have probably been closed too, and would each use up an attempt.
        for (const socket of Object.values(pool.freeSockets).flat()) socket?.destroy();
        continue;
      }
      const status = response.statusCode ?? 0;
      secrets.basicAuth?.onVerdict(status !== 401 || response.headers['www-authenticate'] === undefined);
      if (status === 407 && proxy !== undefined && peer.protocol === 'http:') {
        response.destroy();
        throw this.#proxyRefused();
      }
      if (!REDIRECTS.includes(status) && !(left > 0 && GATEWAY_ERRORS.has(status))) return response;
      response.destroy();
      if (REDIRECTS.includes(status)) throw redirected(url, locationIn(response.headers));
    }
  }
}
