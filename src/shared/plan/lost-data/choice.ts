/**
 * Chooses the snapshot to restore after a loss of data. Plans, `status`, `doctor` and the window all take it from here.
 *
 * The newest snapshot is often the wrong one, because the cluster that started empty saves snapshots too. So the timeline is divided into
 * periods, each of which ends with a loss, and the last snapshot of each lost period is a candidate:
 *
 *   Mon 03:00  docker01        index 480  ┐
 *   Mon 15:00  this computer   index 510  │ first period: the data that the user wants back
 *   Tue 03:00  docker01        index 530  ┘ ← its last snapshot
 *   Tue 09:00  the data is lost
 *   Wed 03:00  docker01        index  20    second period: the index went back
 *   now        the servers     index  25    they continue it, so it is not lost
 *
 * Tuesday's snapshot is the only candidate, and is named. Raftyard names none in these variations:
 *
 * - The data is lost again on Wednesday. Both periods are lost, so there are two candidates.
 * - The user restored Monday's snapshot on Tuesday at 08:00. The lost data then has no snapshot of its own, and Tuesday's has the state
 *   that the user rolled back. No record says which one was restored, so all are listed.
 * - The folder of docker01 cannot be read. Monday's snapshot on this computer would only seem to be the last.
 */

import {
  archivesIn,
  byTime,
  type Candidate,
  type Copies,
  hasUnread,
  indexWentBack,
  isDamaged,
  latestOf,
  shareNoServer,
  timelineOf,
  type UnreadFolders,
  wasLostBetween,
} from './timeline.js';

/** What is known about the servers that run now. */
export interface Present {
  /** Their highest Raft index; 0 if they cannot have saved any snapshot. */
  readonly index: number;
  /** Their node IDs; empty unless all are known. */
  readonly ids: readonly string[];
}

export interface Offer {
  /** The readable snapshots that may be the last one of the lost data, newest first. */
  readonly candidates: readonly Candidate[];
  readonly unread: UnreadFolders;
  /** Names of the damaged archives that are newer than all candidates. */
  readonly damaged: readonly string[];
}

/** Consecutive snapshots with no sign of a loss between them. */
interface Period {
  /** Oldest first. */
  readonly snapshots: Candidate[];
  /** The next snapshot proves that the data was lost. */
  endsWithLoss: boolean;
}

/** More would not be read. `snapshot list` has the rest. */
const MAX_LISTED = 10;

const asUnsure = (snapshot: Candidate): Candidate => ({ ...snapshot, unsure: true });

/** Such a snapshot has the state that the user wanted to replace. */
const isFromBeforeRestore = ({ reason }: Candidate): boolean => reason === 'before-restore';

/** Returns whether the running servers lack writes that a snapshot has. */
const isAhead = ({ index = 0 }: Candidate, present: Present): boolean =>
  present.index === 0 || index > present.index;

const isProvenLost = (snapshot: Candidate, present: Present): boolean =>
  snapshot.beforeLoss === true || isAhead(snapshot, present) || shareNoServer(snapshot.servers, present.ids);

/** Returns whether a mark says that the next snapshot in the same place is from after a loss. */
function isLastOfItsPlace({ beforeLoss, reason }: Candidate): boolean {
  // A download has its host's mark, which says nothing about the other snapshots on this computer.
  const isDownload = reason === 'scheduled' || reason === 'last-copy';
  return beforeLoss === true && !isDownload;
}

/** Without both indexes, or with equal ones, the time decides. */
function withMostWrites(snapshots: readonly Candidate[]): Candidate | undefined {
  const byIndex = (a: Candidate, b: Candidate): number => (a.index && b.index ? a.index - b.index : 0);
  return snapshots.toSorted((a, b) => byIndex(b, a) || byTime(b, a))[0];
}

