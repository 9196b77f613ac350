/** Source of the safety snapshot that a plan saves before it deletes a server's data. */

/** A running server. The document may no longer have it, or have it on another host. */
export interface RunningServer {
  readonly node: string;
  readonly host: string;
  readonly container: string;
  readonly datacenter: string;
}

export interface SnapshotSource {
  readonly server: RunningServer;
  /** Server of the primary datacenter that forwards the request: no other one receives the management token. */
  readonly through?: RunningServer;
  /** The server has no leader, so the snapshot contains its local state. */
  readonly stale: boolean;
  /** The server is not part of the running datacenter, and its state may have diverged. */
  readonly diverged: boolean;
}

/** Why a responding server provides no snapshot. */
export type SnapshotRefusal = 'token-rejected' | 'no-forwarding' | 'no-state' | 'servers-changed';

/** Local information on whether snapshots can be saved. */
export interface SnapshotAccess {
  /** The management token is available. */
  readonly token: boolean;
  /** By the name of the server's host. */
  readonly refused: Readonly<Record<string, SnapshotRefusal>>;
}

/** Copies a server's data directory to this computer, in place of a snapshot. A running server is paused meanwhile. */
export interface DataBackupAction {
  readonly kind: 'data-backup';
  readonly datacenter: string;
  /** Name of the server. */
  readonly server: string;
  /** Location of the data: mounted in a container, or in a volume whose container is gone. */
  readonly data: { readonly container: string; readonly mountedAt: string } | { readonly volume: string };
}
