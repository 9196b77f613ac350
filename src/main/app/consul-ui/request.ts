/** Filters the page's requests to the agent, and the agent's responses to the page. Pure. */

import { API_PORT, TOKEN_HEADER } from '../../../shared/consul/index.js';
import { type Message, msg } from '../../../shared/text/index.js';
import { kindOf, withoutToken } from './allowed.js';

/** Forwarded request headers. Others concern only the browser, or would reveal an origin to the agent. */
const PASSED_REQUEST = new Set(['accept', 'content-type', 'if-modified-since', 'if-none-match']);
/**
 * Forwarded response headers. Others could affect the browser beyond the page: cookies, `Refresh`, `Clear-Site-Data`,
 * `Service-Worker-Allowed`.
 */
const PASSED_ANSWER =
  /^(accept-ranges|cache-control|content-(encoding|language|length|type)|date|etag|expires|last-modified|vary|x-consul-.+)$/;
/**
 * Added response headers. The page comes from a host, which is not trusted: it may reach its own agent only. Old UIs need `unsafe-eval`.
 * Source: https://www.w3.org/TR/CSP3/
 */
const FIXED_ANSWER: readonly [string, string][] = [
  [
    'content-security-policy',
    "default-src 'self' data: blob: 'unsafe-inline' 'unsafe-eval'; connect-src 'self'; worker-src 'none'; " +
      "object-src 'none'; frame-src 'none'; frame-ancestors 'none'; base-uri 'self'; form-action 'self'",
  ],
  ['x-content-type-options', 'nosniff'],
  ['referrer-policy', 'no-referrer'],
  ['cross-origin-resource-policy', 'same-origin'],
];

export interface Upstream {
  readonly method: 'GET' | 'POST' | 'PUT' | 'DELETE';
  /** Including the query; always below /ui or /v1. */
  readonly path: string;
  readonly headers: Readonly<Record<string, string>>;
  /** Set if the request carries the user's token, so that Raftyard adds none. */
  readonly anonymous?: true;
}

export type Verdict = { readonly pass: Upstream } | { readonly refuse: number; readonly why: Message };

export const LOG_IN = msg`Raftyard does not use its own token for ACLs. Choose “Log in” in the Consul UI, and enter a token that may manage them.`;

const METHODS = new Set(['GET', 'HEAD', 'POST', 'PUT', 'DELETE']);

/** Returns the host of the page's URLs. It has the whole cluster ID: documents with the same prefix would share the page's storage. */
export const pageHost = (clusterId: string): string => `c-${clusterId}`;

/**
 * Decides whether a request of the page is forwarded.
 *
 * @param host the only host allowed in the page's URLs
 * @param changes whether requests that change something are forwarded
 */
export function checkRequest(
  request: {
    readonly url: string;
    readonly method: string;
    readonly headers: Iterable<readonly [string, string]>;
  },
  host: string,
  changes: boolean,
): Verdict {
  if (!URL.canParse(request.url)) return { refuse: 400, why: msg`invalid address` };
  const url = new URL(request.url);
  if (url.host !== host) return { refuse: 404, why: msg`this address does not belong to the cluster` };
  const method = request.method.toUpperCase();
  if (!METHODS.has(method)) return { refuse: 405, why: msg`this request method is not forwarded` };
  const path = url.pathname === '/' ? '/ui/' : url.pathname;
  if (!/^\/(ui|v1)(\/|$)/.test(path))
    return { refuse: 404, why: msg`this address is not part of the Consul UI` };
  const kind = kindOf(method, path);
  const headers = [...request.headers].map(([name, value]) => [name.toLowerCase(), value] as const);
  // A service worker would stay in the browser and affect the next program that uses this port.
  if (kind === 'none' || headers.some(([name]) => name === 'service-worker'))
    return { refuse: 403, why: msg`Raftyard does not forward this request: ${method} ${path}` };
  // The UI sends an empty header until the user logs in.
  const token = headers.find(([name]) => name === TOKEN_HEADER)?.[1].trim() ?? '';
  if (!/^[!-~]*$/.test(token))
    return { refuse: 403, why: msg`A token cannot contain spaces or characters that are not ASCII.` };
  // Without a token, the agent would use its default token, which `acl/token/self` reveals.
  if (token === '' && path.startsWith('/v1/acl/')) return { refuse: 403, why: LOG_IN };
  if (kind === 'change' && !changes)
    return {
      refuse: 403,
      why: msg`Nothing was changed: the Consul UI is read-only until you choose “Allow changes” in Raftyard’s tab.`,
    };
  return {
    pass: {
      method: method === 'HEAD' ? 'GET' : (method as Upstream['method']),
      path: `${path}${withoutToken(url.search)}`,
      headers: {
        ...Object.fromEntries(headers.filter(([name]) => PASSED_REQUEST.has(name))),
        host: `127.0.0.1:${API_PORT}`,
        'accept-encoding': 'identity',
        ...(token === '' ? {} : { [TOKEN_HEADER]: token }),
      },
      ...(token === '' ? {} : { anonymous: true }),
    },
  };
}

/** Returns the response headers for the page; multiple values of a header are joined. */
export function answerHeaders(
  headers: Readonly<Record<string, string | string[] | undefined>>,
): [string, string][] {
  const passed = Object.entries(headers).flatMap(([name, value]): [string, string][] =>
    value === undefined || !PASSED_ANSWER.test(name.toLowerCase())
      ? []
      : [[name, Array.isArray(value) ? value.join(', ') : value]],
  );
  return [...passed, ...FIXED_ANSWER];
}

/** Returns whether a status allows a body: `Response` rejects a body for the others. */
export const hasBody = (status: number): boolean =>
  status !== 204 && status !== 205 && status !== 304 && status >= 200;
