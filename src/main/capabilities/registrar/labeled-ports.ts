/** Tells the probe of reach which ports the registrar asks the guard to close. */

import { hostPortText, labeledPorts } from '../../../shared/capabilities/registrar/labels/labeled-ports.js';
import type { InspectedContainer } from '../../../shared/capabilities/registrar/labels/types.js';
import type { Topology } from '../../../shared/topology/types.js';
import type { LabeledPortsOf } from '../../probes/labeled-entrances.js';

/** Returns undefined if the document has no registrar. */
export function labeledPortsIn({
  registerContainers,
}: Pick<Topology, 'registerContainers'>): LabeledPortsOf | undefined {
  if (registerContainers === undefined) return undefined;
  const options = registerContainers.variables === false ? ({ labelsOnly: true } as const) : {};
  // The engine's JSON has no undefined values, which dockerode's types allow.
  return (container, all) =>
    labeledPorts(container as InspectedContainer, all as readonly InspectedContainer[], options).map(
      hostPortText,
    );
}
