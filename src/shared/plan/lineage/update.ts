/** Computes a lineage's record of servers as a run changes them. */

import { isKnownAs } from '../../topology/tunnel.js';
import type { Topology } from '../../topology/types.js';
import type { ServerAddresses } from './types.js';

type Servers = readonly ServerAddresses[];

/** Returns the servers of both lists. */
export function withServers(servers: Servers, more: Servers): Servers {
  const all = [...servers, ...more];
  return [...new Set(all.map(({ datacenter }) => datacenter))].map((name) => ({
    datacenter: name,
    addresses: [
      ...new Set(all.flatMap(({ datacenter, addresses }) => (datacenter === name ? addresses : []))),
    ],
  }));
}

/** Returns the servers that are not on these hosts. */
export function withoutHosts(servers: Servers, hosts: Topology['hosts']): Servers {
  return servers
    .map(({ datacenter, addresses }) => ({
      datacenter,
      addresses: addresses.filter((one) => !hosts.some((host) => isKnownAs(host, one))),
    }))
    .filter(({ addresses }) => addresses.length > 0);
}
