/** Finds the containers that cannot reach a DNS server on their own host. */
import type Docker from 'dockerode';
import { nameOf } from '../../host/docker/name.js';
import { bypassesHost } from './busy.js';

/** Returns the network through which a container sends packets to the default bridge's address. */
function routeOf({ NetworkSettings }: Docker.ContainerInspectInfo, internal: ReadonlySet<string>) {
  const attached = Object.entries(NetworkSettings.Networks ?? {})
    .filter(([name]) => !internal.has(name))
    .map(([name, settings]) => ({ name, priority: (settings as { GwPriority?: number }).GwPriority ?? 0 }));
  if (attached.some(({ name }) => name === 'bridge')) return 'bridge';
  // Docker chooses the default gateway by priority, and then by name.
  return attached.sort((a, b) => b.priority - a.priority || (a.name < b.name ? -1 : 1))[0]?.name;
}

/** Returns the names of the containers that would ask the resolver through a macvlan or ipvlan network. */
export function cutOffFromHost(
  containers: readonly Docker.ContainerInspectInfo[],
  networks: readonly Docker.NetworkInspectInfo[],
): string[] {
  const bypassing = new Set(networks.filter(bypassesHost).map(({ Name }) => Name));
  if (bypassing.size === 0) return [];
  const internal = new Set(networks.filter(({ Internal }) => Internal).map(({ Name }) => Name));
  return containers
    .filter((info) => bypassing.has(routeOf(info, internal) ?? ''))
    .map(nameOf)
    .sort();
}
