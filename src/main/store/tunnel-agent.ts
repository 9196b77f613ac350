/** HTTPS through an HTTP proxy. Loaded only by a connection that has one. */
import type { AgentOptions } from 'node:https';
import { Socket } from 'node:net';
import { HttpsProxyAgent } from 'https-proxy-agent';

/** Less than a request waits for its response, so that the error can name the proxy. */
const TUNNEL_MS = 9000;

export class TunnelAgent extends HttpsProxyAgent<string> {
  readonly #opening = new Set<AbortController>();

  /** @param refusal returns the error for a proxy that opens no tunnel */
  constructor(
    proxy: string,
    headers: () => Record<string, string>,
    { maxSockets, keepAlive, ...tls }: AgentOptions,
    readonly refusal: (status: number) => Error,
  ) {
    // These options apply to the proxy, which must not be shown the client certificate.
    super(proxy, { headers, maxSockets, keepAlive, rejectUnauthorized: true });
    Object.assign(this.options, tls);
    this.protocol = 'https:';
  }

  override async connect(
    ...[request, options]: Parameters<HttpsProxyAgent<string>['connect']>
  ): Promise<Socket> {
    const opening = new AbortController();
    const timer = setTimeout(() => opening.abort(new Error('CONNECT timed out')), TUNNEL_MS);
    this.#opening.add(opening);
    Object.assign(this.connectOpts, { signal: opening.signal });
    request.once('proxyConnect', ({ statusCode: status }) => {
      // The library would pass the proxy's answer on as if the verified server had sent it.
      if (status !== 200) throw this.refusal(status);
    });
    try {
      return await super.connect(request, options);
    } catch (error) {
      opening.abort(error);
      // Node's pool serves its next request only when a socket closes, and not when none could be opened.
      const failed = new Socket().on('error', () => undefined);
      failed._write = failed._writev = () => undefined;
      setImmediate(() => failed.destroy(opening.signal.reason));
      return failed;
    } finally {
      clearTimeout(timer);
      this.#opening.delete(opening);
    }
  }

  override destroy(): void {
    for (const opening of this.#opening) opening.abort();
    super.destroy();
  }
}

/** @param login `USER:PASSWORD` */
export const proxyHeaders = (login: string | undefined): Record<string, string> =>
  login === undefined ? {} : { 'proxy-authorization': `Basic ${Buffer.from(login).toString('base64')}` };
