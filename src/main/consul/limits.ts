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
  /^\/v1\/(internal\/ui\/nodes|session\/list|acl\/tokens|acl\/policies)(\?|$)/,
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
