/** Checks of the document for scheduled snapshots: none beyond those of their keys. */

import type { DocumentPart } from '../../contract/document.js';

export const scheduledSnapshotsDocument: DocumentPart = {
  check: null,
  hostLists: null,
};
