/** Scheduled snapshots in exports. */

import type { ExportPart } from '../../contract/export.js';

export const scheduledSnapshotsExport: ExportPart = {
  omissions: null,
  files: null,
  beforeStart: null,
  afterStart: null,
  ansible: null,
};
