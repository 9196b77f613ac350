/** Requests through an HTTP proxy, which Node's fetch cannot use. Loaded only by a request that has one. */
import { request as httpRequest, type RequestOptions } from 'node:http';
import { request as httpsRequest } from 'node:https';
import { Readable } from 'node:stream';
import { proxyHeaders, TunnelAgent } from './tunnel-agent.js';
import { responseOf, type WebRequest } from './web-messages.js';

/** As long as fetch waits for a silent server. */
const IDLE_MS = 300_000;

/**
 * Sends a request: HTTPS through a tunnel, and plain HTTP to the proxy itself.
 * @throws the errors of Node's client, and one with the status of a proxy that refuses
 */
export function throughProxy(
  { origin, login }: { readonly origin: string; readonly login?: string },
  url: string,
  { method = 'GET', headers, body, signal }: WebRequest,
): Promise<Response> {
  const target = new URL(url);
  const isTunnel = target.protocol === 'https:';
  const forProxy = proxyHeaders(login);
  const refusal = (status: number): Error => new Error(`HTTP ${status}`);
  const options: RequestOptions = {
    method,
    signal,
    timeout: IDLE_MS,
    headers: {
      ...Object.fromEntries(headers),
      host: target.host,
      ...(body === undefined ? {} : { 'content-length': body.size }),
      ...(isTunnel ? {} : forProxy),
    },
  };
  return new Promise((resolve, reject) => {
    const request = isTunnel
      ? httpsRequest(target, { ...options, agent: new TunnelAgent(origin, () => forProxy, {}, refusal) })
      : (origin.startsWith('https:') ? httpsRequest : httpRequest)(origin, { ...options, path: target.href });
    request.on('error', reject).on('timeout', () => request.destroy(new Error('timed out')));
    request.on('response', (response) => {
      const { statusCode = 0, statusMessage } = response;
      try {
        if (statusCode === 407) throw refusal(statusCode);
        resolve(responseOf(statusCode, response.headers, response, statusMessage));
      } catch (error) {
        request.destroy(error as Error);
      }
    });
    if (body === undefined) request.end();
    else
      Readable.from(body.stream())
        .on('error', (error) => request.destroy(error))
        .pipe(request);
  });
}
