/** What to try first on a cluster with service discovery. */

import { groupBy } from '../../../group-by.js';
import { firstOf } from '../../../text/counts.js';
import { type Message, msg } from '../../../text/message.js';
import { isForAllContainers } from '../../../topology/container-dns.js';
import { allNodes } from '../../../topology/create.js';
import { hasDiscovery } from '../../../topology/discovery.js';
import { portOfEntry } from '../../../topology/private-ports.js';
import { openPortsOf } from '../../../topology/public-ports.js';
import type { Topology } from '../../../topology/types.js';
import { coversPort, isLoopback, isPrivateAddress } from '../../../values/index.js';
import { containerExample, EXAMPLE_PORT } from './example.js';

export interface CommandToTry {
  readonly title: Message;
  /** Absent for an explanation. */
  readonly command?: string;
}

/** Returns whether a container's labels are what closes this port of its host to the internet. */
export const isClosedByLabels = (topology: Topology, port: number): boolean =>
  !coversPort([...openPortsOf(topology), ...(topology.privatePorts ?? []).map(portOfEntry)], port);

/** On a rented server, a newcomer's next step is to open the port in a browser. */
function whyClosed(topology: Topology, port: number): CommandToTry[] {
  const isNearby = topology.hosts.every(({ address }) => isPrivateAddress(address) || isLoopback(address));
  if (isNearby || !isClosedByLabels(topology, port)) return [];
  const title = msg`A browser on the internet cannot open port ${String(port)}, because a labeled container’s ports accept only the cluster and private addresses. To open it, add it to publicPorts in the document, and apply that.`;
  return [{ title }];
}

/**
 * Returns the commands that start a service and request it by name; none without service discovery, or if only listed names register.
 * @param optInHosts where a container has to name the resolver's address; undefined if that is unknown
 */
export function firstService(
  topology: Topology,
  optInHosts?: readonly { readonly host: string; readonly address: string }[],
  port = EXAMPLE_PORT,
): CommandToTry[] {
  if (!hasDiscovery(topology) || topology.registerContainers?.services !== undefined) return [];
  const { run, request } = containerExample(undefined, undefined, port);
  const title =
    optInHosts === undefined && !isForAllContainers(topology)
      ? msg`Then request it by its name and published port. On a host where containers opt in, add --dns with the address of Docker’s bridge:`
      : msg`Then request it from another host, by its name and published port:`;
  const optedIn = [...groupBy(optInHosts ?? [], ({ address }) => address)].map(([address, hosts]) => ({
    title: msg`To request it from ${firstOf(hosts.map(({ host }) => host))}, a container has to name the resolver:`,
    command: containerExample(undefined, address, port).request,
  }));
  return [
    { title: msg`Start a service on any host:`, command: run },
    ...(optInHosts?.length === allNodes(topology).length ? [] : [{ title, command: request }]),
    ...optedIn,
    ...whyClosed(topology, port),
  ];
}