function periodsOf(timeline: readonly Candidate[]): Period[] {
  const periods: Period[] = [];
  for (const snapshot of timeline) {
    const period = periods.at(-1);
    const previous = period?.snapshots.at(-1);
    const followsLoss = previous !== undefined && wasLostBetween(previous, snapshot);
    // A new cluster with the same node IDs can pass the index of a young one. Then only a mark shows the loss.
    const followsMark = period?.snapshots.some(
      (earlier) => earlier.host === snapshot.host && isLastOfItsPlace(earlier),
    );
    if (period !== undefined) period.endsWithLoss = followsLoss;
    if (period === undefined || followsLoss || followsMark)
      periods.push({ snapshots: [snapshot], endsWithLoss: false });
    else period.snapshots.push(snapshot);
  }
  return periods;
}

/** Returns the last snapshot of a period that is proven to be lost, and others that may be the last of the data. */
function lastSnapshotsBeforeLoss({ snapshots, endsWithLoss }: Period, present: Present): Candidate[] {
  const lastLostAt = snapshots.findLastIndex((snapshot) => endsWithLoss || isProvenLost(snapshot, present));
  const lastLost = withMostWrites(snapshots.slice(0, lastLostAt + 1));
  const last = withMostWrites(snapshots);
  if (lastLost === undefined || last === undefined) return [];
  // Only an empty start marks a snapshot here, and it marks those on the hosts too. What came after them may be of a second loss.
  const wasStartedEmpty = snapshots.some(
    (snapshot) => snapshot.host === undefined && isLastOfItsPlace(snapshot),
  );
  const lastMarked = wasStartedEmpty
    ? withMostWrites(snapshots.filter(({ beforeLoss }) => beforeLoss))
    : undefined;
  const proven = new Set([lastMarked ?? lastLost, lastLost]);
  return proven.has(last) ? [...proven] : [...proven, asUnsure(last)];
}

/** Returns the last snapshots of the lost periods of a timeline, oldest first. */
function lastSnapshotsOfLostData(timeline: readonly Candidate[], present: Present): Candidate[] {
  const consistent = timeline.filter(({ stale }) => !stale);
  const found = periodsOf(consistent).flatMap((period) => lastSnapshotsBeforeLoss(period, present));
  // A stale snapshot may have later writes, or those of a server that had diverged.
  const stale = withMostWrites(timeline.filter((snapshot) => snapshot.stale && isAhead(snapshot, present)));
  const staleHasMoreWrites = stale !== undefined && withMostWrites([...found, stale]) === stale;
  return (staleHasMoreWrites ? [...found, stale] : found).toSorted(byTime);
}

/** Returns the present deployment's snapshots. A host's archives, and the records of earlier releases, name no deployment. */
function ofThisDeployment(timeline: readonly Candidate[], { lineage }: Copies): Candidate[] {
  if (lineage === undefined) return [...timeline];
  return timeline.filter((snapshot) => snapshot.lineage === undefined || snapshot.lineage === lineage);
}

/**
 * Returns whether a restore may have put data in place that was lost before any snapshot had it.
 * @param last the last snapshot of the first lost period since the recorded restore
 */
function mayLackRestoredData(own: readonly Candidate[], last: Candidate, restoredAt: string): boolean {
  // The safety snapshot of a restore shows it even if the hosts have lost their record.
  const wasReplaced = own.some(
    (later) => isFromBeforeRestore(later) && later.takenAt > last.takenAt && !wasLostBetween(last, later),
  );
  // Restored data continues at the index of its snapshot, or higher.
  const mayBeOfEmptyCluster = own.some(
    (earlier) => earlier.takenAt <= restoredAt && indexWentBack(earlier, last),
  );
  return wasReplaced || mayBeOfEmptyCluster;
}

