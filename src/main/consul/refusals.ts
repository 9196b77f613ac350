/** Maps error responses of an agent to RaftyardErrors. */
import { maskControls } from '../../shared/clean.js';
import { type ErrorCode, RaftyardError } from '../../shared/errors.js';
import {
  ifManaged,
  type Message,
  type MessageValue,
  msg,
  suggest,
  type Text,
} from '../../shared/text/index.js';
import type { HttpResponse } from '../host/types.js';

/** Returns the first line without control characters, for use in messages. */
export function excerpt(body: string): string {
  const [first = '', second = ''] = body.trim().split(/\n\s*/);
  // A list of errors begins with a line that only counts them.
  const line = /^\d+ errors? occurred:$/.test(first) ? `${first} ${second}` : first;
  return maskControls(line).slice(0, 200);
}

/** Consul 1.15 and later limit request rates and reply in plain text: https://developer.hashicorp.com/consul/docs/manage/rate-limit */
export const LIMITED = 429;
const UNAVAILABLE = 503;

export const ABSENT: ReadonlySet<number> = new Set([403, 404, 405]);

/** The agent answered with an error. */
export class Refusal extends RaftyardError {}

/** The agent is at a limit of requests or connections. */
export class RateLimited extends Refusal {}

/** The endpoint or key does not exist, or access is denied; callers may treat this as a valid result. */
export class Absent extends Refusal {
  constructor(
    text: Text,
    host: string,
    readonly status: number,
    { code = 'consul-api', hint }: { readonly code?: ErrorCode | undefined; readonly hint?: Message } = {},
  ) {
    super(code, text, { host, hint });
  }
}

/** Consul's error for a token that was deleted, belongs to another cluster, or has not yet been replicated to this datacenter. */
export const saysAclNotFound = ({ status, body }: HttpResponse): boolean =>
  status >= 400 && /ACL not found/i.test(body);

/** These endpoints answer alike whether the request's token or the object that the path names is unknown. */
export const namesAclObject = (path: string): boolean => /^\/v1\/acl\/(token|policy|role)\//.test(path);

/** Consul does not know the request's token. It has done nothing, and the refusal says nothing about what exists. */
export class UnknownToken extends Absent {
  /** @param isUnbootstrapped whether Consul added that it has no tokens at all, as newer versions do */
  constructor(
    host: string,
    code?: ErrorCode,
    readonly isUnbootstrapped = false,
  ) {
    super(msg`Consul does not know the ACL token (403, ACL not found)`, host, 403, {
      code,
      hint: msg`The token may have expired, or been deleted or replaced. If you supply it, use the SecretID of a current token. If Raftyard manages it, get the latest secrets from whoever last changed the cluster.`,
    });
  }
}

/** The failure of a request that has not reached Consul. */
export class NotSent extends RaftyardError {}

/** The response does not match any known version of Consul, so nothing can be concluded from it. */
export class Unreadable extends RaftyardError {
  constructor(text: Text, host: string, details: { readonly cause?: unknown; readonly hint?: Message } = {}) {
    super('consul-api', text, {
      host,
      hint: msg`Check that Consul is what responds at that address, and which version it is. Raftyard ignores this response.`,
      ...details,
    });
  }
}

/** The agent has as many connections from this address as `limits.http_max_conns_per_client` allows. */
export class TooManyConnections extends RateLimited {}

/** The agent validates key names, also of keys that it already has: https://github.com/hashicorp/consul/pull/23185 */
export class InvalidKeyName extends Refusal {}

export const rejectsKeyName = ({ status, body }: HttpResponse): boolean =>
  status >= 400 && /^invalid key (name|in transaction)/i.test(body);

const MAX_QUOTED = 10;

/** Quotes names, because their spaces matter. */
export function quotedNames(keys: readonly string[]): MessageValue {
  const quoted = keys.slice(0, MAX_QUOTED).map((key) => JSON.stringify(key));
  return keys.length > MAX_QUOTED ? msg`${quoted} and ${keys.length - MAX_QUOTED} more` : quoted;
}

export const rejectedNamesText = (keys: readonly string[]): Message =>
  msg`Consul rejects these key names: ${quotedNames(keys)}`;

export const REJECTED_NAME_HINT = msg`A name must not begin with a slash, begin or end with a space, or have a .. segment. If it has a percent escape such as %20, its decoded form must not contain a space or two dots in a row. Use another name. To move or delete an existing key, set disable_kv_key_validation in the agents’ configuration.`;

/** Zod issue; for our own issues `params.text` holds `message` in translatable form. */
interface Issue {
  readonly path: readonly PropertyKey[];
  readonly message: string;
  readonly params?: { readonly text?: Text } | undefined;
}

/** Returns the error for a response that does not match Consul's API, with the first field that differs. */
export function unexpectedForm(host: string, path: string, issue?: Issue): Unreadable {
  if (issue === undefined)
    return new Unreadable(msg`Consul's response to ${path} has an unexpected format`, host);
  const what = issue.params?.text ?? issue.message;
  return new Unreadable(
    issue.path.length === 0
      ? msg`Consul's response to ${path} has an unexpected format: ${what}`
      : msg`Consul's response to ${path} has an unexpected format: ${issue.path.join('.')}: ${what}`,
    host,
  );
}

const RAISE_CONNECTIONS = ifManaged(
  msg`Programs on this host have reached the agent’s connection limit per address. Raise limits.http_max_conns_per_client (default 200): add \`config: { limits: { http_max_conns_per_client: 1000 } }\` to the document, and apply${suggest('apply')}.`,
  msg`Raise limits.http_max_conns_per_client (default 200) in the agent’s configuration.`,
);
const RAISE_RATE = ifManaged(
  msg`Wait a moment, or raise limits.request_limits under config in the document.`,
  msg`Wait a moment, or raise limits.request_limits in the servers’ configuration.`,
);

/** Returns the error for a status other than 200. */
export function refusalOf(host: string, path: string, response: HttpResponse): RaftyardError {
  const { status, body } = response;
  const output = excerpt(body);
  const connections = /concurrent connections/i.test(output) || !/rate limit/i.test(output);
  if (status === LIMITED || (status === UNAVAILABLE && /rate limit/i.test(output)))
    return new (connections ? TooManyConnections : RateLimited)(
      'consul-api',
      output === ''
        ? msg`Consul is rate limiting requests to ${path} (HTTP ${status})`
        : msg`Consul is rate limiting requests to ${path} (HTTP ${status}): ${output}`,
      { host, hint: connections ? RAISE_CONNECTIONS : RAISE_RATE, retryable: true },
    );
  const text =
    output === ''
      ? msg`Consul returned ${status} for ${path}`
      : msg`Consul returned ${status} for ${path}: ${output}`;
  if (ABSENT.has(status)) return new Absent(text, host, status);
  if (rejectsKeyName(response))
    return new InvalidKeyName('consul-api', text, {
      host,
      hint: REJECTED_NAME_HINT,
    });
  // 5xx: no leader yet, or the agent is still starting.
  return new Refusal('consul-api', text, { host, retryable: status >= 500 });
}

/** Returns a test for an error that quotes these words of Consul, which has no error codes. */
export const consulSays =
  (words: RegExp) =>
  (error: unknown): boolean =>
    error instanceof RaftyardError && words.test(error.message);

/** Returns whether a request without a token failed because Consul does not know the agent's default token. */
export const saysTokenIsUnknown = consulSays(/ACL not found/i);
