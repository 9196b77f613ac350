/** The registrar in a rehearsal. */
import type { ReachableFacts } from '../../../plan/facts.js';
import type { Topology } from '../../../topology/types.js';
import { REGISTRAR_LABEL } from '../desired/paths.js';

/** Returns a document whose registrars use the default image, the only one that practice hosts have. */
export function withDefaultRegistrarImage(topology: Topology): Topology {
  if (topology.registerContainers === undefined) return topology;
  const { image: _, ...registerContainers } = topology.registerContainers;
  return { ...topology, registerContainers };
}

/** Returns a document that has registrars only if these hosts run some, so that turning them on or off is rehearsed. */
export function withPresentRegistrar(
  { registerContainers = {}, ...topology }: Topology,
  running: readonly { readonly host: ReachableFacts }[],
): Topology {
  const present = running.some(
    ({ host }) => host.registrar?.container?.labels[REGISTRAR_LABEL] === topology.id,
  );
  return present ? { ...topology, registerContainers } : topology;
}
