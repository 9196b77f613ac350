/** Gives a copy of a document its own ID. */
import { RaftyardError } from '../../errors.js';
import { msg } from '../../text/index.js';
import { equal } from '../../topology/compare.js';
import { fields, text } from '../../topology/lenient.js';
import { rewrite } from '../../topology/rewrite.js';
import { readSource } from '../../topology/source.js';

export interface NewId {
  readonly text: string;
  readonly id: string;
  /** null if the document had none. */
  readonly previous: string | null;
}

/**
 * Returns the document with a new ID and no other change. It may have other errors: a copy is often half edited.
 * @throws RaftyardError invalid-topology if the text is not a document
 */
export function renewId(document: string): NewId {
  const before = fields(readSource(document).value);
  const after = { ...before, id: globalThis.crypto.randomUUID() };
  const renewed = rewrite(document, after);
  if (before['raftyard'] === undefined || !equal(readSource(renewed).value, after))
    throw new RaftyardError(
      'invalid-topology',
      msg`the document cannot be edited: ${msg`it cannot be read`}`,
    );
  return { text: renewed, id: after.id, previous: text(before['id']) ?? null };
}

export const NEW_ID_EFFECT = msg`With a new ID, the document describes a separate cluster, with its own secrets, snapshots and history. Nothing changes on any host. Give it its own name and hosts before you apply it.`;

export const NEW_ID_WARNING = msg`If this is the only document of a deployed cluster, it will no longer manage that cluster. To undo the change, put the old ID back.`;
