/** Selects the server that answers for the UI: the chosen one, or the first that answers; another if it fails. */

import type { IncomingMessage } from 'node:http';
import { RaftyardError, toEnvelope } from '../../../shared/errors.js';
import { msg } from '../../../shared/text/index.js';
import type { Host, Topology } from '../../../shared/topology/types.js';
import { apiEndpoint } from '../../consul/client.js';
import { routesOf } from '../../engine/access/index.js';
import type { HostConnection, HostConnector, HostLease } from '../../host/types.js';
import type { Upstream } from './request.js';

/** A server of the document with its host, or the document's address. */
export interface Server {
  readonly datacenter: { readonly name: string };
  readonly node: { readonly name: string };
  readonly host: Host;
}

/** A blocking query takes up to ten minutes plus a sixteenth, and sends no headers before that. */
const LONGEST_MS = 11 * 60_000;

/** Returns the servers in the order in which they are tried. */
export function serversOf(
  topology: Topology,
  wanted?: { readonly datacenter: string; readonly node: string },
): Server[] {
  const all = routesOf(topology)
    .filter(({ node }) => node?.role !== 'client')
    .map(({ node, via }) => ({ datacenter: { name: node?.datacenter ?? '' }, node: node ?? via, host: via }));
  if (wanted === undefined) return all;
  const chosen = ({ datacenter, node }: Server): boolean =>
    datacenter.name === wanted.datacenter && node.name === wanted.node;
  return [...all.filter(chosen), ...all.filter((server) => !chosen(server))];
}

/** Tries one server after the other, beginning with the last one that answered, whose connection is kept open. */
export class ServerPool {
  readonly #connector: HostConnector;
  #order: readonly Server[];
  #lease: { readonly server: Server; readonly lease: HostLease } | null = null;
  readonly #onServer: (server: Server) => void;
  readonly #mayGetLogin: (connection: HostConnection) => Promise<boolean>;

  /** @param mayGetLogin returns whether a server may receive the token that the user has entered */
  constructor(
    connector: HostConnector,
    servers: readonly Server[],
    onServer: (server: Server) => void,
    mayGetLogin: (connection: HostConnection) => Promise<boolean> = async () => true,
  ) {
    this.#mayGetLogin = mayGetLogin;
    this.#connector = connector;
    this.#order = servers;
    this.#onServer = onServer;
  }

  prefer(servers: readonly Server[]): void {
    this.#order = servers;
    this.#drop();
  }

  /**
   * Forwards a request. If a server is unreachable, read requests are retried on the next one.
   *
   * @throws RaftyardError host-unreachable when no server answers, cancelled
   */
  async ask(request: Upstream & { readonly body?: string }, signal: AbortSignal): Promise<IncomingMessage> {
    let last: unknown;
    const order = this.#lease === null ? this.#order : [this.#lease.server, ...this.#order];
    const tried = new Set<string>();
    for (const server of order) {
      const name = `${server.datacenter.name}/${server.node.name}`;
      if (tried.has(name)) continue;
      tried.add(name);
      try {
        const { connection } = await this.#hold(server);
        if (request.anonymous === true && !(await this.#mayGetLogin(connection)))
          throw new RaftyardError(
            'blocked',
            msg`your token is not sent to a host that does not have the cluster’s secrets`,
            { host: server.host.name },
          );
        const answer = await connection.httpStream({
          ...request,
          ...apiEndpoint(server.host),
          signal,
          timeoutMs: LONGEST_MS,
        });
        this.#onServer(server);
        return answer;
      } catch (error) {
        if (signal.aborted) throw new RaftyardError('cancelled', msg`cancelled`, { cause: error });
        last = error;
        this.#drop();
        if (request.method !== 'GET') break;
      }
    }
    const { host, message } = toEnvelope(last);
    throw new RaftyardError('host-unreachable', message, {
      host,
      hint: msg`Start an agent, or check its log; Raftyard retries automatically.`,
      retryable: true,
      cause: last,
    });
  }

  close(): void {
    this.#drop();
  }

  async #hold(server: Server): Promise<HostLease> {
    if (this.#lease?.server === server) return this.#lease.lease;
    const lease = await this.#connector.connect(server.host);
    this.#drop();
    this.#lease = { server, lease };
    return lease;
  }

  #drop(): void {
    this.#lease?.lease.release();
    this.#lease = null;
  }
}
