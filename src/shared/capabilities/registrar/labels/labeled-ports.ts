/** Finds the host's ports that containers publish for their services. The registrar and the plan both use these functions. */
import { readSettings, settingsOfPort } from './labels.js';
import { MAX_SERVICES, optInTest } from './mapping.js';
import { isLocal, networkOwner, parsePort } from './ports.js';
import type { InspectedContainer, MappingOptions, NamedPort } from './types.js';

/** The guard creates this pipe beside the registrar's status file, and reads the labeled ports from it. */
export const GUARD_PIPE = 'guard.pipe';

/** A port of the host, and the container's own port behind it. */
interface Binding {
  readonly port: number;
  readonly own: NamedPort;
}

export interface HostPort {
  readonly port: number;
  readonly protocol: 'tcp' | 'udp';
}

/** Returns a port as the guard reads it: `5432/tcp`. */
export const hostPortText = ({ port, protocol }: HostPort): string => `${port}/${protocol}`;

const isUp = ({ State }: InspectedContainer): boolean => State?.Running === true && State.Restarting !== true;

/** Returns the bindings that other machines can reach. Before a container starts, only those with a fixed port are known. */
function bindingsOf(container: InspectedContainer): Binding[] {
  const ports = isUp(container) ? container.NetworkSettings?.Ports : container.HostConfig?.PortBindings;
  return Object.entries(ports ?? {}).flatMap(([text, bindings]) =>
    (bindings ?? [])
      .filter(({ HostIp = '' }) => !isLocal(HostIp))
      .map(({ HostPort }) => ({ port: Number(HostPort), own: parsePort(text) }))
      .filter(({ port }) => Number.isInteger(port) && port >= 1 && port <= 65_535),
  );
}

function distinctPorts(bindings: readonly Binding[]): HostPort[] {
  const ports = bindings.flatMap(({ port, own: { protocol } }): HostPort[] =>
    protocol === 'tcp' || protocol === 'udp' ? [{ port, protocol }] : [],
  );
  return [...new Map(ports.map((one) => [hostPortText(one), one])).values()];
}

/** Returns the ports of the host that a container holds now, with or without labels. */
export const heldPorts = (container: InspectedContainer): HostPort[] =>
  isUp(container) ? distinctPorts(bindingsOf(container)) : [];

/**
 * Returns the ports of the host at which a container's labels ask for a service. It need not run, and its other labels need not be valid:
 * a typo in a check must not open a database.
 * @param all the host's containers, because it may share the network of one
 */
export function labeledPorts(
  container: InspectedContainer,
  all: readonly InspectedContainer[],
  options: Pick<MappingOptions, 'labelsOnly'>,
): HostPort[] {
  const written = readSettings(container, options);
  const owner = networkOwner(container, all);
  if (written.length === 0 || owner === undefined) return [];
  const optsIn = optInTest(written);
  const exposed = Object.keys(container.Config?.ExposedPorts ?? {}).map(parsePort);
  const isOwn = (number: number): boolean =>
    owner === container ||
    exposed.some((one) => one.number === number) ||
    written.some(({ port }) => port === number);
  const labeled = bindingsOf(owner).filter(({ own: { number } }) => {
    const settings = settingsOfPort(written, number);
    return isOwn(number) && optsIn(settings) && !settings.has('ignore');
  });
  const ports = distinctPorts(labeled);
  // A container with more ports gets no service at all.
  return ports.length > MAX_SERVICES ? [] : ports;
}
