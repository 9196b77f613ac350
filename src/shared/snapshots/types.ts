/** Metadata from the archive itself, read while its checksums are verified. */
import type { Gap } from '../reading.js';
import type { Pending } from '../settled/pending.js';
import type { Message } from '../text/index.js';
export interface SnapshotContent {
  /** Raft index of the last change in it. */
  readonly index: number;
  readonly term: number;
  /** Size of the state, uncompressed, in bytes. */
  readonly stateSize: number;
  /** Servers in the Raft configuration. */
  readonly servers: readonly { readonly id: string; readonly address: string }[];
  /** Number of records by Consul's names of their types; null if this Consul writes an unknown form. */
  readonly records: Readonly<Record<string, number>> | null;
  /** Number of instances of each service. */
  readonly services: Readonly<Record<string, number>>;
  /** Service mesh CA provider: `consul`, `vault`, …; absent without a mesh. */
  readonly caProvider?: string;
}

/** The last time that a snapshot was restored on practice hosts. */
export interface DrillRecord {
  /** ISO 8601. */
  readonly at: string;
  /** Version of the Consul that restored it. */
  readonly consul: string;
  /** Whether all data was restored. */
  readonly good: boolean;
}

/** Metadata that a restore needs in addition to the archive. Stored in a file next to it; contains no secrets. */
export interface SnapshotRecord {
  readonly cluster: { readonly id: string; readonly name: string };
  /** ID of the deployment that it was taken from; absent if the hosts recorded none. */
  readonly lineage?: string;
  readonly datacenter: string;
  /** ISO 8601. */
  readonly takenAt: string;
  /** Version of the Consul that wrote it; empty if it is not known. */
  readonly consul: string;
  /** Taken from one server's own state, without a leader. */
  readonly stale: boolean;
  /** Why it was saved: `manual`, `scheduled`, `before-restore`, `before-upgrade`, …; absent in records of earlier versions. */
  readonly reason?: string;
  /** It is the last one from before a loss of data, so pruning spares it. */
  readonly beforeLoss?: true;
  /** Number of keys in its KV store; absent if they were not counted, as on a host. */
  readonly keyCount?: number;
  readonly index: number;
  /** Agents of the datacenter. New machines can get the earlier ids. */
  readonly nodes: readonly {
    readonly name: string;
    readonly id: string;
    readonly address: string;
    readonly server: boolean;
  }[];
  /** For a cluster that is connected by address: the node IDs in the archive's Raft configuration. */
  readonly serverIds?: readonly string[];
  /** Public accessor ID of the management token that is valid in the archive; absent without ACLs. */
  readonly managementToken?: string;
  /** Names of the secrets that the cluster had; absent if the store was locked, or is unknown. Their values are in its recovery kit. */
  readonly keys?: readonly string[];
  /** The topology document. */
  readonly document: string;
  /** Absent: never restored in a drill. */
  readonly drill?: DrillRecord;
}

/** A snapshot in the store of this computer, or on a host. */
export interface StoredSnapshot extends Omit<SnapshotRecord, 'document'> {
  /** Set if it was saved while the document's address led to another cluster than the accepted one. */
  readonly otherCluster?: true;
  /** Host that saved it and has it; absent: this computer. */
  readonly host?: string;
  /** File name in the store; `host:file` on a host. */
  readonly name: string;
  readonly path: string;
  /** Size of the archive in bytes. */
  readonly size: number;
}

export interface FoundSnapshots {
  /** Newest first. */
  readonly snapshots: readonly StoredSnapshot[];
  /** Hosts that could not be queried. */
  readonly unread: readonly string[];
  /** Why snapshots on this computer may be missing. */
  readonly gap?: Gap | undefined;
}

/** A snapshot that was verified when it was saved. */
export type SavedSnapshot = StoredSnapshot & SnapshotContent;

/** The server that receives the archive. */
export interface Receiver {
  readonly node: string;
  readonly host: string;
  readonly address: string;
  /** Empty if it is not known. */
  readonly hostKey: string;
}

