/** Sends requests that only the program in a container may receive, over connections verified to lead there. */

import type { IncomingMessage } from 'node:http';
import type { Duplex, Readable } from 'node:stream';
import { connect, createSecureContext, type SecureContext } from 'node:tls';
import { RaftyardError } from '../../../shared/errors.js';
import { FOREIGN_LISTENER, REQUEST_LISTENER_CHECK } from '../../../shared/shell/listener.js';
import { msg } from '../../../shared/text/index.js';
import { dockerError } from '../docker/errors.js';
import type {
  ExecOptions,
  ExecResult,
  HostConnection,
  HttpRequest,
  HttpResponse,
  Listener,
} from '../types.js';
import { asSocket, readBody, sendHttp } from './agent.js';
import { curlRequest } from './curl.js';
import { PooledAgent } from './pooled-agent.js';

/** Returns the host's PID of a container's first process. @throws RaftyardError docker-failed */
async function processOf(connection: HostConnection, container: string): Promise<number> {
  try {
    const docker = await connection.docker();
    return (await docker.getContainer(container).inspect()).State.Pid;
  } catch (error) {
    throw dockerError(connection.host.name, msg`cannot inspect ${container}`, error);
  }
}

/** Runs a program if the port belongs to the container, checked in the same command. @throws RaftyardError consul-api if not */
async function verifiedEndpoint(
  connection: HostConnection,
  { container }: Listener,
  port: number,
  argv: readonly string[],
  options: ExecOptions,
): Promise<ExecResult> {
  const pid = await processOf(connection, container);
  const command = ['sh', '-c', REQUEST_LISTENER_CHECK, 'sh', String(port), String(pid), ...argv];
  const result = await connection.exec(command, { ...options, root: true });
  if (result.code !== FOREIGN_LISTENER) return result;
  throw new RaftyardError('consul-api', msg`port ${port} does not belong to the container ${container}`, {
    host: connection.host.name,
    hint: msg`The agent may still be starting. If not, check which program is listening on that port. No token or key was sent to it.`,
    retryable: true,
  });
}

/** Opens TLS over a channel, to a server with a certificate of the context's CA for this name. @throws RaftyardError consul-api */
async function secured(
  channel: Duplex,
  secureContext: SecureContext,
  name: string,
  host: string,
): Promise<Duplex> {
  return await new Promise((resolve, reject) => {
    const socket = connect(
      { socket: asSocket(channel), secureContext, servername: name, rejectUnauthorized: true },
      () => resolve(socket),
    );
    socket.once('error', (cause) =>
      reject(
        new RaftyardError('consul-api', msg`cannot verify that the server is ${name}: ${cause.message}`, {
          host,
          retryable: true,
          cause,
        }),
      ),
    );
  });
}

/** Returns null if a handshake failed because a certificate has expired; rethrows other errors. */
function nullIfExpired(error: unknown): null {
  const cause = error instanceof Error ? error.cause : undefined;
  if (cause instanceof Error && 'code' in cause && cause.code === 'CERT_HAS_EXPIRED') return null;
  throw error;
}

/** Sends requests to the agents in the containers of one host, over connections verified before anything is sent. */
export class VerifiedListeners {
  readonly #agents = new Map<string, PooledAgent>();
  /** By CA. */
  readonly #contexts = new Map<string, SecureContext>();

  constructor(readonly connection: HostConnection) {}

  /**
   * Returns the streaming response. Needs TCP forwarding.
   * @throws RaftyardError consul-api if another program listens on the port, and errors of connecting
   */
  async stream(request: HttpRequest, listener: Listener, body?: Readable): Promise<IncomingMessage> {
    return await sendHttp(this.#agentFor(request.port, listener), this.connection.host.name, request, body);
  }

  /** Opens connections ahead of need, if they have TLS: verifying any other takes a command as root. */
  prepare(port: number, listener: Listener, count: number, until?: Promise<void>): void {
    this.#agentFor(port, listener).prepare(count, until, () => this.#openTls(listener));
  }

  /** Like {@link stream}, for the whole response; uses the host's curl if sshd forwards no TCP. */
  async http(request: HttpRequest, listener: Listener): Promise<HttpResponse> {
    const { connection } = this;
    try {
      return await readBody(await this.stream(request, listener), connection.host.name);
    } catch (error) {
      if (!(error instanceof RaftyardError) || error.code !== 'forwarding-refused') throw error;
    }
    const exec: HostConnection['exec'] = (argv, options = {}) =>
      verifiedEndpoint(connection, listener, request.port, argv, options);
    return await curlRequest({ host: connection.host, exec }, request);
  }

  #agentFor(port: number, listener: Listener): PooledAgent {
    const key = JSON.stringify([port, listener]);
    const agent = this.#agents.get(key) ?? new PooledAgent(() => this.#open(port, listener));
    this.#agents.set(key, agent);
    return agent;
  }

  /** Returns null if the listener must be verified by its socket instead. */
  async #openTls({ tls }: Listener): Promise<Duplex | null> {
    const { connection } = this;
    if (tls === undefined) return null;
    const context = this.#contexts.get(tls.ca) ?? createSecureContext({ ca: tls.ca });
    this.#contexts.set(tls.ca, context);
    // Absent while TLS is still being rolled out to a cluster.
    const channel = await connection.forward('127.0.0.1', tls.port).catch((error: unknown) => {
      if (error instanceof RaftyardError && error.code === 'connection-lost') return null;
      throw error;
    });
    if (channel === null) return null;
    // An expired certificate cannot verify the server.
    const socket = await secured(channel, context, tls.name, connection.host.name).catch(nullIfExpired);
    if (socket === null) channel.destroy();
    return socket;
  }

  async #open(port: number, listener: Listener): Promise<Duplex> {
    const { connection } = this;
    const socket = await this.#openTls(listener);
    if (socket !== null) return socket;
    // Connects first, then verifies: a program that takes the port in between does not get this connection.
    const channel = await connection.forward('127.0.0.1', port);
    try {
      await verifiedEndpoint(connection, listener, port, [], {});
      return channel;
    } catch (error) {
      channel.destroy();
      throw error;
    }
  }
}
