/** The tags of a service: `SERVICE_TAGS` and the container's `traefik.*` labels, without credentials. */
import { holdsCredentials } from './credentials.js';
import { type Setting, sortedLabels, splitTags } from './labels.js';
import type { ContainerPort } from './ports.js';
import type { InspectedContainer, Reason } from './types.js';

export interface Tags {
  readonly tags: readonly string[];
  /** Explains the omitted entries. */
  readonly reasons: readonly Reason[];
}

/** The labels of Traefik 1 to 3 that name a port of the container. */
const PORT_LABEL = /^traefik\.(?:(http|tcp|udp)\.services\.[^.]+\.loadbalancer\.server\.|[^.]+\.)?port$/i;

/** Options of Traefik's Docker and Swarm providers, which mean nothing in the catalog. */
const PROVIDER_LABEL = /^traefik\.(docker|swarm)\./i;

const MIDDLEWARE = /^traefik\.(http|tcp)\.middlewares\.[^.]+\./i;

function portNamedBy(key: string, value: string, ports: readonly ContainerPort[]): ContainerPort | undefined {
  const protocol = PORT_LABEL.exec(key)?.[1]?.toLowerCase() === 'udp' ? 'udp' : 'tcp';
  const candidates = ports.filter((port) => port.protocol === protocol);
  return (
    candidates.find(({ number }) => number === Number(value)) ??
    // Labels that were written for the catalog name the host's port already.
    candidates.find(({ reached }) => typeof reached !== 'string' && reached.port === Number(value))
  );
}

/** The `traefik.*` labels of a container as tags. */
export interface TraefikTags extends Tags {
  /** The first port that the labels name. */
  readonly port?: ContainerPort;
}

/** Returns the `traefik.*` labels as tags, with the host's ports in place of the container's; none if a port is not reachable. */
export function traefikTags(container: InspectedContainer, ports: readonly ContainerPort[]): TraefikTags {
  const tags: string[] = [];
  let first: ContainerPort | undefined;
  for (const [key, value] of sortedLabels(container)) {
    if (!/^traefik\./i.test(key) || PROVIDER_LABEL.test(key)) continue;
    if (!PORT_LABEL.test(key)) {
      tags.push(`${key}=${value}`);
      continue;
    }
    const port = portNamedBy(key, value, ports);
    if (port === undefined || typeof port.reached === 'string')
      return { tags: [], reasons: [{ code: 'traefik-port', key }] };
    first ??= port;
    tags.push(`${key}=${port.reached.port}`);
  }
  return { tags, reasons: [], ...(first === undefined ? {} : { port: first }) };
}

/**
 * Returns the tags of a service, or the reason why it cannot be registered without publishing a credential.
 *
 * Leaving a credential out must not open a route. A middleware is left out whole, so that Traefik disables the routers that use it. Any
 * other option of a router, such as its rule, would fall back to a default, so the service is refused.
 */
export function serviceTags(written: Setting | undefined, traefik: readonly string[]): Tags | Reason {
  const entries = [
    ...splitTags(written?.value ?? '').map((tag) => ({ tag, origin: written?.key })),
    ...traefik.map((tag) => ({ tag, origin: undefined })),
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
