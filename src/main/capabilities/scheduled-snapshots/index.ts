/** Scheduled snapshots in preflight, apply, status and restore. */

import { timerFiles } from '../../../shared/capabilities/scheduled-snapshots/desired/timer.js';
import { fileAt } from '../../../shared/plan/host/files.js';
import { defined } from '../../../shared/values/defined.js';
import { parseSnapshotFolder, snapshotFolderScript } from '../../probes/snapshot-folder.js';
import type { MainPart } from '../contract.js';
import { describeSnapshots } from './companion-files.js';
import { saveFirstSnapshots, setSnapshotTimer, spareSnapshot } from './steps.js';

export const scheduledSnapshotsMain = {
  inspectedFiles: timerFiles,
  preflightScript: snapshotFolderScript('"$workdir/snapshots"'),
  hostFacts: async ({ output }) => defined({ snapshots: parseSnapshotFolder(output) }),
  aclFacts: null,
  filesToMove: (clusterId, workdir, facts) =>
    timerFiles(clusterId, workdir)
      .filter((path) => fileAt(facts, path) !== undefined)
      .map((path) => ({ path, ours: facts.workdir.state?.snapshots === true })),
  // A folder in the new directory counts first, because it may be another cluster's.
  factsAfterMove: (here, there) => defined({ snapshots: here.snapshots ?? there.snapshots }),
  steps: {
    'snapshot-timer': setSnapshotTimer,
    'snapshot-spare': spareSnapshot,
  },
  aroundRestart: null,
  async afterApply(topology, skipped, connectionOf, secrets, lineage, done) {
    await describeSnapshots(topology, skipped, connectionOf, secrets, lineage);
    await saveFirstSnapshots(topology, done, connectionOf);
  },
  health: null,
  afterLookup: null,
  afterRestore: null,
} satisfies MainPart;
