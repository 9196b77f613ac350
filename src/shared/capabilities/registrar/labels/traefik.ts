/** Adapts settings that were written for Traefik's Docker provider to its Consul Catalog provider. */
import { sortedLabels } from './labels.js';
import type { ContainerPort, InspectedContainer, NamedPort, Reached } from './types.js';

/** The settings of Traefik 1 to 3 that name the port for requests. */
const SERVER_PORT = /^traefik\.(?:(?:http|tcp|udp)\.services\.[^.]+\.loadbalancer\.server\.|[^.]+\.)?port$/i;
const HEALTH_PORT = /^(traefik\.(?:http|tcp)\.services\.[^.]+\.loadbalancer\.)healthcheck\.port$/i;

/** Options of Traefik's Docker and Swarm providers, which mean nothing in the catalog. */
export const PROVIDER_LABEL = /^traefik\.(docker|swarm)\./i;
export const DOCKER_SUFFIX = /@(docker|swarm)$/;
export const DISABLED = /^traefik\.enable=(false|f|0)$/i;

export const isTraefik = (tag: string): boolean => /^traefik\./i.test(tag);

/** Splits a tag as Traefik does. */
export function pairOf(tag: string): [key: string, value: string] {
  const [key = '', ...value] = tag.split('=');
  return [key.trim(), value.join('=').trim()];
}

/** Returns the router, service or middleware that a tag configures, such as `http.routers.web`. */
export function objectOf(tag: string): string | undefined {
  const [, kind, name] =
    /^traefik\.((?:http|tcp|udp)\.(?:routers|services|middlewares))\.([^.=]+)\./i.exec(tag) ?? [];
  return kind === undefined ? undefined : `${kind.toLowerCase()}.${name}`;
}

/** Returns the kind of object that a key's value names, such as `http.middlewares`. */
export function referredKind(key: string): string | undefined {
  const [, protocol, option = ''] =
    /^traefik\.(http|tcp|udp)\.\w+\.[^.]+\.(?:chain\.|errors\.)?(middlewares|service)$/.exec(
      key.toLowerCase(),
    ) ?? [];
  return protocol === undefined ? undefined : `${protocol}.${option === 'service' ? 'services' : option}`;
}

/** Returns Traefik's spelling of a name that it derives from a container or service. */
export const normalized = (name: string): string =>
  name
    .split(/[^a-z\d]+/i)
    .filter(Boolean)
    .join('-');

/** Returns a container's `traefik.*` labels as tags. */
export const traefikLabels = (container: InspectedContainer): string[] =>
  sortedLabels(container)
    .filter(([key]) => isTraefik(key) && !PROVIDER_LABEL.test(key))
    .map((pair) => pair.join('='));

const namedPort = ([key, value]: readonly [string, string]): NamedPort => ({
  number: Number(value),
  protocol: /^traefik\.udp\./i.test(key) ? 'udp' : 'tcp',
});

/** Returns the ports to which tags send requests. */
export const serverPorts = (tags: readonly string[]): NamedPort[] =>
  tags
    .map(pairOf)
    .filter(([key]) => SERVER_PORT.test(key))
    .map(namedPort);

/** Returns the ports on which tags make Traefik check the health. */
export const healthPorts = (tags: readonly string[]): NamedPort[] =>
  tags
    .map(pairOf)
    .filter(([key]) => HEALTH_PORT.test(key))
    .map(namedPort);

/** Which of a port's two numbers a setting more likely means: labels are written for Docker, and tags for the catalog. */
type Side = 'container' | 'host';

/** Returns where other hosts reach a port that is named by either of its numbers. */
export function reachedAt(
  named: NamedPort,
  ports: readonly ContainerPort[],
  first: Side,
): Reached | undefined {
  const candidates = ports.filter(({ protocol }) => protocol === named.protocol);
  const inside = candidates.find(({ number }) => number === named.number);
  const outside = candidates.find(
    ({ reached }) => typeof reached !== 'string' && reached.port === named.number,
  );
  const reached = (first === 'host' ? (outside ?? inside) : (inside ?? outside))?.reached;
  return typeof reached === 'string' ? undefined : reached;
}

/** Returns tags with the host's ports in place of the container's, and the keys whose port is not published at the service's address. */
export function withHostPorts(
  written: readonly string[],
  ports: readonly ContainerPort[],
  service: Reached,
  first: Side,
): { readonly tags: readonly string[]; readonly unpublished: readonly string[] } {
  const pairs = written.map(pairOf);
  const hostPort = (pair: [string, string]): number | undefined => {
    const reached = reachedAt(namedPort(pair), ports, first);
    return reached?.address === service.address ? reached.port : undefined;
  };
  const unpublished: string[] = [];
  const tags = written.flatMap((tag) => {
    const [key, value] = pairOf(tag);
    const balancer = HEALTH_PORT.exec(key)?.[1]?.toLowerCase();
    if (balancer === undefined && !SERVER_PORT.test(key)) return [tag];
    const port = hostPort([key, value]);
    if (port === undefined) {
      unpublished.push(key);
      return [tag];
    }
    if (balancer === undefined) return [`${key}=${port}`];
    // Traefik rejects replicas whose health checks differ, and checks the server's port by default.
    const server = pairs.find(([other]) => other.toLowerCase() === `${balancer}server.port`);
    return port === (server === undefined ? service.port : hostPort(server)) ? [] : [`${key}=${port}`];
  });
  return { tags, unpublished };
}

/** Returns the name that Traefik's Docker provider gives to the service of a container whose labels define none. */
function dockerServiceName({ Name, Config }: InspectedContainer): string {
  const [service, project] = ['service', 'project'].map(
    (key) => Config?.Labels?.[`com.docker.compose.${key}`],
  );
  return normalized(service === undefined ? Name : `${service}-${project}`);
}

/**
 * Returns tags whose references to the container's own middlewares and services resolve in the catalog. Other references stay: Traefik may
 * have a Docker provider too, and a middleware of the same name in the catalog need not be the same.
 * @param name of the Consul service
 */
export function withCatalogNames(
  tags: readonly string[],
  container: InspectedContainer,
  name: string,
): string[] {
  const defined = [...new Set(tags.flatMap((tag) => objectOf(tag) ?? []))];
  const resolve = (kind: string, reference: string): string => {
    const bare = reference.trim().replace(DOCKER_SUFFIX, '');
    if (defined.includes(`${kind}.${bare}`)) return bare === reference.trim() ? reference : bare;
    const isImplicit = kind.endsWith('.services') && !defined.some((one) => one.startsWith(kind));
    return isImplicit && bare === dockerServiceName(container) ? normalized(name) : reference;
  };
  return (
    tags
      // Only this provider requires the prefix in lower case.
      .map((tag) => tag.replace(/^traefik\./i, 'traefik.'))
      .map((tag) => {
        const [key, value] = pairOf(tag);
        const kind = referredKind(key);
        return kind === undefined ? tag : `${key}=${value.split(',').map((one) => resolve(kind, one))}`;
      })
  );
}
