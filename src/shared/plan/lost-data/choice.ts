/** Chooses the snapshot to restore after a loss of data. Plans, `status`, `doctor` and the window all take it from here. */

import { type FolderFacts, timeOfArchive } from '../../probes/snapshot-folder.js';
import { CLOCK_SLACK_MS, type SnapshotSummary } from '../../probes/snapshot-summary.js';

/** A folder of the cluster's own snapshots. */
export interface HostFolder extends FolderFacts {
  readonly host: string;
}

/** The snapshots of a datacenter, and what its hosts record about them. */
export interface Copies {
  /** Those on the servers' hosts. */
  readonly folders: readonly HostFolder[];
  /** Those on this computer. */
  readonly here: readonly SnapshotSummary[];
  /** ID of the present deployment. */
  readonly lineage: string | undefined;
  /** When each host saw Raftyard's last restore of the datacenter, ISO 8601. */
  readonly restores: readonly string[];
}

/** What is known about the servers that run now. */
export interface Present {
  /** Their highest Raft index; 0 if they cannot have saved any snapshot. */
  readonly index: number;
  /** Their node IDs; empty unless all are known. */
  readonly ids: readonly string[];
}

/** A snapshot by the name that `snapshot restore` takes. */
export interface Candidate extends Omit<SnapshotSummary, 'datacenter'> {
  /** Absent for one on this computer. */
  readonly host?: string;
  /** It may also be of the cluster that started empty. */
  readonly unsure?: true;
}

const byTime = (a: Candidate, b: Candidate): number => a.takenAt.localeCompare(b.takenAt);

const onHosts = (folders: readonly HostFolder[]) =>
  folders.flatMap(({ host, archives }) =>
    archives.map(({ file, beforeLoss, ...rest }) => ({
      ...rest,
      ...(beforeLoss && { beforeLoss }),
      host,
      name: `${host}:${file}`,
      takenAt: timeOfArchive(file),
    })),
  );

/** Returns the snapshots that are neither damaged nor dated in the future, oldest first. */
const timelineOf = ({ folders, here }: Copies): Candidate[] =>
  [...onHosts(folders).filter(({ index, future }) => index > 0 && !future), ...here].toSorted(byTime);

const lastOf = (times: readonly string[]): string => times.toSorted().at(-1) ?? '';

const areApart = (a: readonly string[] = [], b: readonly string[] = []): boolean =>
  a.length > 0 && b.length > 0 && !a.some((id) => b.includes(id));

/** A Raft index never goes back, not even in a restore. */
const isAhead = ({ index = 0 }: Candidate, present: Present): boolean =>
  present.index === 0 || index > present.index;

/** Returns whether the data of a snapshot was lost before the next one: no server remained, or the index went back. */
function endsBefore(one: Candidate, next: Candidate): boolean {
  if (areApart(one.servers, next.servers)) return true;
  const [before, after] = [one.index ?? 0, next.index ?? Number.POSITIVE_INFINITY];
  // Two machines that save at about the same time can date their snapshots in the wrong order.
  const isClose =
    one.host !== next.host && Date.parse(next.takenAt) - Date.parse(one.takenAt) < CLOCK_SLACK_MS;
  return after < (isClose ? before / 2 : before);
}

/** A copy of a host's archive has that host's mark, which says nothing about the other snapshots on this computer. */
const isLastOfItsPlace = ({ beforeLoss, reason }: Candidate): boolean =>
  beforeLoss === true && reason !== 'scheduled' && reason !== 'last-copy';

/** Returns the snapshot with the most writes. Without both indexes, the time decides. */
const furthest = (snapshots: readonly Candidate[]): Candidate | undefined =>
  snapshots.toSorted((a, b) => (b.index && a.index && b.index - a.index) || byTime(b, a))[0];

