/**
 * Finds the address and port at which other hosts reach a container's port. The engine prints addresses in canonical form, so no address
 * parser is needed, and the registrar stays free of dependencies.
 */
import { readSettings, splitTags } from './labels.js';
import { healthPorts, serverPorts, traefikLabels } from './traefik.js';
import type {
  ContainerPort,
  HostOptions,
  InspectedContainer,
  NamedPort,
  PortBinding,
  Reason,
} from './types.js';

/** Returns a port as Docker prints it: `80/tcp`. */
export const portText = ({ number, protocol }: NamedPort): string => `${number}/${protocol}`;

export const isLocal = (address: string): boolean => /^(127\.|169\.254\.|::1$|fe80:)/i.test(address);

/**
 * Chooses among the bindings of one port: the advertise address if a binding covers it, else the address that the port is bound to.
 * @param isBridged whether only this host's containers reach an address
 */
function choose(
  bindings: readonly PortBinding[],
  { address: advertised, wanAddress }: Pick<HostOptions, 'address' | 'wanAddress'>,
  isBridged: (address: string) => boolean,
): ContainerPort['reached'] {
  const bound = bindings
    .map(({ HostIp = '', HostPort }) => ({ address: HostIp, port: Number(HostPort) }))
    .sort((a, b) => a.port - b.port || (a.address < b.address ? -1 : 1));
  const portOn = (own: string): number | undefined =>
    bound.find(({ address }) => ['', own, own.includes(':') ? '::' : '0.0.0.0'].includes(address))?.port;
  const port = portOn(advertised);
  const wanPort = wanAddress === undefined ? undefined : portOn(wanAddress);
  if (port !== undefined) return { address: advertised, port, ...(wanPort === undefined ? {} : { wanPort }) };
  const specific = bound.filter(({ address }) => address !== '::' && address !== '0.0.0.0');
  const other = specific.find(({ address }) => !isLocal(address) && !isBridged(address));
  return other ?? (specific.length < bound.length ? 'port-other-family' : 'port-local');
}

export function parsePort(text: string): NamedPort {
  const [number = '', protocol = 'tcp'] = text.split('/');
  return { number: Number(number), protocol };
}

/** Returns NAME of `--network container:NAME`, a name or an ID. */
export const sharedNetwork = ({ HostConfig }: InspectedContainer): string | undefined =>
  /^container:(.+)$/.exec(HostConfig?.NetworkMode ?? '')?.[1];

export const hasOwnNetwork = (container: InspectedContainer): boolean =>
  container.HostConfig?.NetworkMode !== 'host' && sharedNetwork(container) === undefined;

