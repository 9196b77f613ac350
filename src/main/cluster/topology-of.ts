import { RaftyardError } from '../../shared/errors.js';
import { msg } from '../../shared/text/index.js';
import { readTopology } from '../../shared/topology/index.js';
import type { Topology } from '../../shared/topology/types.js';

/** Parses a document's text. @throws RaftyardError invalid-topology */
export function topologyOf(text: string): Topology {
  const { topology, findings } = readTopology(text);
  if (topology !== undefined) return topology;
  const first = findings.find((finding) => finding.severity === 'error');
  throw new RaftyardError('invalid-topology', first?.message ?? msg`the document is invalid`, {
    hint: msg`See the problems panel.`,
  });
}
