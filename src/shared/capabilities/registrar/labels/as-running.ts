import type { InspectedContainer } from './types.js';

/** Returns a container with the ports that it had while it ran, on which the names of its services depend. */
export function asRunning(container: InspectedContainer): InspectedContainer {
  const ports = Object.keys({
    ...container.HostConfig?.PortBindings,
    ...(container.HostConfig?.PublishAllPorts && container.Config?.ExposedPorts),
  });
  const Ports = Object.fromEntries(
    ports.map((port) => [port, [{ HostPort: String(Number.parseInt(port, 10)) }]]),
  );
  return { ...container, State: { Running: true }, NetworkSettings: { Ports } };
}
