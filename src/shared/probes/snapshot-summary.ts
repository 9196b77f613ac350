/** What the advice after a loss of data knows about the snapshots on this computer. */

/** A host's clock may be a little ahead of this computer's. */
export const CLOCK_SLACK_MS = 10 * 60_000;

/** The fields come from a snapshot's record. Reports of earlier releases have only the first three. */
export interface SnapshotSummary {
  readonly datacenter: string;
  readonly name: string;
  readonly takenAt: string;
  readonly lineage?: string;
  readonly reason?: string;
  readonly beforeLoss?: true;
  readonly keyCount?: number;
  readonly index?: number;
  /** IDs of its servers. */
  readonly servers?: readonly string[];
  readonly stale?: boolean;
}
