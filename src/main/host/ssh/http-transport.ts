/** Chooses how a request reaches one port of a host: through a forwarded channel, the host's curl, or a relay. */
import type { IncomingMessage } from 'node:http';
import type { Duplex, Readable } from 'node:stream';
import PQueue from 'p-queue';
import type { ForwardOptions, HttpRequest, HttpResponse } from '../types.js';
import { ChannelAgent, readBody, sendHttp } from './agent.js';
import { withoutIndex } from './curl.js';
import { PooledAgent } from './pooled-agent.js';
import { isForwardingRefused } from './relay.js';

/** Some versions of curl read no configuration line above 100 KB, and escaping can double a body. */
const MAX_CURL_BODY = 48 * 1024;

/** Returns undefined if this way to the port is not available, in which case nothing was sent. */
const unlessRefused = <T>(sent: Promise<T>): Promise<T | undefined> =>
  sent.catch((error: unknown) => {
    if (isForwardingRefused(error)) return undefined;
    throw error;
  });

export class HttpTransport {
  readonly #forwarded: PooledAgent;
  /** Forwards or relays, and keeps no connection: an idle relay would take one of sshd's few sessions. */
  readonly #single: ChannelAgent;
  /** Relays must leave sessions for the commands that verify their listeners. */
  readonly #relays = new PQueue({ concurrency: 2 });
  #refused = false;

  /** `open` and `curl` must both verify the listener, if requests need that. */
  constructor(
    readonly host: string,
    open: (options: ForwardOptions) => Promise<Duplex>,
    readonly curl: (request: HttpRequest) => Promise<HttpResponse>,
    keepAlive = true,
  ) {
    this.#forwarded = new PooledAgent(() => open({ relay: false }), keepAlive);
    this.#single = new ChannelAgent(() => open({ relay: true }), false);
  }

  prepare(...args: Parameters<PooledAgent['prepare']>): void {
    if (!this.#refused) this.#forwarded.prepare(...args);
  }

  async stream(request: HttpRequest, body?: Readable): Promise<IncomingMessage> {
    // A streamed body can be read only once, so it gets no second attempt.
    const response = body === undefined ? await this.#forward(request) : undefined;
    return response ?? (await sendHttp(this.#single, this.host, request, body));
  }

  /** Prefers curl to a relay, which needs a second session while its listener is verified. */
  async http(request: HttpRequest): Promise<HttpResponse> {
    const response = await this.#forward(request);
    if (response !== undefined) return await readBody(response, this.host);
    const relayed = async () =>
      withoutIndex(await this.#relays.add(async () => await readBody(await this.stream(request), this.host)));
    return Buffer.byteLength(request.body ?? '') > MAX_CURL_BODY
      ? ((await unlessRefused(relayed())) ?? (await this.curl(request)))
      : ((await unlessRefused(this.curl(request))) ?? (await relayed()));
  }

  async #forward(request: HttpRequest): Promise<IncomingMessage | undefined> {
    if (this.#refused) return undefined;
    const response = await unlessRefused(sendHttp(this.#forwarded, this.host, request));
    this.#refused = response === undefined;
    return response;
  }
}
