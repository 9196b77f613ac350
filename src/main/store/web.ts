/** HTTP requests from this computer to buckets and registries. */

export interface WebRequest {
  readonly method?: 'GET' | 'PUT';
  readonly headers: Headers;
  readonly body?: Blob | undefined;
  readonly signal: AbortSignal;
}

/** Sends a request without cookies or a cache. A redirect is returned, not followed: it must not receive credentials. */
export type WebClient = (url: string, request: WebRequest) => Promise<Response>;

let client: WebClient = (url, { body, ...request }) =>
  fetch(url, { ...request, body: body ?? null, redirect: 'manual' });

/** Replaces Node's client, which trusts only its built-in CAs and those of NODE_EXTRA_CA_CERTS. */
export function setWebClient(other: WebClient): void {
  client = other;
}

/** Sends a request with the client of this process. @throws the client's own errors */
export const webRequest: WebClient = (url, request) => client(url, request);