export const containerName = ({ Name }: InspectedContainer): string => Name.replace(/^\//, '');

export const isSwarmTask = ({ Config }: InspectedContainer): boolean =>
  Config?.Labels?.['com.docker.swarm.task.id'] !== undefined;

/** Returns the container whose network a container shares, also through others; else the container itself. */
export function networkOwner(
  container: InspectedContainer,
  all: readonly InspectedContainer[],
): InspectedContainer | undefined {
  const reference = sharedNetwork(container);
  if (reference === undefined) return container;
  const others = all.filter((one) => one !== container);
  const next =
    others.find(({ Name }) => Name === `/${reference}`) ?? others.find(({ Id }) => Id.startsWith(reference));
  return next && networkOwner(next, others);
}

/** Returns a reason if a container shares a network whose owner has stopped since. It stays in the old one, which has no interfaces. */
export function lostNetwork(
  container: InspectedContainer,
  all: readonly InspectedContainer[],
): Reason | undefined {
  const owner = networkOwner(container, all);
  if (owner === undefined)
    return {
      code: 'network-lost',
      container: sharedNetwork(container)?.replace(/^([\da-f]{12})[\da-f]{52}$/, '$1') ?? '',
    };
  const startOf = ({ State }: InspectedContainer): number => Date.parse(State?.StartedAt ?? '');
  const isLost =
    owner.State?.Running !== true || (hasOwnNetwork(owner) && startOf(owner) > startOf(container));
  return isLost ? { code: 'network-lost', container: containerName(owner) } : undefined;
}

/** Returns why a container has no ports, which decides how it can get one. */
export function withoutPorts(container: InspectedContainer, all: readonly InspectedContainer[]): Reason {
  const owner = networkOwner(container, all) ?? container;
  if (!hasOwnNetwork(owner)) return { code: 'host-ports' };
  if (owner !== container) return { code: 'shared-ports', container: containerName(owner) };
  if (Object.keys(container.HostConfig?.PortBindings ?? {}).length > 0) return { code: 'ports-ineffective' };
  return { code: isSwarmTask(container) ? 'swarm-ports' : 'no-ports' };
}

/**
 * Returns a container's published ports in ascending order.
 * @param own its ports if it is in the host's or another container's network
 */
export function publishedPorts(
  container: InspectedContainer,
  all: readonly InspectedContainer[],
  own: readonly NamedPort[],
  options: Pick<HostOptions, 'address' | 'wanAddress' | 'isBridged'>,
): ContainerPort[] {
  const { address: advertised, wanAddress, isBridged } = options;
  const owner = networkOwner(container, all);
  const gateways = Object.values(owner?.NetworkSettings?.Networks ?? {}).map((network) => network?.Gateway);
  const verdicts = new Map<string, boolean>();
  const isInternal = (address: string): boolean => {
    const verdict = verdicts.get(address) ?? (gateways.includes(address) || isBridged?.(address) === true);
    verdicts.set(address, verdict);
    return verdict;
  };

  const ports: ContainerPort[] =
    owner?.HostConfig?.NetworkMode === 'host'
      ? [...new Map(own.map((port) => [portText(port), port])).values()].map((port) => ({
          ...port,
          reached: {
            address: advertised,
            port: port.number,
            ...(wanAddress === undefined ? {} : { wanPort: port.number }),
          },
        }))
      : Object.entries(owner?.NetworkSettings?.Ports ?? {})
          .flatMap(([text, bindings]) => {
            const bound = (bindings ?? []).filter(({ HostPort }) => Number(HostPort) > 0);
            return bound.length === 0
              ? []
              : [{ ...parsePort(text), reached: choose(bound, options, isInternal) }];
          })
          .filter((port) => owner === container || own.some(({ number }) => number === port.number));
  return ports
    .filter(({ number }) => Number.isInteger(number) && number >= 1 && number <= 65_535)
    .sort((a, b) => a.number - b.number || (a.protocol < b.protocol ? -1 : 1));
}

/**
 * Returns the ports that can become services, and those to which Traefik can send requests. In the host's or another container's network,
 * the first are those that it exposes or that `SERVICE_<port>_*` names. Traefik's count only if there are none, because a further port
 * would rename the service.
 */
export function containerPorts(
  container: InspectedContainer,
  all: readonly InspectedContainer[],
  options: HostOptions,
): { readonly ports: readonly ContainerPort[]; readonly routable: readonly ContainerPort[] } {
  const among = (own: readonly NamedPort[]) => publishedPorts(container, all, own, options);
  if (hasOwnNetwork(container)) {
    const ports = among([]);
    return { ports, routable: ports };
  }
  const settings = readSettings(container, options);
  const exposed = Object.keys(container.Config?.ExposedPorts ?? {}).map(parsePort);
  const named = settings.flatMap(({ port }) =>
    port === undefined || exposed.some(({ number }) => number === port)
      ? []
      : { number: port, protocol: 'tcp' },
  );
  const tags = [
    ...traefikLabels(container),
    ...settings.flatMap(({ name, value }) => (name === 'tags' ? splitTags(value) : [])),
  ];
  const ports = among([...exposed, ...named]);
  return {
    ports: ports.length > 0 ? ports : among(serverPorts(tags)),
    routable: among([...exposed, ...named, ...serverPorts(tags), ...healthPorts(tags)]),
  };
}
