/** Puts the snapshots of a datacenter in order, and tells from two of them whether its data was lost in between. */

import { type FolderFacts, timeOfArchive } from '../../probes/snapshot-folder.js';
import { CLOCK_SLACK_MS, type SnapshotSummary } from '../../probes/snapshot-summary.js';
import type { Text } from '../../text/index.js';

/** A folder of the cluster's own snapshots. */
export interface HostFolder extends FolderFacts {
  readonly host: string;
}

/** The folders that could not be read. Any of them may have the newest snapshot. */
export interface UnreadFolders {
  /** Hosts on which the login may not read the folder. */
  readonly needRoot: readonly string[];
  /** Hosts that could not be read at all. */
  readonly silent: readonly string[];
  /** Why the folder on this computer, or a record in it, could not be read. */
  readonly here?: Text | undefined;
}

export const hasUnread = ({ needRoot, silent, here }: UnreadFolders): boolean =>
  needRoot.length > 0 || silent.length > 0 || here !== undefined;

/** The snapshots of a datacenter, and what its hosts record about them. */
export interface Copies {
  /** Those on the servers' hosts. */
  readonly folders: readonly HostFolder[];
  /** Those on this computer. */
  readonly here: readonly SnapshotSummary[];
  readonly unread: UnreadFolders;
  /** ID of the present deployment. */
  readonly lineage: string | undefined;
  /** When each host saw Raftyard's last restore of the datacenter, ISO 8601. */
  readonly restores: readonly string[];
}

/** A snapshot by the name that `snapshot restore` takes. */
export interface Candidate extends Omit<SnapshotSummary, 'datacenter'> {
  /** Absent for one on this computer. */
  readonly host?: string;
  /** Nothing proves that it is of the lost data. */
  readonly unsure?: true;
}

export const byTime = (a: Candidate, b: Candidate): number => a.takenAt.localeCompare(b.takenAt);

/** Returns the latest of some times in ISO 8601; without any, a text that sorts before all times. */
export const latestOf = (times: readonly string[]): string => times.toSorted().at(-1) ?? '';

export const archivesIn = (folders: readonly HostFolder[]) =>
  folders.flatMap(({ host, archives }) =>
    archives.map(({ file, beforeLoss, ...rest }) => ({
      ...rest,
      ...(beforeLoss && { beforeLoss }),
      host,
      name: `${host}:${file}`,
      takenAt: timeOfArchive(file),
    })),
  );

export const isDamaged = ({ index }: Candidate): boolean => index === 0;

/** Returns the snapshots that are neither damaged nor dated in the future, oldest first. */
export function timelineOf({ folders, here }: Copies): Candidate[] {
  const usable = archivesIn(folders).filter((archive) => !isDamaged(archive) && !archive.future);
  return [...usable, ...here].toSorted(byTime);
}

/** Returns whether two lists of node IDs are both known, and have none in common. */
export const shareNoServer = (a: readonly string[] = [], b: readonly string[] = []): boolean =>
  a.length > 0 && b.length > 0 && !a.some((id) => b.includes(id));

/** A new cluster counts from 1, so minutes after a loss it has far less than this share of the old index. */
const RESTARTED_INDEX_SHARE = 0.5;

/** Two machines that save at about the same time can date their snapshots in the wrong order. */
const mayBeMisordered = (earlier: Candidate, later: Candidate): boolean =>
  earlier.host !== later.host && Date.parse(later.takenAt) - Date.parse(earlier.takenAt) < CLOCK_SLACK_MS;

/** A cluster's Raft index never goes back, not even in a restore. */
export function indexWentBack(earlier: Candidate, later: Candidate): boolean {
  if (earlier.index === undefined || later.index === undefined) return false;
  if (!mayBeMisordered(earlier, later)) return later.index < earlier.index;
  // Clocks differ, so a slightly lower index may only be an earlier snapshot.
  return later.index < earlier.index * RESTARTED_INDEX_SHARE;
}

export const wasLostBetween = (earlier: Candidate, later: Candidate): boolean =>
  shareNoServer(earlier.servers, later.servers) || indexWentBack(earlier, later);
