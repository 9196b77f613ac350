/**
 * Decides between containers that claim the same port. In the host's or another container's network, a worker or job that has a service's
 * image and labels claims its port without listening on it, and a check would test the other container.
 */
import { readSettings } from './labels.js';
import { containerName, hasOwnNetwork, publishedPorts, sharedNetwork } from './ports.js';
import type { HostOptions, InspectedContainer, ServiceDefinition } from './types.js';

export interface Claim {
  readonly container: InspectedContainer;
  readonly service: ServiceDefinition;
}

/** Returns a service's address, port and protocol. */
export const socketOf = ({ Address, Port, Tags }: ServiceDefinition): string =>
  `${Address} ${Port} ${Tags.find((tag) => tag === 'udp' || tag === 'sctp') ?? 'tcp'}`;

/** The default check does not count: a worker gets it too, and an older container does not. */
function detail({ container, service }: Claim, options: HostOptions): number {
  const asksForTcp = readSettings(container, options).some(
    ({ name, value }) => name === 'check_tcp' && value !== '',
  );
  return service.Tags.length + service.Checks.filter(({ TCP }) => TCP === undefined || asksForTcp).length;
}

/**
 * Returns the services that must not be registered, each with the container that has its port: the one that publishes it, or among claims
 * of one name the one with the most tags and checks, else the first.
 */
export function displacedServices(
  claims: readonly Claim[],
  all: readonly InspectedContainer[],
  options: HostOptions,
): Map<ServiceDefinition, string> {
  const displaced = new Map<ServiceDefinition, string>();
  if (claims.every(({ container }) => hasOwnNetwork(container))) return displaced;
  const publishers = new Map<string, InspectedContainer>();
  for (const container of all.filter(hasOwnNetwork))
    for (const { reached, protocol } of publishedPorts(container, all, [], { address: options.address }))
      if (typeof reached !== 'string')
        publishers.set(`${reached.address} ${reached.port} ${protocol}`, container);
  const holders = new Map<string, InspectedContainer>();
  const ranked = claims.map((claim) => ({ ...claim, rank: detail(claim, options) }));
  for (const { container, service } of ranked.sort((a, b) => b.rank - a.rank)) {
    const key = `${service.Name} ${socketOf(service)}`;
    const isOnHost = !hasOwnNetwork(container) && sharedNetwork(container) === undefined;
    const holder =
      (isOnHost ? publishers.get(socketOf(service)) : undefined) ?? holders.get(key) ?? container;
    if (holder === container || (hasOwnNetwork(holder) && hasOwnNetwork(container)))
      holders.set(key, container);
    else displaced.set(service, containerName(holder));
  }
  return displaced;
}
