/** Sends requests with an ACL token only to the agent. While that is down, any user of its host can listen on its port. */
import type { IncomingMessage } from 'node:http';
import type { Duplex, Readable } from 'node:stream';
import { TOKEN_HEADER } from '../../../shared/consul/index.js';
import { RaftyardError } from '../../../shared/errors.js';
import { FOREIGN_LISTENER } from '../../../shared/shell/listener.js';
import { msg, suggest } from '../../../shared/text/index.js';
import type { Host } from '../../../shared/topology/types.js';
import { endpoint } from '../../../shared/values/index.js';
import { pause } from '../../lib/wait.js';
import type { Listening } from '../sockets.js';
import type {
  Doubt,
  ForwardOptions,
  HostConnection,
  HttpRequest,
  HttpResponse,
  HttpTarget,
} from '../types.js';
import { curlRequest } from './curl.js';
import { HttpTransport } from './http-transport.js';
import { ownerOfPort, type PortOwner } from './port-owner.js';

/** Go's HTTP server answers this itself. An agent that stops closes the connection at once only if it has had a request. */
const GREETING = 'OPTIONS * HTTP/1.1\r\nHost: consul\r\n\r\n';
const MAX_GREETING_RESPONSE = 4096;

/** $1 an inode, or nothing if there is none to check. Runs the other arguments if that socket still listens. */
const IF_LISTENING = `[ -z "$1" ] || grep -qsE "^ *[0-9]+: [^ ]+ [^ ]+ 0A( +[^ ]+){5} $1 " /proc/net/tcp /proc/net/tcp6 || exit ${FOREIGN_LISTENER}
shift; exec "$@"`;

/** Nothing was sent, because the port's owner is unknown. */
class Unverified extends RaftyardError {
  constructor(
    readonly doubt: Doubt,
    host: string,
    strict: boolean,
  ) {
    super('consul-api', msg`the ACL token was not sent: ${doubt.reason}`, {
      host,
      hint: strict
        ? msg`Set the host’s httpApi to the agent’s own address.`
        : msg`Set the host’s httpApi to the agent’s own address, or allow this recipient once if you trust it${suggest('allow-unverified-agents')}.`,
    });
  }
}

/**
 * The HTTP API at one port. A check takes a command, so its result is kept for as long as an idle connection that it covered stays open:
 * until the agent has closed that, no other program can have the port.
 */
class TokenRoute {
  readonly transport: HttpTransport;
  #witness: Promise<{ readonly isOpen: boolean }> | undefined;
  /** The check that curl's requests rely on. */
  #owner: Promise<PortOwner> | undefined;
  /** The subjects of the doubts that the user has accepted. */
  readonly #accepted = new Set<string>();
  #runningChecks = 0;

  /** @param strict never accepts an unknown owner */
  constructor(
    readonly connection: HostConnection,
    readonly place: Listening,
    readonly uid: number | undefined,
    readonly strict: boolean,
  ) {
    this.transport = new HttpTransport(
      connection.host.name,
      (options) => this.#open(options),
      (request) => this.#curl(request),
    );
  }

  get isInUse(): boolean {
    return this.#witness !== undefined;
  }

  http(request: HttpRequest): Promise<HttpResponse> {
    const send = () => this.#withConsent(() => this.transport.http(request));
    return send().catch((error: unknown) => {
      // On a busy host, the check can take all of a read's time, which says nothing about the agent.
      const hasWaited = error instanceof RaftyardError && error.code === 'timeout' && this.#runningChecks > 0;
      if (hasWaited && request.method === 'GET') return send();
      throw error;
    });
  }

  async stream(request: HttpRequest, body?: Readable): Promise<IncomingMessage> {
    if (body === undefined) return await this.#withConsent(() => this.transport.stream(request));
    // A streamed body gets no second attempt.
    if (!this.strict && !this.isInUse) await this.#withConsent(() => this.#verify());
    return await this.transport.stream(request, body);
  }

