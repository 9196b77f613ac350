/** Size limits for Consul's responses. Its listings have no pages, so they grow with the cluster; a host must still not exhaust our memory. */
import type { HttpRequest } from '../host/types.js';

const MIB = 1024 * 1024;

/** About 25,000 checks with 4 KiB of output each, or a million key names. */
const LISTING_BYTES = 128 * MIB;
/** Keys with their values, which only the user's own actions request. A JavaScript string holds at most 512 MiB. */
const VALUES_BYTES = 256 * MIB;

const VALUES = /^\/v1\/kv\/[^?]*\?(.*&)?recurse\b/;
const LISTINGS: readonly RegExp[] = [
  /^\/v1\/kv\/[^?]*\?(.*&)?keys\b/,
  /^\/v1\/(health|catalog|coordinate)\//,
  /^\/v1\/(session\/list|acl\/tokens|acl\/policies)(\?|$)/,
  /^\/v1\/query\/[^/]+\/execute/,
];

/** Returns the size limit for the response to a request; empty if the connection's default applies. */
export function limitOf(method: HttpRequest['method'], path: string): Pick<HttpRequest, 'maxBytes'> {
  if (method !== 'GET') return {};
  if (VALUES.test(path)) return { maxBytes: VALUES_BYTES };
  return LISTINGS.some((listing) => listing.test(path)) ? { maxBytes: LISTING_BYTES } : {};
}

/** A parsed value takes far more memory than its text, which can be two bytes. Exporting 100,000 keys takes 800,000 values. */
export const MAX_VALUES = 4_000_000;

const [QUOTE, BACKSLASH, COMMA, BRACKET, BRACE] = [0x22, 0x5c, 0x2c, 0x5b, 0x7b];

/** Returns whether a JSON text has more than {@link MAX_VALUES} values, without parsing it. */
export function hasTooManyValues(json: string): boolean {
  if (json.length <= MAX_VALUES) return false;
  let values = 0;
  let inString = false;
  for (let at = 0; at < json.length && values <= MAX_VALUES; at += 1) {
    const code = json.charCodeAt(at);
    if (code === QUOTE) inString = !inString;
    else if (inString) at += code === BACKSLASH ? 1 : 0;
    else if (code === COMMA || code === BRACKET || code === BRACE) values += 1;
  }
  return values > MAX_VALUES;
}
