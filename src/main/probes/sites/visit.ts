/** Requests an expected address as a visitor would, and names the cause if it is not up. */

import { domainToUnicode } from 'node:url';
import { CookieJar } from 'tough-cookie';
import { oneLine } from '../../../shared/clean.js';
import { RaftyardError } from '../../../shared/errors.js';
import type { SiteVisit } from '../../../shared/live/expected/evidence.js';
import { type Message, msg } from '../../../shared/text/index.js';
import { isLinkLocal } from '../../../shared/values/address.js';
import { shownAddress } from '../../../shared/values/expected.js';
import { isNeverProxied } from '../../../shared/values/proxy.js';
import { REDIRECTS } from '../../../shared/values/redirects.js';
import { pause } from '../../lib/wait.js';
import { ProxyError } from '../../store/proxy.js';
import { type Head, NotPublic, requestHead } from './request.js';

const MAX_REDIRECTS = 5;
/** The first is for one attempt, with all its redirects. */
const DEFAULTS = { attemptMs: 10_000, retryAfterMs: 1000, isOnlyPublic: false };
const WEEK_MS = 7 * 86_400_000;

/** These turn this computer away, and say nothing of what visitors get. */
const BARRING = [401, 403, 429];
/** A proxy's ways to say that the site did not respond to it. */
const GATEWAY_FAILURES = [500, 502, 503, 504];

type Result = Omit<SiteVisit, 'url'>;

const failed = (message: Message): Result => ({ outcome: 'failed', message });
const barred = (message: Message): Result => ({ outcome: 'barred', message });
const silent = (message: Message): Result => ({ outcome: 'silent', message });

/** A certificate that lives only hours or days is renewed late by design. */
export const isExpiring = ({ starts, ends }: NonNullable<Head['certificate']>, now: number): boolean =>
  ends - now < Math.min(WEEK_MS, (ends - starts) / 6);

const isLocal = (url: URL): boolean =>
  isNeverProxied(url.href) || isLinkLocal(url.hostname.replace(/^\[|\]$/g, ''));

const siteOf = ({ hostname }: URL): string => hostname.replace(/^www\.|\.$/g, '');

const readableHost = ({ hostname, port }: URL): string => `${domainToUnicode(hostname)}${port && `:${port}`}`;

function resultOfProxy({ proxy, status }: ProxyError): Result {
  if (status === undefined) return barred(msg`the proxy ${proxy} does not respond`);
  const message = msg`the proxy ${proxy} responds with status ${String(status)}`;
  return { outcome: GATEWAY_FAILURES.includes(status) ? 'silent' : 'barred', message };
}

function resultOfError(error: unknown, url: URL): Result {
  const [host, hostname] = [readableHost(url), domainToUnicode(url.hostname)];
  if (error instanceof ProxyError) return resultOfProxy(error);
  if (error instanceof RaftyardError) return barred(msg`${error.text}`);
  if (error instanceof NotPublic) {
    const message = msg`${host} may be local or private, and is requested only after a login to a trusted host`;
    return { outcome: 'withheld', message };
  }
  const { code = '', message } = error as NodeJS.ErrnoException;
  switch (code) {
    case 'ENOTFOUND':
    case 'EAI_AGAIN':
      return silent(msg`the name ${hostname} does not resolve`);
    case 'ECONNREFUSED':
      return silent(msg`${host} refuses the connection`);
    case 'ECONNRESET':
      return silent(msg`${host} closes the connection without a response`);
    case 'CERT_HAS_EXPIRED':
      return failed(msg`the certificate of ${host} has expired`);
    case 'UNABLE_TO_VERIFY_LEAF_SIGNATURE':
      return failed(
        msg`the certificate of ${host} is not trusted: the server must send its full chain, from a known CA`,
      );
    case 'ERR_TLS_CERT_ALTNAME_INVALID':
      return failed(msg`the certificate of ${host} is for another name`);
  }
  const detail = oneLine(code || message, 120);
  if (/CERT|SIGNATURE|INVALID_CA/.test(code))
    return failed(msg`the certificate of ${host} is not trusted (${detail})`);
  if (/^(ERR_SSL|ERR_TLS|EPROTO)/.test(code))
    return failed(msg`the TLS handshake with ${host} fails (${detail})`);
  if (code.startsWith('HPE_')) return failed(msg`${host} does not respond with HTTP (${detail})`);
  return silent(msg`${host} cannot be reached (${detail})`);
}

