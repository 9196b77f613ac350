/** Finds out who can reach the services of a host. It sends nothing. */

import type Docker from 'dockerode';
import { RaftyardError } from '../../shared/errors.js';
import type { ListenerFacts, ReachableFacts } from '../../shared/plan/facts.js';
import { type Entrance, reachOf, type ServiceReach } from '../../shared/probes/reach.js';
import { visibleIn } from '../../shared/reading.js';
import { SEARCH_PATH } from '../../shared/shell/quote.js';
import { msg } from '../../shared/text/index.js';
import { isGuestInterface, isIpAddress, isLoopback, sameAddress } from '../../shared/values/index.js';
import { LINES_FUNCTION, sections } from '../host/script-sections.js';
import type { HostConnection } from '../host/types.js';
import { ADDRESSES_SCRIPT, LISTENERS_SCRIPT, parseAddresses, parseListeners } from './network.js';
import { readFiltering } from './own-host.js';
import { PRIVATE_PORTS_SCRIPT, parsePrivatePorts } from './private-ports.js';
import type { RunScript } from './unprompted.js';

const DOCKER_MS = 10_000;

/** The last line lets the runner try again with sudo. */
const SCRIPT = `${SEARCH_PATH}
${LINES_FUNCTION}${ADDRESSES_SCRIPT}
(${LISTENERS_SCRIPT})
found=$(${PRIVATE_PORTS_SCRIPT})
printf '%s\\ndone=yes\\n' "$found"
case $found in private-unread*) echo file=unreadable ;; esac`;

export const hasPublicAddress = (addresses: ReachableFacts['addresses']): boolean =>
  addresses.some((one) => !one.private && !isGuestInterface(one.interface));

/** Returns the interfaces of the bridge networks that a container is on. */
const bridgesOf = (
  { NetworkSettings }: Docker.ContainerInfo,
  networks: readonly Docker.NetworkInspectInfo[],
): string[] =>
  Object.values(NetworkSettings?.Networks ?? {}).flatMap(({ NetworkID }) => {
    const network = networks.find(({ Id }) => Id === NetworkID);
    return network === undefined
      ? []
      : (network.Options?.['com.docker.network.bridge.name'] ?? `br-${network.Id.slice(0, 12)}`);
  });

interface Sockets {
  readonly containers: readonly Docker.ContainerInfo[];
  readonly networks: readonly Docker.NetworkInspectInfo[];
  readonly listeners: readonly ListenerFacts[];
}

/** Returns the ways to what is behind a port of the host. A container may publish its port a second time, under another number. */
export function entrancesAt(port: number, { containers, networks, listeners }: Sockets): Entrance[] {
  const published = containers.flatMap((container) => {
    const bindings = (container.Ports ?? []).filter(({ PublicPort }) => PublicPort > 0);
    const inner = bindings.flatMap((one) => (one.PublicPort === port ? one.PrivatePort : []));
    return bindings
      .filter(({ PrivatePort }) => inner.includes(PrivatePort))
      .map(({ IP = '', PublicPort }) => ({
        address: IP,
        port: PublicPort,
        bridges: bridgesOf(container, networks),
      }));
  });
  if (published.length > 0) return published;
  // Docker itself holds the ports of Swarm's ingress.
  return listeners
    .filter((one) => one.port === port)
    .map(({ address, process }) => ({ address, port, bridges: process === 'dockerd' ? [] : undefined }));
}

/**
 * Returns the reach of each service, in order; undefined for one that nothing on this host provides.
 * @param services an empty address is the node's
 * @throws RaftyardError command-failed, Docker's errors, and those of the connection
 */
export async function readReach(
  connection: HostConnection,
  run: RunScript,
  containers: readonly Docker.ContainerInfo[],
  services: readonly { readonly address: string; readonly port: number }[],
): Promise<(ServiceReach | undefined)[]> {
  if (services.length === 0) return [];
  const docker = await connection.docker();
  const [output, networks] = await Promise.all([
    run(SCRIPT, []),
    docker.listNetworks({ filters: { driver: ['bridge'] }, abortSignal: AbortSignal.timeout(DOCKER_MS) }),
  ]);
  const all = sections(output);
  if (!all.has('done')) throw new RaftyardError('command-failed', msg`the host’s response cannot be read`);
  const addresses = parseAddresses(all);
  const own = [connection.host.advertise, ...addresses.map(({ address }) => address)];
  const isHere = (address: string): boolean =>
    !isIpAddress(address) || isLoopback(address) || own.some((one) => sameAddress(one, address));
  const sockets = { containers, networks, listeners: parseListeners(all) };
  const entrances = services.map(({ address, port }) => (isHere(address) ? entrancesAt(port, sockets) : []));
  const host = {
    hasPublicAddress: hasPublicAddress(addresses),
    rules: parsePrivatePorts(all),
    hasFirewall: undefined,
  };
  const withoutFirewall = entrances.map((some) => reachOf(some, host));
  // Reading the firewall is slow, and needs root.
  if (host.rules === undefined || withoutFirewall.every((one) => one?.reach !== 'unknown'))
    return withoutFirewall;
  const hasFirewall = visibleIn(await readFiltering(connection, run))?.firewall.active;
  return entrances.map((some) => reachOf(some, { ...host, hasFirewall }));
}
