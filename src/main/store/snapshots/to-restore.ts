/** Selects the snapshots on this computer that the advice after a loss of data needs. */

import { groupBy } from '../../../shared/group-by.js';
import type { SnapshotSummary } from '../../../shared/probes/snapshot-summary.js';
import type { StoredSnapshot } from '../../../shared/snapshots/index.js';
import { ownSnapshots } from '../../../shared/snapshots/label.js';
import { defined } from '../../../shared/values/defined.js';
import { shareServer } from '../cluster-identities.js';
import { serverIdsOf } from './origin.js';

/** The most snapshots that the evidence of `status` holds. */
const MAX_SNAPSHOTS = 100;

const isOrdinary = ({ stale, beforeLoss, reason }: StoredSnapshot): boolean =>
  !stale && !beforeLoss && !reason?.startsWith('before-');

const continues = (later: StoredSnapshot, one: StoredSnapshot): boolean =>
  later.index >= one.index &&
  later.lineage === one.lineage &&
  shareServer(serverIdsOf(later), serverIdsOf(one));

function summaryOf(snapshot: StoredSnapshot): SnapshotSummary {
  const { datacenter, name, takenAt, index, stale, lineage, reason, beforeLoss, keyCount } = snapshot;
  const servers = serverIdsOf(snapshot);
  return {
    datacenter,
    name,
    takenAt,
    index,
    stale,
    servers,
    ...defined({ lineage, reason, beforeLoss, keyCount }),
  };
}

/**
 * Leaves out the ordinary snapshots in the middle of a series: its first shows where it begins, and its last has all of its data.
 * @param snapshots newest first
 * @param readAt when the servers were read; a later snapshot is ahead of them without any loss
 */
export function snapshotsToRestore(snapshots: readonly StoredSnapshot[], readAt: number): SnapshotSummary[] {
  const past = ownSnapshots(snapshots).filter(({ takenAt }) => Date.parse(takenAt) <= readAt);
  const needed = [...groupBy(past, ({ datacenter }) => datacenter).values()].flatMap((own) =>
    own.filter((one, at) => {
      const [later, earlier] = [own[at - 1], own[at + 1]];
      if (later === undefined || earlier === undefined) return true;
      return !([later, one, earlier].every(isOrdinary) && continues(later, one) && continues(one, earlier));
    }),
  );
  return needed
    .toSorted((a, b) => b.takenAt.localeCompare(a.takenAt))
    .slice(0, MAX_SNAPSHOTS)
    .map(summaryOf);
}