/** Returns the last snapshot of one cluster's data if that was lost, and a later one if that may be of the same data. */
function lastOfData(run: readonly Candidate[], hasEnded: boolean, present: Present): Candidate[] {
  const isLost = (one: Candidate): boolean =>
    hasEnded || one.beforeLoss === true || isAhead(one, present) || areApart(one.servers, present.ids);
  const sure = furthest(run.slice(0, run.findLastIndex(isLost) + 1));
  const last = furthest(run);
  if (sure === undefined || last === undefined) return [];
  return last === sure ? [sure] : [sure, { ...last, unsure: true }];
}

/** Divides a timeline at each loss, and returns the last snapshots of the lost parts. */
function lastOfEachLoss(timeline: readonly Candidate[], present: Present): Candidate[] {
  const found: Candidate[] = [];
  let run: Candidate[] = [];
  for (const [at, one] of timeline.entries()) {
    run.push(one);
    const next = timeline[at + 1];
    const hasEnded = next !== undefined && endsBefore(one, next);
    const followsMark = run.some((earlier) => isLastOfItsPlace(earlier) && earlier.host === next?.host);
    if (next !== undefined && !hasEnded && !followsMark) continue;
    found.push(...lastOfData(run, hasEnded, present));
    run = [];
  }
  return found;
}

/**
 * Returns the newest snapshot of the data that a datacenter has lost, and none of the cluster that started empty. If the snapshots do not
 * show which one that is, returns all that may be it, newest first.
 */
export function snapshotsToOffer(copies: Copies, present: Present): Candidate[] {
  const all = timelineOf(copies);
  const restoredAt = lastOf(copies.restores);
  // The user wanted to replace the state from before a restore.
  const wanted = all.filter(({ reason }) => reason !== 'before-restore');
  const own = wanted.filter(({ lineage = copies.lineage }) => lineage === (copies.lineage ?? lineage));
  for (const timeline of [own.filter(({ takenAt }) => takenAt > restoredAt), own, wanted]) {
    const found = lastOfEachLoss(
      timeline.filter(({ stale }) => !stale),
      present,
    );
    // A stale snapshot may have later writes, or those of a server that had diverged.
    const stale = furthest(timeline.filter((one) => one.stale && isAhead(one, present)));
    if (stale !== undefined && furthest([...found, stale]) === stale) found.push(stale);
    if (found.length > 0) return found.toSorted(byTime).reverse();
  }
  // One that is damaged, or dated in the future, is the last choice.
  return [...onHosts(copies.folders), ...all]
    .filter((one) => isAhead(one, present))
    .toSorted(byTime)
    .slice(-1);
}

/**
 * Returns whether a snapshot is marked as the last one from before a loss, and the servers have not got it back. They soon pass the index of
 * a young cluster, so until the next snapshot, the lack of a restore counts too.
 */
export function hasUnrestoredMark(copies: Copies, present: Present): boolean {
  const restoredAt = lastOf(copies.restores);
  const all = timelineOf(copies);
  const isNewest = (one: Candidate): boolean =>
    one === all.findLast(({ host }) => one.host === undefined || host === one.host);
  return all.some(
    (one) =>
      one.beforeLoss &&
      one.takenAt > restoredAt &&
      (one.host !== undefined || (one.lineage !== undefined && one.lineage === copies.lineage)) &&
      (isAhead(one, present) || isNewest(one)),
  );
}

/** Returns whether the user agreed to give up the data of a safety snapshot. A change that left none of its servers may have removed them. */
const wasGivenUp = ({ reason, servers }: Candidate, present: Present): boolean =>
  reason === 'before-destroy' ||
  reason === 'before-recovery' ||
  (reason === 'before-change' && areApart(servers, present.ids));

/** Returns this computer's snapshots that the running servers must continue, oldest first. */
export function continuedHere({ here, lineage, restores }: Copies, present: Present): Candidate[] {
  const own = here.filter((one) => lineage !== undefined && one.lineage === lineage);
  const since = lastOf([...restores, ...own.flatMap((one) => (wasGivenUp(one, present) ? one.takenAt : []))]);
  return own.filter(({ stale, takenAt }) => !stale && takenAt > since).toSorted(byTime);
}
