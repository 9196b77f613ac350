/** Requests through an HTTP proxy, which Node's fetch cannot use. Loaded only by a request that has one. */
import { request as httpRequest } from 'node:http';
import { Readable } from 'node:stream';
import type { WebProxy } from './proxy.js';
import { agentFor, responseTo } from './web-agent.js';
import { responseOf, type WebRequest } from './web-messages.js';

/** As long as fetch waits for a silent server. */
const IDLE_MS = 300_000;

/** @throws like {@link responseTo} */
export async function throughProxy(
  proxy: WebProxy,
  url: string,
  { method = 'GET', headers, body, signal }: WebRequest,
): Promise<Response> {
  const request = httpRequest(url, {
    agent: agentFor(new URL(url), proxy),
    method,
    signal,
    timeout: IDLE_MS,
    headers: { ...Object.fromEntries(headers), ...(body && { 'content-length': body.size }) },
  });
  request.on('timeout', () => request.destroy(new Error('timed out')));
  if (body === undefined) request.end();
  else
    Readable.from(body.stream())
      .on('error', (error) => request.destroy(error))
      .pipe(request);
  try {
    const response = await responseTo(request, proxy, signal);
    return responseOf(response.statusCode ?? 0, response.headers, response, response.statusMessage);
  } catch (error) {
    request.destroy();
    throw error;
  }
}
