/**
 * Follows the redirects of an HTTP check without leaving its container. The agent would follow them to any address, so a broken release
 * that redirects to its public name would pass for as long as another instance works.
 */

import { asVisitor, isPath } from '../shared/capabilities/registrar/labels/checks.js';
import { holdsCredentials } from '../shared/capabilities/registrar/labels/credentials.js';
import { httpCheckName } from '../shared/values/check-remedy.js';
import { REDIRECTS } from '../shared/values/redirects.js';
import type { CheckResponse, HttpCheck } from './redeploy/check-request.js';

const MAX_REDIRECTS = 5;
/** The longest name that DNS allows, with a port. */
const MAX_HOST = 259;

export type RequestCheck = (check: HttpCheck) => Promise<CheckResponse>;

export interface Resolution {
  /** The check to register. Its address, port and scheme are always those of the labeled check. */
  readonly check: HttpCheck;
  /**
   * - `passes`: the container answers it with a status that keeps an instance in DNS.
   * - `fails`: it answers with an error, or not at all.
   * - `missing`: it redirects to a page that it refuses or does not have, such as another site's login.
   * - `endless`: its redirects do not end, or cannot be followed. The check is then the labeled one.
   */
  readonly outcome: 'passes' | 'fails' | 'missing' | 'endless';
  /** Set if the last request got no response. */
  readonly isSilent?: true;
}

/** Returns whether only another path can make a check pass. */
export const endsNowhere = ({ outcome }: Resolution): boolean =>
  outcome === 'missing' || outcome === 'endless';

/** Consul takes 429 for a warning. */
const isAccepted = (status: number): boolean => (status >= 200 && status < 300) || status === 429;

/** Returns the URL that the application believes it was asked for. */
function urlSeenBy({ HTTP, Header }: HttpCheck): URL {
  const { protocol, host, pathname, search } = new URL(HTTP);
  const scheme = Header?.['X-Forwarded-Proto']?.[0] ?? protocol.slice(0, -1);
  return new URL(`${scheme}://${Header?.Host?.[0] ?? host}${pathname}${search}`);
}

/** Returns a check that asks the same address and port for a path of the site at `site`. */
function aimedAt(check: HttpCheck, site: URL, path: string, status: number): HttpCheck {
  const { origin, protocol } = new URL(check.HTTP);
  const scheme = protocol.slice(0, -1);
  const { Method, ...rest } = check;
  const keepsMethod = Method !== undefined && (Method === 'HEAD' || status >= 307);
  const isSameSite = site.origin === urlSeenBy(check).origin;
  return {
    ...(keepsMethod ? check : rest),
    HTTP: `${origin}${path}`,
    ...(isSameSite
      ? {}
      : {
          Name: httpCheckName(scheme, site.host),
          ...asVisitor(site.host, scheme, site.protocol.slice(0, -1)),
        }),
  };
}

/**
 * Returns the checks that may follow a redirect, the better one first. Everybody can read a check's URL, and a query or a parameter such as
 * `;jsessionid` may hold a secret, so they are sent only if the application insists on them.
 */
function nextChecks(check: HttpCheck, { status, location }: CheckResponse): HttpCheck[] {
  const base = urlSeenBy(check).href;
  if (location === undefined || !URL.canParse(location, base)) return [];
  const site = new URL(location, base);
  if (!/^https?:$/.test(site.protocol) || site.host.length > MAX_HOST) return [];
  return [site.pathname.replace(/;.*/, ''), `${site.pathname}${site.search}`]
    .filter((path) => isPath(path) && !holdsCredentials('', path))
    .map((path) => aimedAt(check, site, path, status));
}

const requestOf = (check: HttpCheck): string => `${check.Method} ${urlSeenBy(check).href}`;

async function follow(labeled: HttpCheck, request: RequestCheck): Promise<Resolution> {
  const asked = new Set<string>();
  const isNew = (check: HttpCheck): boolean => !asked.has(requestOf(check));
  let candidates = [labeled];
  let redirects = 0;
  /** The first since the last redirect, so that a query that has not helped is not published. */
  let refusal: Resolution | undefined;
  while (redirects <= MAX_REDIRECTS) {
    const check = candidates.find(isNew);
    if (check === undefined) break;
    asked.add(requestOf(check));
    const response = await request(check).catch(() => undefined);
    if (response === undefined) return { check, outcome: 'fails', isSilent: true };
    if (isAccepted(response.status)) return { check, outcome: 'passes' };
    if (REDIRECTS.includes(response.status)) {
      candidates = nextChecks(check, response);
      redirects++;
      refusal = undefined;
    } else {
      refusal ??= { check, outcome: redirects > 0 && response.status < 500 ? 'missing' : 'fails' };
    }
  }
  return refusal ?? { check: labeled, outcome: 'endless' };
}

/** Requests a check, and up to five redirects, all at the check's own address and port. It never throws. */
export const resolveCheck = (labeled: HttpCheck, request: RequestCheck): Promise<Resolution> =>
  // A label can hold a host that is no valid part of a URL, such as `999.1`.
  follow(labeled, request).catch(() => ({ check: labeled, outcome: 'endless' }));
