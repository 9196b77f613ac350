import { RaftyardError } from '../../../shared/errors.js';
import { msg } from '../../../shared/text/index.js';
import { readTopology, serialiseTopology, setField } from '../../../shared/topology/index.js';
import type { Topology } from '../../../shared/topology/types.js';

const texts = new WeakMap<Topology, string>();

/** Remembers the text that a topology was read from, so that its revision has the user's comments. */
export function withText(topology: Topology, text: string): Topology {
  texts.set(topology, text);
  return topology;
}

/** Returns the text that a topology was read from; undefined if it was derived. */
export const writtenText = (topology: Topology): string | undefined => texts.get(topology);

/** Returns the text that a topology was read from; a new text for one that was derived. */
export const documentOf = (topology: Topology): string => texts.get(topology) ?? serialiseTopology(topology);

/** Returns a topology with the image of an upgrade, and with the text that its document will have. */
export const withImage = (topology: Topology, image: string): Topology =>
  withText({ ...topology, image }, setField(documentOf(topology), ['image'], image));

/** A request's document is parsed for its availability, and again by its handler. */
let last: Topology | undefined;

/** Parses the text of a document. @throws RaftyardError invalid-topology */
export function topologyOf(text: string): Topology {
  if (last !== undefined && texts.get(last) === text) return last;
  const { topology, findings } = readTopology(text);
  last = topology;
  if (topology !== undefined) return withText(topology, text);
  const first = findings.find((finding) => finding.severity === 'error');
  throw new RaftyardError('invalid-topology', first?.message ?? msg`the document is invalid`, {
    hint: msg`See the problems panel.`,
  });
}
