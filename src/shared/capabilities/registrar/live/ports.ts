/** The ports of a container as `raftyard containers` and the window show them. Pure. */
import { groupBy } from '../../../group-by.js';
import { type Level, levelOf } from '../../../probes/reach.js';
import { containerReachNotes, hostReachNotes } from '../../../probes/reach-text.js';
import { type Message, msg } from '../../../text/index.js';
import { coversPort, portEntries } from '../../../values/index.js';
import type { HostContainers, ListedContainer, ListedPort } from './containers.js';

export interface PortLine {
  readonly reach: Level;
  /** Such as `6379/tcp` or `10000-10100/udp`. */
  readonly name: string;
  readonly admitted: readonly string[] | undefined;
  readonly ports: readonly ListedPort[];
}

/** Returns the ports that no line of a service shows. A long run of ports with the same reach takes one line. */
export function portLines({ ports = [], services }: ListedContainer): PortLine[] {
  const others = ports.filter(
    ({ port }) => !services.some((one) => one.port === port && one.reach !== undefined),
  );
  const alike = groupBy(others, (one) =>
    [one.protocol, levelOf(one), one.admitted, one.openPorts.length].join(' '),
  );
  return [...alike.values()]
    .flatMap((same) => {
      const [{ protocol, admitted }] = same;
      return portEntries(same.map(({ port }) => port)).map((entry) => ({
        name: `${entry}/${protocol}`,
        reach: levelOf(same[0]),
        admitted,
        ports: same.filter(({ port }) => coversPort([entry], port)),
      }));
    })
    .sort((a, b) => a.name.localeCompare(b.name, 'en', { numeric: true }));
}

const reachesOf = ({ services, ports = [] }: ListedContainer) => [...services, ...ports];

/** Returns why a container's ports are unknown, or cannot be made private as they are. */
export const portNotes = (container: ListedContainer): Message[] => [
  ...(container.portsUnknown
    ? [msg`Its ports on the host’s network are unknown. Reading them needs root, or sudo without a password.`]
    : []),
  ...containerReachNotes(reachesOf(container)),
];

/** Returns the sentences about other members through which a host's private ports are, or may be, open. */
export const gatewayNotes = ({ containers }: Pick<HostContainers, 'containers'>): Message[] =>
  hostReachNotes(containers.flatMap(reachesOf));

/** Returns whether another member is known to let other machines through to a host's private ports. */
export const hasGateway = ({ containers }: Pick<HostContainers, 'containers'>): boolean =>
  containers.flatMap(reachesOf).some(({ gateways = [] }) => gateways.length > 0);
