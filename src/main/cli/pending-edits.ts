import { firstOf, msg, suggest } from '../../shared/text/index.js';
import { pendingChanges } from '../../shared/topology/pending-changes.js';
import type { Topology } from '../../shared/topology/types.js';
import { asApplied } from '../engine/index.js';
import type { App } from './app.js';

/** Names the edits that a verdict leaves out. */
export function notePendingEdits(app: App, document: Topology): void {
  const edits = pendingChanges(asApplied(document), document).map(({ subject }) => subject);
  if (edits.length > 0)
    app.note(msg`these edits are pending until you apply the document${suggest('apply')}: ${firstOf(edits)}`);
}
