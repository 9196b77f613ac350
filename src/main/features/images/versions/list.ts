/**
 * Lists the tags of a repository. The registry is untrusted; only its list is used.
 *
 * - Redirects are not followed, and all pages must come from the same registry, so that its login and tokens are sent nowhere else.
 * - The login is sent where Docker sends it: to the registry, or to the token server in its challenge, which may be another host
 *   (auth.docker.io for Docker Hub). The token server must use TLS if the registry does.
 * - Only `pull` for this repository is requested, whatever scope the challenge names: no registry gets a token for another's.
 * - The first request has no login, so that passwords are sent only if required.
 *
 * Sources: https://distribution.github.io/distribution/spec/api/ (listing tags, pagination),
 * https://distribution.github.io/distribution/spec/auth/token/ (the token).
 */

import { RaftyardError } from '../../../../shared/errors.js';
import { msg } from '../../../../shared/text/index.js';
import { fullVersions, type Repository } from '../../../../shared/values/index.js';
import { type Ask, isThisComputer, noAnswer, type RegistryAnswer, refusedBy } from './answer.js';

export type Challenge =
  | { readonly scheme: 'basic' }
  | { readonly scheme: 'bearer'; readonly realm: string; readonly service: string | undefined };

/** Parses `Bearer realm="https://auth.example/token",service="registry"` or `Basic`; prefers Bearer if both are offered. */
export function challengeOf(header: string | undefined): Challenge | undefined {
  const text = (header ?? '').slice(0, 4096);
  const bearer = /(?:^|,)\s*Bearer\s+(.*)$/is.exec(text)?.[1];
  if (bearer !== undefined) {
    const parameter = (name: string): string | undefined => {
      const [, quoted, plain] =
        new RegExp(`(?:^|[,\\s])${name}\\s*=\\s*(?:"([^"]*)"|([^\\s,"]+))`, 'i').exec(bearer) ?? [];
      return quoted ?? plain;
    };
    return { scheme: 'bearer', realm: parameter('realm') ?? '', service: parameter('service') };
  }
  return /(?:^|,)\s*Basic\b/i.test(text) ? { scheme: 'basic' } : undefined;
}

export interface TagLogin {
  readonly username: string;
  readonly password: string;
}

/** Enough for a repository with 5,000 tags in pages of a hundred. */
const MAX_PAGES = 50;
const MAX_TAGS = 20_000;
const WHAT_TOKENS_ARE = /^[\w.~+/=-]{1,16384}$/;
/** Some registries return 404 for repositories that require a login. */
const CLOSED = new Set([401, 403, 404]);

/** Docker Hub's API has its own host name. */
const addressOf = (registry: string): string =>
  registry === 'docker.io' ? 'registry-1.docker.io' : registry;

function firstPage({ registry, repository }: Repository): URL {
  const url = new URL(`https://${addressOf(registry)}/v2/${repository}/tags/list`);
  if (isThisComputer(url.hostname)) return new URL(url.href.replace(/^https:/, 'http:'));
  return url;
}

const basic = ({ username, password }: TagLogin): string =>
  `Basic ${Buffer.from(`${username}:${password}`).toString('base64')}`;

function json(url: URL, { body }: RegistryAnswer): Readonly<Record<string, unknown>> {
  try {
    const value: unknown = JSON.parse(body);
    if (typeof value === 'object' && value !== null) return value as Record<string, unknown>;
  } catch {
    // Throws below.
  }
  throw noAnswer(url, msg`the response is not from a registry`);
}

function good(url: URL, answer: RegistryAnswer): RegistryAnswer {
  const { status } = answer;
  if (status === 200) return answer;
  if (status === 404) throw refusedBy(url, msg`the repository does not exist`);
  if (status === 429) throw noAnswer(url, msg`too many requests; try again later`);
  if (status >= 300 && status < 400) throw noAnswer(url, msg`redirects to other addresses are not followed`);
  throw noAnswer(url, msg`the registry returned HTTP ${status}`);
}

