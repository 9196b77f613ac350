/** The private ports that a document asks for, and the addresses that it admits to them. */

import { AGENT_DNS_PORT } from '../../../consul/index.js';
import { bridgeOn } from '../../../desired/discovered.js';
import type { DesiredPrivatePorts } from '../../../desired/types.js';
import { groupBy } from '../../../group-by.js';
import { oncePer } from '../../../memo.js';
import { allNodes, wanAddress } from '../../../topology/create.js';
import { portOf } from '../../../topology/listen.js';
import {
  AGENT_PORTS,
  type Opening,
  type PrivateEntry,
  portOfEntry,
} from '../../../topology/private-ports.js';
import { outsideAddress } from '../../../topology/tunnel.js';
import type { Topology } from '../../../topology/types.js';
import {
  CONSUL_ENTRY,
  canonicalAddress,
  coversPort,
  insideOf,
  subtractPorts,
  withoutHostPrefix,
} from '../../../values/index.js';
import type { Placement } from '../../contract/desired.js';

export const clusterOf = oncePer(
  (topology: Topology): Pick<DesiredPrivatePorts, 'admitted' | 'outsiders' | 'members'> => {
    const { networks = [] } = topology;
    const isInside = insideOf(networks);
    const hosts = allNodes(topology).map(({ host }) => host);
    // A caller with a fixed address bypasses the tunnel.
    const addresses = hosts
      .flatMap((host) => [host.advertise, wanAddress(host), outsideAddress(host)])
      .map(canonicalAddress);
    const own = new Set([...addresses, ...hosts.map(({ address }) => canonicalAddress(address))]);
    return {
      outsiders: networks.map(withoutHostPrefix).filter((one) => !own.has(one)),
      admitted: [
        ...new Set([...networks.map(withoutHostPrefix), ...addresses.filter((one) => !isInside(one))]),
      ].sort(),
      // With networks, a new client must change no other host.
      members: hosts.map(({ name, address }) =>
        networks.length > 0 ? { host: name } : { host: name, login: address },
      ),
    };
  },
);

/** Returns one opening for each port or range, without the agent's ports. */
function openingsOf(entries: readonly PrivateEntry[], consul: readonly string[]): Opening[] {
  const all = entries.flatMap((entry) =>
    typeof entry === 'string' ? [] : subtractPorts([entry.port], consul).map((port) => ({ ...entry, port })),
  );
  return [...groupBy(all, ({ port }) => port)].map(([port, own]) => ({
    port,
    from: [...new Set(own.flatMap(({ from }) => from))],
  }));
}

/** A range that includes one of the agents' ports counts as `consul` too, because only those are tested before they close. */
export function desiredPrivatePorts({ topology, host, family, found }: Placement): DesiredPrivatePorts {
  const entries = topology.privatePorts ?? [];
  const ports = entries.map(portOfEntry);
  const hasConsul =
    ports.includes(CONSUL_ENTRY) ||
    [8300, 8301, 8302, AGENT_DNS_PORT].some((port) => coversPort(ports, port));
  const listed = topology.dns === undefined ? (host.listen?.dns ?? []).map(portOf) : [];
  const otherDns = [...listed, ...(family.family === 'progrium' ? [53] : [])].map(String);
  const consul = hasConsul ? [...new Set([...AGENT_PORTS, ...otherDns])] : [];
  const openings = openingsOf(entries, [...AGENT_PORTS, ...otherDns]);
  return {
    bridge: bridgeOn(host, found),
    entries,
    consul,
    ports: [...new Set(subtractPorts(ports, consul))],
    ...(openings.length > 0 && { openings }),
    ...clusterOf(topology),
  };
}
