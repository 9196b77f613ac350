/** The tags of a service: `SERVICE_TAGS` and the container's `traefik.*` labels, without credentials. */
import { holdsCredentials } from './credentials.js';
import type { RoutedTags } from './routes.js';
import type { Reason } from './types.js';

export interface Tags {
  readonly tags: readonly string[];
  /** Explains the omitted entries. */
  readonly reasons: readonly Reason[];
}

const MIDDLEWARE = /^traefik\.(http|tcp)\.middlewares\.[^.]+\./i;

/**
 * Returns the tags of a service, or the reason why it cannot be registered without publishing a credential.
 *
 * Leaving a credential out must not open a route. A middleware is left out whole, so that Traefik disables the routers that use it. Any
 * other option of a router, such as its rule, would fall back to a default, so the service is refused.
 * @param tagsKey the label or variable that has the written tags
 */
export function serviceTags({ written, labels }: RoutedTags, tagsKey: string | undefined): Tags | Reason {
  const entries = [
    ...written.map((tag) => ({ tag, origin: tagsKey })),
    ...labels.map((tag) => ({ tag, origin: undefined })),
  ].map(({ tag, origin }) => {
    const equals = tag.indexOf('=');
    const key = tag.slice(0, Math.max(0, equals));
    const secret = holdsCredentials(key, tag.slice(equals + 1)) || holdsCredentials('', tag);
    return { tag, secret, key: origin ?? key, middleware: MIDDLEWARE.exec(key)?.[0].toLowerCase() };
  });
  const secrets = entries.filter(({ secret }) => secret);
  const required = secrets.find(({ tag, middleware }) => middleware === undefined && /^traefik\./i.test(tag));
  if (required !== undefined) return { code: 'credentials-required', key: required.key };

  const dropped = new Set(secrets.flatMap(({ middleware }) => middleware ?? []));
  const kept = entries.filter(({ secret, middleware = '' }) => !secret && !dropped.has(middleware));
  return {
    tags: [...new Set(kept.map(({ tag }) => tag))],
    reasons: secrets.map(({ key }) => ({ code: 'credentials', key })),
  };
}
