/** HTTP requests from this computer to buckets and registries. */
import { environmentProxy } from './proxy.js';
import type { WebRequest } from './web-messages.js';

/** Sends a request without cookies or a cache. A redirect is returned, not followed: it must not receive credentials. */
export type WebClient = (url: string, request: WebRequest) => Promise<Response>;

const nodeClient: WebClient = async (url, request) => {
  const proxy = environmentProxy(url);
  if (proxy === undefined)
    return await fetch(url, { ...request, body: request.body ?? null, redirect: 'manual' });
  const { throughProxy } = await import('./web-proxy.js');
  return await throughProxy(proxy, url, request).catch((error: Error) => {
    // No `cause`: callers report the innermost one, which would not name the proxy.
    throw request.signal.aborted
      ? request.signal.reason
      : new Error(`${error.message || String(error)} (${proxy.source}=${proxy.origin})`);
  });
};

let client = nodeClient;

/** Replaces Node's client, which trusts only its built-in CAs and those of NODE_EXTRA_CA_CERTS. */
export function setWebClient(other: WebClient): void {
  client = other;
}

/** Sends a request with the client of this process. @throws the client's own errors */
export const webRequest: WebClient = (url, request) => client(url, request);
