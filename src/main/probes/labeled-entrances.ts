/** Marks the published ports that a label should close, and those that the host's rules do close. */

import type Docker from 'dockerode';
import { hostPortText, labeledPorts } from '../../shared/capabilities/registrar/labels/labeled-ports.js';
import type { InspectedContainer } from '../../shared/capabilities/registrar/labels/types.js';
import type { Entrance } from '../../shared/probes/reach.js';
import type { Topology } from '../../shared/topology/types.js';
import { defined } from '../../shared/values/defined.js';
import { isLoopback } from '../../shared/values/index.js';
import type { Sections } from '../host/script-sections.js';
import type { HostPort } from './entrances.js';
import { parseLabeledPorts } from './private-ports.js';

/** Docker's times are those of the host, whose clock may differ from this computer's. */
export const HOST_TIME_SCRIPT = 'echo "now=$(date +%s)"';

/** The guard usually closes a port within a second. A busy host gets this long before an open port counts as a fault. */
const CLOSING_MS = 30_000;

type Labeled = NonNullable<Entrance['labeled']>;

/** Returns the ports of the running labeled containers, such as `5432/tcp`. */
function labeledAmong(
  containers: readonly Docker.ContainerInspectInfo[],
  { registerContainers }: Pick<Topology, 'registerContainers'>,
  now: number,
): Map<string, Labeled> {
  if (registerContainers === undefined) return new Map();
  const options = registerContainers.variables === false ? ({ labelsOnly: true } as const) : {};
  // The engine's JSON has no undefined values, which dockerode's types allow.
  const all = containers as readonly InspectedContainer[];
  return new Map(
    all
      .filter(({ State }) => State?.Running === true)
      .flatMap((container) => {
        const isNew = Math.abs(now - Date.parse(container.State?.StartedAt ?? '')) < CLOSING_MS;
        return labeledPorts(container, all, options).map(
          (port) => [hostPortText(port), isNew ? 'starting' : 'running'] as const,
        );
      }),
  );
}

/**
 * Returns a function that marks the entrances of a published port.
 * @param all the output of {@link HOST_TIME_SCRIPT} and of the script of private ports
 */
export function labelMarker(
  containers: readonly Docker.ContainerInspectInfo[],
  topology: Pick<Topology, 'registerContainers'>,
  all: Sections,
): (port: HostPort) => HostPort {
  const labeled = labeledAmong(containers, topology, Number(all.get('now')?.[0]) * 1000);
  const closed = new Set((parseLabeledPorts(all) ?? []).flatMap((rules) => rules.closed.map(hostPortText)));
  return (port) => {
    const text = `${port.port}/${port.protocol}`;
    const marks = defined({ labeled: labeled.get(text), isClosed: closed.has(text) || undefined });
    return {
      ...port,
      entrances: port.entrances.map((one) => (isLoopback(one.address) ? one : { ...one, ...marks })),
    };
  };
}
