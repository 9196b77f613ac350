/**
 * Finds the address and port at which other hosts reach a container's port. The engine prints addresses in canonical form, so no address
 * parser is needed, and the registrar stays free of dependencies.
 */
import type { InspectedContainer, PortBinding } from './types.js';

export interface ContainerPort {
  /** The container's own port number. */
  readonly number: number;
  readonly protocol: string;
  /** Where other hosts reach it, or why they cannot. */
  readonly reached: Reached | 'port-local' | 'port-other-family';
}

export interface Reached {
  readonly address: string;
  readonly port: number;
}

/** Returns a port as Docker prints it: `80/tcp`. */
export const portText = ({ number, protocol }: ContainerPort): string => `${number}/${protocol}`;

const isLocal = (address: string): boolean => /^(127\.|169\.254\.|::1$|fe80:)/i.test(address);

/**
 * Chooses among the bindings of one port: the advertise address if a binding covers it, else the address that the port is bound to.
 * @param gateways addresses of Docker's bridges, which only this host's containers reach
 */
function choose(
  bindings: readonly PortBinding[],
  advertised: string,
  gateways: readonly (string | undefined)[],
): ContainerPort['reached'] {
  const bound = bindings
    .map(({ HostIp = '', HostPort }) => ({ address: HostIp, port: Number(HostPort) }))
    .sort((a, b) => a.port - b.port || (a.address < b.address ? -1 : 1));
  const covering = ['', advertised, advertised.includes(':') ? '::' : '0.0.0.0'];
  const direct = bound.find(({ address }) => covering.includes(address));
  if (direct !== undefined) return { address: advertised, port: direct.port };
  const specific = bound.filter(({ address }) => address !== '::' && address !== '0.0.0.0');
  const other = specific.find(({ address }) => !isLocal(address) && !gateways.includes(address));
  return other ?? (specific.length < bound.length ? 'port-other-family' : 'port-local');
}

function parsePort(text: string): { number: number; protocol: string } {
  const [number = '', protocol = 'tcp'] = text.split('/');
  return { number: Number(number), protocol };
}

/** Returns NAME of `--network container:NAME`, a name or an ID. */
export const sharedNetwork = ({ HostConfig }: InspectedContainer): string | undefined =>
  /^container:(.+)$/.exec(HostConfig?.NetworkMode ?? '')?.[1];

/** Returns the container whose network a container shares, else the container itself. */
function networkOwner(
  container: InspectedContainer,
  all: readonly InspectedContainer[],
): InspectedContainer | undefined {
  const reference = sharedNetwork(container);
  if (reference === undefined) return container;
  return all.find(({ Name }) => Name === `/${reference}`) ?? all.find(({ Id }) => Id.startsWith(reference));
}

/**
 * Returns a container's published ports in ascending order. In the host's or another container's network, its ports are those that it
 * exposes or that its settings name.
 * @param named port numbers in the container's settings
 */
export function publishedPorts(
  container: InspectedContainer,
  all: readonly InspectedContainer[],
  named: readonly number[],
  advertised: string,
): ContainerPort[] {
  const owner = networkOwner(container, all);
  const exposed = Object.keys(container.Config?.ExposedPorts ?? {}).map(parsePort);
  const unexposed = named.filter((number) => !exposed.some((port) => port.number === number));
  const own = [...exposed, ...unexposed.map((number) => ({ number, protocol: 'tcp' }))];
  const gateways = Object.values(owner?.NetworkSettings?.Networks ?? {}).map((network) => network?.Gateway);

  const ports: ContainerPort[] =
    owner?.HostConfig?.NetworkMode === 'host'
      ? own.map((port) => ({ ...port, reached: { address: advertised, port: port.number } }))
      : Object.entries(owner?.NetworkSettings?.Ports ?? {})
          .flatMap(([text, bindings]) => {
            const bound = (bindings ?? []).filter(({ HostPort }) => Number(HostPort) > 0);
            return bound.length === 0
              ? []
              : [{ ...parsePort(text), reached: choose(bound, advertised, gateways) }];
          })
          .filter((port) => owner === container || own.some(({ number }) => number === port.number));
  return ports
    .filter(({ number }) => number >= 1 && number <= 65_535)
    .sort((a, b) => a.number - b.number || (a.protocol < b.protocol ? -1 : 1));
}
