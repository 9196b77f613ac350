/** Reads what decides who can reach the containers and services of a host. It sends nothing. */

import type Docker from 'dockerode';
import { RaftyardError } from '../../shared/errors.js';
import { hasPublicAddress } from '../../shared/probes/host-addresses.js';
import type { MemberFacts } from '../../shared/probes/members.js';
import { type Entrance, type HostExposure, NO_MEMBERS, reachOf } from '../../shared/probes/reach.js';
import { visibleIn } from '../../shared/reading.js';
import { SEARCH_PATH } from '../../shared/shell/quote.js';
import { msg } from '../../shared/text/index.js';
import type { Topology } from '../../shared/topology/types.js';
import { isGuestInterface, isIpAddress, isLoopback, sameAddress } from '../../shared/values/index.js';
import { LINES_FUNCTION, sections } from '../host/script-sections.js';
import type { HostConnection } from '../host/types.js';
import {
  ENTRANCES_SCRIPT,
  entrancesAt,
  type HostPort,
  isOnHostNetwork,
  listeningPortsOf,
  publishedPortsOf,
} from './entrances.js';
import { HOST_TIME_SCRIPT, type LabeledProbe, labelMarker } from './labeled-entrances.js';
import { MASQUERADE_SCRIPT, parseMasquerade } from './masquerade.js';
import { ADDRESSES_SCRIPT, LISTENERS_SCRIPT, parseAddresses, parseListeners } from './network.js';
import { namedBridges, readFiltering } from './own-host.js';
import { PRIVATE_PORTS_SCRIPT, parsePrivatePorts } from './private-ports.js';
import { readShielded } from './shielded.js';
import type { RunScript } from './unprompted.js';

const DOCKER_MS = 10_000;

/** The last line lets the runner try again with sudo. */
const SCRIPT = `${SEARCH_PATH}
${LINES_FUNCTION}${ADDRESSES_SCRIPT}
(${LISTENERS_SCRIPT})
${ENTRANCES_SCRIPT}
${HOST_TIME_SCRIPT}
found=$(${PRIVATE_PORTS_SCRIPT})
printf '%s\\ndone=yes\\n' "$found"
case $found in private-unread*) echo file=unreadable ;; esac
`;

const NEEDS_ROOT = '[ "$(id -u)" = 0 ] || echo file=unreadable\n';

const publishesOnLoopback = (container: Docker.ContainerInspectInfo): boolean =>
  publishedPortsOf(container).some(({ entrances }) => entrances.some(({ address }) => isLoopback(address)));

export interface ExposureRequest {
  readonly topology: Pick<Topology, 'hosts'>;
  /** Absent without a registrar. */
  readonly labeled?: LabeledProbe | undefined;
  /** Those of the applications. Raftyard's own are left out. */
  readonly containers: readonly Docker.ContainerInspectInfo[];
  /** Raftyard's own. Only their published ports are read. */
  readonly own?: readonly Docker.ContainerInspectInfo[];
  /** An empty address is the node's. */
  readonly services: readonly { readonly address: string; readonly port: number }[];
  /** Also reads whether the host masquerades, which matters for the private ports of the other members. */
  readonly asMember?: boolean;
}

export interface Exposure {
  readonly host: HostExposure;
  readonly member: MemberFacts;
  /** In the order of the request; empty for a service that nothing on this host provides. */
  readonly services: readonly (readonly Entrance[])[];
  /** By the ID of each container; undefined if they are unknown. */
  readonly ports: ReadonlyMap<string, readonly HostPort[] | undefined>;
}

/** @throws RaftyardError command-failed, Docker's errors, and those of the connection */
export async function readExposure(
  connection: HostConnection,
  run: RunScript,
  { topology, labeled, containers, own = [], services, asMember = false }: ExposureRequest,
): Promise<Exposure> {
  const docker = await connection.docker();
  const onHost = containers.filter(isOnHostNetwork);
  const [output, networks] = await Promise.all([
    run(
      `${SCRIPT}${labeled?.sparedScript ?? ''}${asMember || onHost.length > 0 ? NEEDS_ROOT : ''}${asMember ? MASQUERADE_SCRIPT : ''}`,
      onHost.map(({ Id }) => Id),
    ),
    docker.listNetworks({ abortSignal: AbortSignal.timeout(DOCKER_MS) }),
  ]);
  const all = sections(output);
  if (!all.has('done')) throw new RaftyardError('command-failed', msg`the host’s response cannot be read`);
  const interfaces = parseAddresses(all);
  const addresses = interfaces.map(({ address }) => address);
  const isHere = (address: string): boolean =>
    !isIpAddress(address) ||
    isLoopback(address) ||
    [connection.host.advertise, ...addresses].some((hostAddress) => sameAddress(hostAddress, address));
  const publishers = [...containers, ...own];
  const shielded = await readShielded(connection, run, publishers.filter(publishesOnLoopback), networks);
  const withLabels = labelMarker(containers, all, labeled);
  const published = new Map(
    publishers.map((container) => [
      container.Id,
      publishedPortsOf(container, networks, all, shielded.has(container.Id)).map(withLabels),
    ]),
  );
  const ports = new Map([
    ...published,
    ...onHost.map((container) => [container.Id, listeningPortsOf(container, all)] as const),
  ]);
  const listeners = parseListeners(all);
  const entrances = services.map(({ address, port }) =>
    isHere(address) ? entrancesAt(port, [...published.values()], listeners) : [],
  );
  const rules = parsePrivatePorts(all);
  const isPublic = hasPublicAddress(connection.host, { addresses: interfaces, listeners }, topology.hosts);
  const host = { hasPublicAddress: isPublic, rules, hasFirewall: undefined };
  // Reading the firewall is slow, and needs root.
  const needsFirewall =
    rules !== undefined &&
    [...entrances, ...onHost.flatMap(({ Id }) => ports.get(Id) ?? []).map((port) => port.entrances)].some(
      (some) => reachOf(some, host, NO_MEMBERS)?.reach === 'unknown',
    );
  const filtering = needsFirewall ? visibleIn(await readFiltering(connection, run)) : undefined;
  const bridges = namedBridges(networks);
  const bridgeAddresses = interfaces.flatMap(({ interface: name, address }) =>
    isGuestInterface(name) || bridges.includes(name) ? address : [],
  );
  return {
    host: { ...host, hasFirewall: filtering?.firewall.active },
    member: { addresses, bridgeAddresses, rules, masquerades: parseMasquerade(all, bridges, addresses) },
    services: entrances,
    ports,
  };
}