/** An ACL token, without its secret. */
export interface NamedToken {
  readonly accessor: string;
  readonly description: string;
  /** It may change ACLs, the Raft configuration or the keyrings. */
  readonly privileged: boolean;
}

/** Credentials that are in a snapshot, but no longer in the cluster. Privileged tokens come first. */
export interface OldCredentials {
  /** Raftyard's tokens, which the restore revokes again; null if unknown. */
  readonly replacedTokens: readonly NamedToken[] | null;
  /** Tokens on the cluster's list of revoked ones, whoever created them; the restore revokes them again. Absent if there are none. */
  readonly revokedTokens?: readonly NamedToken[];
  /** Users' tokens that were provably deleted after the snapshot; the restore deletes them again. Absent if there are none. */
  readonly deletedTokens?: readonly NamedToken[];
  /** Tokens that become valid again; null if unknown. */
  readonly otherTokens: readonly NamedToken[] | null;
  /** ID of a Connect CA root that becomes active again; null if there is none, or if `unknown` says so. */
  readonly connectRoot: string | null;
  /** What could not be compared, and why. */
  readonly unknown: readonly Message[];
}

/** A restore that has passed all checks. */
export interface PlannedRestore {
  readonly archive: string;
  readonly datacenter: string;
  /** Version that the cluster runs. */
  readonly consul: string;
  readonly content: SnapshotContent;
  /** null if Raftyard did not save the archive. */
  readonly record: SnapshotRecord | null;
  /** To be confirmed; null at an address, and if Raftyard owns the tokens: only hosts that have its secrets receive the archive then. */
  readonly to: Receiver | null;
  /** Whether the archive may lack the user's token; absent without ACLs, and if Raftyard owns the tokens. */
  readonly mayLoseToken?: boolean;
  /** For a cluster that is connected by address: the archive is not of the cluster that answers. */
  readonly otherCluster?: boolean;
  /** It finishes an interrupted restore, of the same snapshot or of another one. */
  readonly finishes?: 'same' | 'other';
  readonly oldCredentials: OldCredentials;
}

/** The parts of a restore, in their order. `--json` prints these names. */
export type RestorePart = 'save' | 'send' | 'leader' | 'tokens' | 'agents' | 'verify' | 'settle';

/** Result of a restore. */
export interface Restored {
  /** The state before this attempt. */
  readonly before: SavedSnapshot;
  /** The snapshots that interrupted attempts saved on their users' computers. The first has the state before the restore. */
  readonly savedEarlier?: readonly { readonly path: string; readonly who: string }[];
  /** Whether the archive had this computer's token; null without ACLs, or if unknown. Raftyard's own token stays valid in any case. */
  readonly tokens: boolean | null;
  /** Accessor IDs of revoked tokens that the archive made valid again, and that are revoked again. */
  readonly revokedAgain?: readonly string[];
  /** Data that Consul reports afterwards; null if it could not be read. */
  readonly found: { readonly services: readonly string[]; readonly keys: number } | null;
  /** What had not settled when the wait after the restore ended; absent if everything had. */
  readonly pending?: readonly Pending[];
  /** Additional actions taken, and remaining manual steps. */
  readonly notes: readonly Message[];
}

/** A bucket of S3-compatible storage. Given by the user each time, never by a document. */
export interface BucketAccess {
  /** `https://SERVER/BUCKET`, optionally with a folder. */
  readonly url: string;
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
  readonly sessionToken?: string;
  /** Absent: that in the server's name, else `us-east-1`. */
  readonly region?: string;
}

/** One kind of data in the archive, compared with Consul's data after the restore. */
export interface Returned {
  readonly what: Message;
  readonly archived: number;
  readonly restored: number;
  readonly good: boolean;
}

export interface DrillReport {
  readonly archive: string;
  readonly datacenter: string;
  /** Version that restored the archive. */
  readonly consul: string;
  readonly servers: number;
  readonly returned: readonly Returned[];
  /** Names of the services that Consul lists. */
  readonly services: readonly string[];
  /** Parts of this snapshot that a drill cannot verify. */
  readonly notDrilled: readonly Message[];
  /** Whether all data was restored. */
  readonly good: boolean;
}
