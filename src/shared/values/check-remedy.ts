/** Finds what would make a failing HTTP check pass, from the agent's output. It has no messages, so that `redeploy` can use it too. */

/** `set-host`: add `SERVICE_CHECK_HTTP_HOST`. `change-path`: the check needs a path that answers 200. */
export type CheckRemedy = 'set-host' | 'change-path';

export interface HttpCheckForm {
  /** Whether the check is a `SERVICE_CHECK_HTTPS`. */
  readonly isHttps: boolean;
  /** Whether it has `SERVICE_CHECK_HTTP_HOST`. */
  readonly hasHost: boolean;
}

/** Returns the name of the registrar's check. It tells readers of the catalog, which has no headers, what the check sends as `Host`. */
export const httpCheckName = (scheme: string, host: string | undefined): string =>
  `${scheme.toUpperCase()} check${host === undefined ? '' : ` for ${host}`}`;

/** Returns what a name of {@link httpCheckName} says; undefined for any other name. */
export function parseHttpCheckName(name: string): { isHttps: boolean; host: string | undefined } | undefined {
  const [, scheme, host] = /^(HTTPS?) check(?: for ([A-Za-z\d][A-Za-z\d.:-]{0,258}))?$/.exec(name) ?? [];
  return scheme === undefined ? undefined : { isHttps: scheme === 'HTTPS', host };
}

/** Consul's output for a response, such as `HTTP GET http://10.0.0.1:8080/: 400 Bad Request Output: `. */
const RESPONSE = /^HTTP [A-Z]+ \S+: (\d{3})\b/;
/** Go's error names the URL of the last request, which after a redirect is not the check's own. */
const FAILED_HTTPS_REQUEST = /^[A-Z][a-z]* "?https:\/\//;

/** Returns the remedy for a failing check of a container's label; undefined if its output calls for none. */
export function checkRemedy(output: string, { isHttps, hasHost }: HttpCheckForm): CheckRemedy | undefined {
  const status = RESPONSE.exec(output)?.[1] ?? '';
  const refusesHost = status === '400' || status === '421';
  const followedToHttps = !isHttps && FAILED_HTTPS_REQUEST.test(output);
  // The registrar has found no end to the redirects.
  if (status.startsWith('3')) return 'change-path';
  if (!hasHost) return refusesHost || followedToHttps ? 'set-host' : undefined;
  // An older agent follows redirects in spite of the label.
  return followedToHttps ? 'change-path' : undefined;
}