/** Returns a token for pulling; undefined if it is refused. */
async function token(
  first: URL,
  repository: string,
  { realm, service }: Extract<Challenge, { scheme: 'bearer' }>,
  ask: Ask,
  login?: TagLogin,
): Promise<string | undefined> {
  const url = URL.canParse(realm) ? new URL(realm) : undefined;
  const plain = url?.protocol === 'http:' && first.protocol === 'http:' && isThisComputer(url.hostname);
  if (
    url === undefined ||
    !(url.protocol === 'https:' || plain) ||
    url.username !== '' ||
    url.password !== ''
  )
    throw refusedBy(first, msg`its token server does not use TLS`);
  if (service !== undefined) url.searchParams.set('service', service);
  url.searchParams.set('scope', `repository:${repository}:pull`);
  if (login !== undefined) url.searchParams.set('account', login.username);
  const answer = await ask(url, login === undefined ? {} : { authorization: basic(login) });
  if (answer.status === 400 || CLOSED.has(answer.status)) return undefined;
  const { token: named, access_token: other } = json(url, good(url, answer));
  const found = named ?? other;
  if (typeof found !== 'string' || !WHAT_TOKENS_ARE.test(found))
    throw noAnswer(url, msg`the token server returned no token`);
  return `Bearer ${found}`;
}

/** Returns the first accepted response with the authorization it needed. */
async function enter(
  first: URL,
  repository: string,
  ask: Ask,
  login: () => Promise<TagLogin | undefined>,
): Promise<{ readonly answer: RegistryAnswer; readonly authorization?: string | undefined }> {
  const answer = await ask(first, {});
  if (answer.status !== 401) return { answer };
  const challenge = challengeOf(answer.header('www-authenticate'));
  if (challenge === undefined) throw refusedBy(first, msg`it requires an unsupported login method`);
  const enterWith = async (authorization: string | undefined) =>
    authorization === undefined ? undefined : { answer: await ask(first, { authorization }), authorization };
  const anonymous =
    challenge.scheme === 'basic'
      ? undefined
      : await enterWith(await token(first, repository, challenge, ask));
  if (anonymous !== undefined && !CLOSED.has(anonymous.answer.status)) return anonymous;
  const who = await login();
  if (who === undefined) {
    if (anonymous?.answer.status === 404) return anonymous;
    throw new RaftyardError('auth-failed', msg`${first.host} requires a login to list tags`, {
      hint: msg`Set pull.user and pull.password in the document.`,
    });
  }
  const known = await enterWith(
    challenge.scheme === 'basic' ? basic(who) : await token(first, repository, challenge, ask, who),
  );
  if (known !== undefined && known.answer.status !== 401 && known.answer.status !== 403) return known;
  throw new RaftyardError(
    'auth-failed',
    msg`${first.host} does not allow ${who.username} to list the tags: unauthorized`,
  );
}

/** Returns the next page from the Link header, RFC 8288: `</v2/…?last=…>; rel="next"`. */
function nextPage(from: URL, { header }: RegistryAnswer): URL | undefined {
  const target = /<([^<>]*)>\s*;[^,<]*\brel="?next\b/i.exec(header('link') ?? '')?.[1];
  if (target === undefined) return undefined;
  const next = URL.canParse(target, from.href) ? new URL(target, from) : undefined;
  if (next?.origin !== from.origin || next.username !== '' || next.password !== '')
    throw refusedBy(from, msg`redirects to other addresses are not followed`);
  return next;
}

/**
 * Returns the tags that are full versions, newest first.
 * @param login called if the registry requires a login
 * @throws RaftyardError image-unavailable, retryable if another transport may succeed; auth-failed; errors of `ask` and `login`
 */
export async function listVersions(
  place: Repository,
  ask: Ask,
  login: () => Promise<TagLogin | undefined>,
): Promise<string[]> {
  const first = firstPage(place);
  const { answer, authorization } = await enter(first, place.repository, ask, login);
  const found: string[] = [];
  let count = 0;
  let at = first;
  let page = answer;
  for (let pages = 1; ; pages += 1) {
    const { tags } = json(at, good(at, page));
    // Some registries return null if there are no tags.
    if (tags !== null && !Array.isArray(tags)) throw noAnswer(at, msg`the response is not from a registry`);
    count += tags?.length ?? 0;
    if (count > MAX_TAGS || pages > MAX_PAGES) throw refusedBy(first, msg`the list of tags is too long`);
    found.push(...fullVersions(tags ?? []));
    const next = nextPage(at, page);
    if (next === undefined) return fullVersions(found);
    at = next;
    page = await ask(at, authorization === undefined ? {} : { authorization });
  }
}
