import { RaftyardError } from '../../shared/errors.js';
import { msg } from '../../shared/text/index.js';
import { hostsNeeded } from '../../shared/topology/connection.js';
import { readTopology, serialiseTopology } from '../../shared/topology/index.js';
import type { Topology } from '../../shared/topology/types.js';

const texts = new WeakMap<Topology, string>();

/** Remembers the text that a topology was read from, so that its revision has the user's comments. */
export function withText(topology: Topology, text: string): Topology {
  texts.set(topology, text);
  return topology;
}

/** Returns the text that a topology was read from; a new text for one that was derived, as in an upgrade. */
export const documentOf = (topology: Topology): string => texts.get(topology) ?? serialiseTopology(topology);

/** Returns a topology that has hosts. @throws RaftyardError blocked for a cluster that is connected by address */
export function requireHosts(topology: Topology): Topology {
  if (topology.connection !== undefined) throw hostsNeeded();
  return topology;
}

/** Parses the text of a document with hosts. @throws RaftyardError invalid-topology, blocked */
export const topologyOf = (text: string): Topology => requireHosts(anyTopologyOf(text));

/** Like {@link topologyOf}, for operations that also work by address. */
export function anyTopologyOf(text: string): Topology {
  const { topology, findings } = readTopology(text);
  if (topology !== undefined) return withText(topology, text);
  const first = findings.find((finding) => finding.severity === 'error');
  throw new RaftyardError('invalid-topology', first?.message ?? msg`the document is invalid`, {
    hint: msg`See the problems panel.`,
  });
}
