/** Scheduled snapshots in preflight, apply, status and restore. */

import { timerFiles } from '../../../shared/capabilities/scheduled-snapshots/desired/timer.js';
import { fileAt } from '../../../shared/plan/host/files.js';
import type { MainPart } from '../contract.js';
import { describeSnapshots } from './companion-files.js';
import { saveFirstSnapshots, setSnapshotTimer } from './steps.js';

export const scheduledSnapshotsMain = {
  inspectedFiles: timerFiles,
  preflightScript: null,
  hostFacts: null,
  aclFacts: null,
  filesToMove: (clusterId, workdir, facts) =>
    timerFiles(clusterId, workdir)
      .filter((path) => fileAt(facts, path) !== undefined)
      .map((path) => ({ path, ours: facts.workdir.state?.snapshots === true })),
  factsAfterMove: null,
  steps: {
    'snapshot-timer': setSnapshotTimer,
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
