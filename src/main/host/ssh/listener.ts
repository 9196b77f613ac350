/** Sends requests that only the program in a container may receive, over connections verified to lead there. */

import type { Duplex } from 'node:stream';
import { connect, createSecureContext, type SecureContext } from 'node:tls';
import { RaftyardError } from '../../../shared/errors.js';
import { FOREIGN_LISTENER, REQUEST_LISTENER_CHECK } from '../../../shared/shell/listener.js';
import { msg } from '../../../shared/text/index.js';
import { dockerError } from '../docker/errors.js';
import type { ExecOptions, ExecResult, ForwardOptions, HostConnection, Listener } from '../types.js';
import { asSocket } from './agent.js';
import { curlRequest } from './curl.js';
import { HttpTransport } from './http-transport.js';
import { sharedRuns } from './shared-runs.js';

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
  readonly #transports = new Map<string, HttpTransport>();
  /** By CA. */
  readonly #contexts = new Map<string, SecureContext>();

  constructor(readonly connection: HostConnection) {}

  /** Opens connections ahead of need, if they have TLS: verifying any other takes a command as root. */
  prepare(port: number, listener: Listener, count: number, until?: Promise<void>): void {
    this.transportTo(port, listener).prepare(count, until, () => this.#openTls(listener, { relay: false }));
  }

  /** Its requests throw RaftyardError consul-api if another program listens on the port. */
  transportTo(port: number, listener: Listener): HttpTransport {
    const { connection } = this;
    const key = JSON.stringify([port, listener]);
    const known = this.#transports.get(key);
    if (known !== undefined) return known;
    const exec: HostConnection['exec'] = (argv, options = {}) =>
      verifiedEndpoint(connection, listener, port, argv, options);
    // One check covers all connections that are open when it begins. A dozen at once would time out on a busy host.
    const verify = sharedRuns(() => verifiedEndpoint(connection, listener, port, [], {}));
    const transport = new HttpTransport(
      connection.host.name,
      (options) => this.#open(port, listener, options, verify),
      (request) => curlRequest({ host: connection.host, exec }, request),
    );
    this.#transports.set(key, transport);
    return transport;
  }

  /** Returns null if the listener must be verified by its socket instead. */
  async #openTls({ tls }: Listener, options: ForwardOptions): Promise<Duplex | null> {
    const { connection } = this;
    if (tls === undefined) return null;
    const context = this.#contexts.get(tls.ca) ?? createSecureContext({ ca: tls.ca });
    this.#contexts.set(tls.ca, context);
    // Absent while TLS is still being rolled out to a cluster.
    const channel = await connection.forward('127.0.0.1', tls.port, options).catch((error: unknown) => {
      if (error instanceof RaftyardError && error.code === 'connection-lost') return null;
      throw error;
    });
    if (channel === null) return null;
    // An expired certificate cannot verify the server.
    const socket = await secured(channel, context, tls.name, connection.host.name).catch(nullIfExpired);
    if (socket === null) channel.destroy();
    return socket;
  }

  async #open(
    port: number,
    listener: Listener,
    options: ForwardOptions,
    verify: () => Promise<unknown>,
  ): Promise<Duplex> {
    const { connection } = this;
    const socket = await this.#openTls(listener, options);
    if (socket !== null) return socket;
    // Connects first, then verifies: a program that takes the port in between does not get this connection.
    const channel = await connection.forward('127.0.0.1', port, options);
    try {
      await verify();
      return channel;
    } catch (error) {
      channel.destroy();
      throw error;
    }
  }
}
