/** Prunes the snapshots on this computer, by the same rules as the hosts' timers. */

import type { StoredSnapshot } from '../../../shared/snapshots/index.js';
import { ownSnapshots } from '../../../shared/snapshots/label.js';
import { acceptedCluster, type RecordedCluster } from '../cluster-identities.js';
import { amendRecord, deleteSnapshot, listSnapshots } from './index.js';
import { haveSameOrigin, haveSameServers, serverIdsOf } from './origin.js';

/** Returns whether the data of a snapshot was lost before a later one: the Raft index went back, or no server remained. */
function isLoss(before: StoredSnapshot, after: StoredSnapshot, known: RecordedCluster | null): boolean {
  // A stale snapshot may come from a server that lags.
  if (after.index < before.index && !after.stale) return true;
  return serverIdsOf(before).length > 0 && !haveSameServers(before, after, known);
}

/**
 * Returns the last snapshot from before each loss. The new one must confirm the loss, because a wrong clock can mix up the others.
 * @param earlier newest first
 */
const beforeLosses = (
  earlier: readonly StoredSnapshot[],
  saved: StoredSnapshot,
  known: RecordedCluster | null,
): StoredSnapshot[] =>
  earlier.filter(
    (one, at) =>
      one.beforeLoss || (isLoss(one, earlier[at - 1] ?? saved, known) && isLoss(one, saved, known)),
  );

/**
 * Deletes all but the latest snapshots of a datacenter, and those from before a loss of data. These are neither counted nor deleted: the
 * snapshots of other deployments with the same ID, those that are dated in the future, the last copies from a host's deleted folder, and
 * those with a damaged record, whose origin is unknown.
 * @param saved the snapshot that was just saved, which always stays
 * @returns the paths of the deleted ones
 */
export async function pruneSnapshots(saved: StoredSnapshot, keep: number): Promise<readonly string[]> {
  const now = Date.now();
  const known = acceptedCluster(saved.cluster.id);
  const earlier = ownSnapshots(await listSnapshots(saved.cluster.id)).filter(
    (one) =>
      one.path !== saved.path &&
      one.reason !== 'last-copy' &&
      Date.parse(one.takenAt) <= now &&
      haveSameOrigin(one, saved, known),
  );
  const spared = beforeLosses(earlier, saved, known);
  for (const { path, beforeLoss } of spared) if (!beforeLoss) await amendRecord(path, { beforeLoss: true });
  // Of more than three from before losses, the oldest and the two newest stay.
  const old = [...earlier.filter((one) => !spared.includes(one)).slice(keep - 1), ...spared.slice(2, -1)];
  for (const { path } of old) await deleteSnapshot(path);
  return old.map(({ path }) => path);
}