  /** Asks between two attempts, since a request would time out during the question. */
  async #withConsent<T>(send: () => Promise<T>): Promise<T> {
    try {
      return await send();
    } catch (error) {
      if (!(error instanceof Unverified) || this.strict) throw error;
      if ((await this.connection.allowsUnverified?.(error.doubt)) !== true) throw error;
      this.#accepted.add(error.doubt.subject);
      return await send();
    }
  }

  async #verify(): Promise<PortOwner> {
    this.#runningChecks += 1;
    const owner = await ownerOfPort(this.connection, this.place, this.uid).finally(() => {
      this.#runningChecks -= 1;
    });
    if (owner.doubt === undefined || this.#accepted.has(owner.doubt.subject)) return owner;
    throw new Unverified(owner.doubt, this.connection.host.name, this.strict);
  }

  async #openWitness(): Promise<{ readonly isOpen: boolean }> {
    const witness = { isOpen: true };
    let channel: Duplex | undefined;
    const close = (): void => {
      if (!witness.isOpen) return;
      witness.isOpen = false;
      this.#witness = undefined;
      channel?.destroy();
    };
    try {
      channel = await this.connection.forward(this.place.address, this.place.port, { relay: false });
      let received = 0;
      for (const event of ['end', 'close', 'error']) channel.on(event, close);
      channel.on('data', ({ length }: Buffer) => {
        received += length;
        if (received > MAX_GREETING_RESPONSE) close();
      });
      channel.write(GREETING);
      await this.#verify();
      return witness;
    } catch (error) {
      close();
      throw error;
    }
  }

  /** Connects first, then verifies: a program that takes the port in between does not get this connection. */
  async #open(options: ForwardOptions): Promise<Duplex> {
    // A witness through a relay would hold one of sshd's few sessions.
    const forwards = options.relay === false;
    if (forwards) this.#witness ??= this.#openWitness();
    const opening = this.#witness;
    const unlessFailed = opening?.catch(() => undefined);
    const channel = await this.connection.forward(this.place.address, this.place.port, options);
    try {
      const witness = await (forwards ? opening : unlessFailed);
      // Its end may have arrived together with the new channel.
      await pause(0);
      if (witness?.isOpen !== true) await this.#verify();
      return channel;
    } catch (error) {
      channel.destroy();
      throw error;
    }
  }

  /** Checks in curl's own command that the verified socket is still there. */
  #curl(request: HttpRequest): Promise<HttpResponse> {
    const { connection } = this;
    const exec: HostConnection['exec'] = async (argv, options) => {
      for (let attempt = 0; attempt < 2; attempt += 1) {
        this.#owner ??= this.#verify();
        const checking = this.#owner;
        const forget = (): void => {
          if (this.#owner === checking) this.#owner = undefined;
        };
        checking.then(({ inode }) => inode ?? forget(), forget);
        const { inode = '' } = await checking;
        const result = await connection.exec(['sh', '-c', IF_LISTENING, 'sh', inode, ...argv], options);
        if (result.code !== FOREIGN_LISTENER) return result;
        forget();
      }
      throw new RaftyardError(
        'consul-api',
        msg`${endpoint(this.place.address, this.place.port)} refused the connection`,
        {
          host: connection.host.name,
          retryable: true,
        },
      );
    };
    return curlRequest({ host: connection.host, exec }, request);
  }
}

/** The routes for the tokens of one machine. */
export class TokenRoutes {
  readonly #routes = new Map<string, TokenRoute>();

  constructor(readonly connection: HostConnection) {}

  /** Returns the route for a request; undefined if it has no token, or if its listener has a stricter check. */
  of({
    via = this.connection.host,
    address = '127.0.0.1',
    port,
    listener,
    headers,
    withToken = Boolean(headers?.[TOKEN_HEADER]),
  }: HttpTarget & Pick<HttpRequest, 'headers'> & { readonly via?: Host }): TokenRoute | undefined {
    const strict = listener !== undefined;
    if (strict && (address === '127.0.0.1' || listener.tls !== undefined)) return undefined;
    const { form = 'container', uid = 0 } = via.unmanaged ?? {};
    const user = form === 'container' ? undefined : uid;
    const key = JSON.stringify([address, port, user, strict]);
    const known = this.#routes.get(key);
    // A request without a token saves a round trip on an open connection.
    if (!strict && !withToken) return known?.isInUse === true ? known : undefined;
    const route = known ?? new TokenRoute(this.connection, { address, port }, user, strict);
    this.#routes.set(key, route);
    return route;
  }
}
