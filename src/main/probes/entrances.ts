/** Finds the sockets that lead to a host's containers and services. The script needs root and the shell function `lines`. */

import type Docker from 'dockerode';
import { cleanField } from '../../shared/clean.js';
import { groupBy } from '../../shared/group-by.js';
import type { ListenerFacts } from '../../shared/plan/facts.js';
import type { Entrance } from '../../shared/probes/reach.js';
import { coversPort, portRange } from '../../shared/values/index.js';
import type { Sections } from '../host/script-sections.js';
import { parseListeners } from './network.js';

type Container = Docker.ContainerInspectInfo;
type Bindings = Readonly<Record<string, readonly Docker.PortBinding[] | null>>;

/** Prints the ports that Docker and the kernel choose from. */
export const PORT_RANGE_SCRIPT =
  'lines port-range "$(cat /proc/sys/net/ipv4/ip_local_port_range 2>/dev/null)"';

/** Also prints the processes of the containers whose IDs are the arguments. */
export const ENTRANCES_SCRIPT = `${PORT_RANGE_SCRIPT}
if [ $# -gt 0 ] && [ "$(id -u)" = 0 ]; then
  lines process "$(grep -s -H -o -m 1 -F -e "$(printf '%s\\n' "$@")" /proc/[0-9]*/cgroup)"
fi`;

/** A port of the host, with the sockets that have its number. */
export interface HostPort {
  readonly port: number;
  readonly protocol: string;
  /** Absent on the host's network. */
  readonly containerPort?: number;
  readonly entrances: readonly Entrance[];
}

const ANY_PORT = '1-65535';

/** Returns the range from which Docker and the kernel choose a port. */
function localRange(all: Sections): string {
  const range = (all.get('port-range')?.[0] ?? '').trim().replace(/\s+/, '-');
  return portRange(range) === undefined ? ANY_PORT : range;
}

/** Returns the ranges from which Docker has chosen a port; undefined if the port is fixed. With `-P`, nothing is asked for. */
function choicesOf(port: number, asked: readonly Docker.PortBinding[], local: string): string[] | undefined {
  const ranges = asked.map(({ HostPort = '' }) => portRange(HostPort) ?? portRange(local) ?? []);
  if (ranges.some(([first, last]) => first === port && last === port)) return undefined;
  const wide = ranges.flatMap(([first, last]) => (first === last ? [] : `${first}-${last}`));
  return wide.length === 0 ? [local] : wide;
}

/** The drivers whose packets pass the host's rules, or stay inside Docker. */
const INNER_DRIVERS = ['bridge', 'overlay', 'host', 'null'];

/** A container as Docker lists or inspects it. */
export type Joining = Pick<Container | Docker.ContainerInfo, 'NetworkSettings'>;

export const joinedNetworks = (
  { NetworkSettings }: Joining,
  networks: readonly Docker.NetworkInspectInfo[],
) =>
  Object.values(NetworkSettings?.Networks ?? {}).flatMap((endpoint) =>
    networks.filter(({ Id }) => Id === endpoint.NetworkID).map((network) => ({ network, endpoint })),
  );

export const bridgeNameOf = ({ Id, Options }: Docker.NetworkInspectInfo): string =>
  Options?.['com.docker.network.bridge.name'] ?? `br-${Id.slice(0, 12)}`;

function networksOf(
  container: Container,
  networks: readonly Docker.NetworkInspectInfo[],
): Required<Pick<Entrance, 'bridges' | 'direct'>> {
  const joined = joinedNetworks(container, networks);
  return {
    bridges: joined
      .filter(({ network }) => network.Driver === 'bridge')
      .map(({ network }) => bridgeNameOf(network)),
    direct: joined
      .filter(({ network }) => !INNER_DRIVERS.includes(network.Driver))
      .flatMap(({ network, endpoint }) =>
        [endpoint.IPAddress, endpoint.GlobalIPv6Address].map((address = '') => ({
          network: cleanField(network.Name, 100),
          address,
        })),
      ),
  };
}

type Socket = Omit<HostPort, 'entrances'> & { readonly entrance: Entrance };

