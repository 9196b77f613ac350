/** What tells one snapshot from another, in the same words everywhere. */

import { CLOCK_SLACK_MS } from '../probes/snapshot-summary.js';
import {
  exactTimeText,
  format,
  type Language,
  type Message,
  msg,
  numberText,
  plural,
  type Text,
} from '../text/index.js';
import type { SnapshotContent, StoredSnapshot } from './types.js';

const REASONS = {
  manual: msg`Manual{#snapshot}`,
  scheduled: msg`Scheduled{#snapshot}`,
  'before-restore': msg`Before restore`,
  'before-upgrade': msg`Before upgrade`,
  'before-destroy': msg`Before destroy`,
  'before-recovery': msg`Before recovery`,
  'before-adoption': msg`Before adoption`,
  'before-change': msg`Before server change`,
  'last-copy': msg`Last copy from a host`,
};

export type SnapshotReason = keyof typeof REASONS;

export const STALE_NOTE = msg`This snapshot is stale: no leader confirmed it, so it may lack the last writes.`;

export const OTHER_CLUSTER_MARK = msg`another cluster{#snapshot}`;

/** Returns whether a wrong clock has dated a snapshot. */
export const isInFuture = ({ takenAt }: Pick<StoredSnapshot, 'takenAt'>, now: number): boolean =>
  Date.parse(takenAt) > now + CLOCK_SLACK_MS;

/** Sorts snapshots, newest first. Those that are dated in the future come last, so that they hide no other. */
export const newestFirst = (snapshots: readonly StoredSnapshot[], now: number): StoredSnapshot[] =>
  snapshots.toSorted(
    (a, b) => Number(isInFuture(a, now)) - Number(isInFuture(b, now)) || b.takenAt.localeCompare(a.takenAt),
  );

/** Leaves out the snapshots of other clusters that the document's address has led to. */
export const ownSnapshots = (snapshots: readonly StoredSnapshot[]): StoredSnapshot[] =>
  snapshots.filter(({ otherCluster }) => otherCluster !== true);

/** Returns why a snapshot was saved. A reason from a newer Raftyard is shown as recorded. */
export const reasonText = ({
  reason,
  beforeLoss,
}: Pick<StoredSnapshot, 'reason' | 'beforeLoss'>): Text | undefined =>
  beforeLoss
    ? msg`Before data loss`
    : (Object.entries(REASONS).find(([name]) => name === reason)?.[1] ?? reason);

/** Returns the number of keys in an archive; undefined if its state has an unknown form. */
export const keyCountOf = ({ records }: Pick<SnapshotContent, 'records'>): number | undefined =>
  records === null ? undefined : (records['KVS'] ?? 0);

export const keyCountText = (count: number, language: Language): Message =>
  plural(count, msg`1 key`, msg`${numberText(count, language)} keys`);

/** Returns one line for a snapshot, such as `Mar 4, 2026, 17:05:09 · Before restore · stale · 12 keys · this computer`. */
export function snapshotLabel(
  snapshot: Pick<
    StoredSnapshot,
    'takenAt' | 'reason' | 'beforeLoss' | 'stale' | 'keyCount' | 'host' | 'otherCluster'
  >,
  language: Language,
): string {
  const { takenAt, stale, keyCount, host, otherCluster } = snapshot;
  return [
    exactTimeText(takenAt, language),
    otherCluster && OTHER_CLUSTER_MARK,
    reasonText(snapshot),
    stale ? msg`stale{#snapshot}` : undefined,
    keyCount === undefined ? undefined : keyCountText(keyCount, language),
    host ?? msg`this computer`,
  ]
    .flatMap((part) => (part === undefined ? [] : format(part, language)))
    .join(' · ');
}

/**
 * Returns the snapshot to offer for a restore. A stale one may lack writes, and one from before a restore has the state that the user
 * wanted to replace, so these are offered only if there is no other. Another cluster's is never offered.
 * @param snapshots newest first
 */
export function snapshotToOffer(snapshots: readonly StoredSnapshot[]): StoredSnapshot | undefined {
  const own = ownSnapshots(snapshots);
  return own.find(({ stale, reason }) => !stale && reason !== 'before-restore') ?? own[0];
}