function resultOfStatus(status: number, url: URL, isRedirected: boolean): Result {
  if (status >= 200 && status < 400) return { outcome: 'up' };
  const message = isRedirected
    ? msg`it redirects to ${oneLine(shownAddress(url.href), 200)}, which responds with status ${String(status)}`
    : msg`it responds with status ${String(status)}`;
  return { outcome: BARRING.includes(status) ? 'barred' : 'failed', message };
}

/** Returns where a redirect leads, or why it is not followed. */
function nextAddress(location: string, from: URL, first: URL): URL | Message {
  const next = URL.canParse(location, from.href) ? new URL(location, from) : undefined;
  if (next === undefined || !/^https?:$/.test(next.protocol)) return msg`it redirects to an invalid address`;
  if (next.username !== '' || next.password !== '') return msg`it redirects to an address with a login`;
  // No visitor would get there, and a site must not choose what is requested inside this computer.
  return isLocal(next) && !isLocal(first) ? msg`it redirects to the local address ${next.host}` : next;
}

async function attempt(first: URL, cancelled: AbortSignal, options: typeof DEFAULTS): Promise<Result> {
  const { attemptMs, isOnlyPublic } = options;
  const timeout = AbortSignal.timeout(attemptMs);
  const signal = AbortSignal.any([cancelled, timeout]);
  const jar = new CookieJar();
  let [url, expiring]: [URL, SiteVisit['expiring']] = [first, undefined];
  /** A login or a provider's block page answers also while the application is dead. */
  const unlessElsewhere = (result: Result): Result =>
    siteOf(url) === siteOf(first) ? result : barred(msg`it redirects to another site, ${readableHost(url)}`);
  try {
    for (let redirects = 0; ; redirects += 1) {
      const cookie = jar.getCookieStringSync(url.href);
      const { status, location, cookies, certificate } = await requestHead(url, {
        signal,
        cookie,
        isOnlyPublic,
      });
      for (const one of cookies) jar.setCookieSync(one, url.href, { ignoreError: true });
      if (certificate && isExpiring(certificate, Date.now())) {
        const ends = new Date(certificate.ends).toISOString();
        if (expiring === undefined || ends < expiring.ends) expiring = { host: url.host, ends };
      }
      if (!REDIRECTS.includes(status) || location === undefined)
        return {
          ...unlessElsewhere(resultOfStatus(status, url, redirects > 0)),
          ...(expiring && { expiring }),
        };
      if (redirects === MAX_REDIRECTS)
        return unlessElsewhere(failed(msg`it redirects more than ${MAX_REDIRECTS} times`));
      const next = nextAddress(location, url, first);
      if (!(next instanceof URL)) return unlessElsewhere(failed(next));
      url = next;
    }
  } catch (error) {
    const isSiteSilent = timeout.aborted && !(error instanceof ProxyError);
    return isSiteSilent
      ? silent(msg`${readableHost(url)} does not respond within ${attemptMs / 1000} seconds`)
      : resultOfError(error, url);
  }
}

/** Requests an address, and once more if that fails. @throws RaftyardError cancelled */
export async function visitSite(
  address: string,
  signal: AbortSignal,
  given: Partial<typeof DEFAULTS>,
): Promise<SiteVisit> {
  const options = { ...DEFAULTS, ...given };
  const request = () => attempt(new URL(address), signal, options);
  const url = shownAddress(address);
  const first = await request();
  if (first.outcome === 'up' || first.outcome === 'withheld') return { url, ...first };
  await pause(options.retryAfterMs, { signal });
  return { url, ...(await request()) };
}