/** Returns the snapshots that could have the lost data although nothing proves it, oldest first. */
function guessesFor(copies: Copies, present: Present, proven: readonly Candidate[]): Candidate[] {
  const restoredAt = latestOf(copies.restores);
  const intact = archivesIn(copies.folders).filter((archive) => !isDamaged(archive));
  const all = [...intact, ...copies.here].toSorted(byTime);
  const mayHaveBeenRestored = ({ takenAt }: Candidate): boolean => takenAt <= restoredAt;
  const isFound = ({ name }: Candidate): boolean => proven.some((snapshot) => snapshot.name === name);
  const possible = all.filter(
    (snapshot) => mayHaveBeenRestored(snapshot) || isProvenLost(snapshot, present) || isFound(snapshot),
  );
  const wanted = possible.filter((snapshot) => !isFromBeforeRestore(snapshot));
  return (wanted.length > 0 ? wanted : possible).slice(-MAX_LISTED).map(asUnsure);
}

/** Returns the snapshots that may be the last one of the data that a datacenter has lost. */
export function snapshotsToOffer(copies: Copies, present: Present): Offer {
  const restoredAt = latestOf(copies.restores);
  const own = ofThisDeployment(timelineOf(copies), copies);
  const sinceRestore = own.filter(
    (snapshot) => snapshot.takenAt > restoredAt && !isFromBeforeRestore(snapshot),
  );
  const found = lastSnapshotsOfLostData(sinceRestore, present);
  const [first] = found;
  const hasOwnSnapshot = first !== undefined && !mayLackRestoredData(own, first, restoredAt);
  const candidates = hasOwnSnapshot ? found : guessesFor(copies, present, found);
  const newestAt = latestOf(candidates.map(({ takenAt }) => takenAt));
  const damaged = archivesIn(copies.folders).filter(
    (archive) => isDamaged(archive) && archive.takenAt > newestAt,
  );
  return {
    candidates: candidates.toReversed(),
    unread: copies.unread,
    damaged: damaged.map(({ name }) => name),
  };
}

/** Returns the snapshot to restore, if there is no doubt about it. */
export function namedIn({ candidates, unread }: Offer): Candidate | undefined {
  const [newest] = candidates;
  const isBeyondDoubt = candidates.length === 1 && !newest?.unsure && !hasUnread(unread);
  return isBeyondDoubt ? newest : undefined;
}

/**
 * Returns whether a snapshot is marked as the last one from before a loss, and the servers have not got it back. They soon pass the index of
 * a young cluster, so until the next snapshot, the lack of a restore counts too.
 */
export function hasUnrestoredMark(copies: Copies, present: Present): boolean {
  const restoredAt = latestOf(copies.restores);
  const timeline = timelineOf(copies);
  return timeline.some((snapshot) => {
    const isMarkedSinceRestore = snapshot.beforeLoss && snapshot.takenAt > restoredAt;
    const isOnHost = snapshot.host !== undefined;
    const isOfThisDeployment = isOnHost || hasLineageOf(copies, snapshot);
    const rivals = isOnHost ? timeline.filter(({ host }) => host === snapshot.host) : timeline;
    const isNewest = snapshot === rivals.at(-1);
    return isMarkedSinceRestore && isOfThisDeployment && (isAhead(snapshot, present) || isNewest);
  });
}

const hasLineageOf = ({ lineage }: Copies, snapshot: Candidate): boolean =>
  lineage !== undefined && snapshot.lineage === lineage;

/** Returns whether the user agreed to give up the data of a safety snapshot. */
function wasGivenUp({ reason, servers }: Candidate, present: Present): boolean {
  const changeRemovedAllServers = reason === 'before-change' && shareNoServer(servers, present.ids);
  return reason === 'before-destroy' || reason === 'before-recovery' || changeRemovedAllServers;
}

/** Returns this computer's snapshots that the running servers must continue, oldest first. */
export function continuedHere(copies: Copies, present: Present): Candidate[] {
  const own = copies.here.filter((snapshot) => hasLineageOf(copies, snapshot));
  const givenUp = own.filter((snapshot) => wasGivenUp(snapshot, present));
  const since = latestOf([...copies.restores, ...givenUp.map(({ takenAt }) => takenAt)]);
  return own.filter(({ stale, takenAt }) => !stale && takenAt > since).toSorted(byTime);
}
