/** When a file system counts as full, or nearly so. Preflight, status, adoption and doctor all use these limits. */

/** A file system rejects writes before its last block is used. */
const LEAST_KIB = 256;
/** Consul and Raftyard write each file under a temporary name first, and a Raft snapshot takes several. */
const LEAST_INODES = 16;

/** A value is absent if the file system has no such limit. */
export interface FreeSpace {
  /** KiB */
  readonly free?: number | undefined;
  readonly freeInodes?: number | undefined;
}

export const lacksInodes = ({ freeInodes = LEAST_INODES }: FreeSpace): boolean => freeInodes < LEAST_INODES;

export const isDiskFull = (space: FreeSpace): boolean =>
  (space.free ?? LEAST_KIB) < LEAST_KIB || lacksInodes(space);

/** What an agent needs for a start, as in the watchdog's `safe-start.sh`. A start on a full disk can damage a server's data. */
export const ROOM_TO_START = { kib: 10 * 1024, inodes: 100 } as const;

const LOW_KIB = 1024 ** 2;
/** One image can have thousands of files. */
const LOW_INODES = 10_000;

/** Returns whether a file system will soon be full. */
export const isDiskLow = ({ free = LOW_KIB, freeInodes = LOW_INODES }: FreeSpace): boolean =>
  free < LOW_KIB || freeInodes < LOW_INODES;