const byPort = (sockets: readonly Socket[]): HostPort[] =>
  [
    ...groupBy(
      sockets,
      ({ port, protocol, containerPort }) => `${port} ${protocol} ${containerPort}`,
    ).values(),
  ]
    .map((same) => {
      const { entrance: _, ...port } = same[0];
      return { ...port, entrances: same.map(({ entrance }) => entrance) };
    })
    .sort((a, b) => a.port - b.port || a.protocol.localeCompare(b.protocol));

/**
 * Returns the ports that Docker publishes for a container, in ascending order.
 * @param all the output of {@link ENTRANCES_SCRIPT}
 * @param isShielded Docker drops the packets of neighbors to the container's own addresses
 */
export function publishedPortsOf(
  container: Container,
  networks: readonly Docker.NetworkInspectInfo[] = [],
  all: Sections = new Map(),
  isShielded = false,
): HostPort[] {
  const asked: Bindings = container.HostConfig?.PortBindings ?? {};
  const bound: Bindings = container.NetworkSettings?.Ports ?? {};
  const [ways, local] = [networksOf(container, networks), localRange(all)];
  return byPort(
    Object.entries(bound).flatMap(([inner, bindings]) => {
      const [, number, protocol] = /^(\d+)\/(tcp|udp|sctp)$/.exec(inner) ?? [];
      return (bindings ?? []).flatMap(({ HostIp: address = '', HostPort }) => {
        const port = Number(HostPort);
        if (protocol === undefined || !coversPort([ANY_PORT], port)) return [];
        const choices = choicesOf(port, asked[inner] ?? asked[inner.replace('/tcp', '')] ?? [], local);
        const entrance = {
          address,
          port,
          choices,
          ...ways,
          ...(isShielded && { isShielded }),
          ...(protocol === 'sctp' && { isUnfiltered: true }),
        };
        return { port, protocol, containerPort: Number(number), entrance };
      });
    }),
  );
}

export const isOnHostNetwork = ({ HostConfig, State }: Container): boolean =>
  HostConfig?.NetworkMode === 'host' && State?.Running === true;

/**
 * Returns the ports on which the programs of a container on the host's network listen; undefined if only root can tell.
 * @param all the output of {@link ENTRANCES_SCRIPT} and of the listeners' script
 */
export function listeningPortsOf({ Id }: Pick<Container, 'Id'>, all: Sections): HostPort[] | undefined {
  const pids = new Set(
    (all.get('process') ?? []).flatMap((line) => (line.endsWith(`:${Id}`) ? line.split('/')[2] : [])),
  );
  const tool = ['ss', 'netstat'].find((name) => all.has(name));
  if (pids.size === 0 || tool === undefined) return undefined;
  const own = (all.get(tool) ?? []).filter((line) =>
    [...line.matchAll(tool === 'ss' ? /,pid=(\d+),/g : /\s(\d+)\//g)].some(([, pid]) => pids.has(pid)),
  );
  const local = localRange(all);
  return byPort(
    parseListeners(new Map([[tool, own]]))
      // A client's UDP socket looks like a server's, but the kernel has chosen its port.
      .filter(({ protocol, port }) => protocol === 'tcp' || local === ANY_PORT || !coversPort([local], port))
      .map(({ address, port, protocol }) => ({ port, protocol, entrance: { address, port } })),
  );
}

/**
 * Returns the ways to what is behind a port of the host. A container may publish its port a second time, under another number.
 * @param published the ports of each container
 */
export function entrancesAt(
  port: number,
  published: readonly (readonly HostPort[])[],
  listeners: readonly ListenerFacts[],
): Entrance[] {
  const found = published.flatMap((ports) => {
    const inner = ports.flatMap((one) => (one.port === port ? one.containerPort : []));
    return ports.flatMap((one) => (inner.includes(one.containerPort) ? one.entrances : []));
  });
  if (found.length > 0) return found;
  // Docker itself holds the ports of Swarm's ingress.
  return listeners
    .filter((one) => one.port === port)
    .map(({ address, process }) => ({ address, port, bridges: process === 'dockerd' ? [] : undefined }));
}
