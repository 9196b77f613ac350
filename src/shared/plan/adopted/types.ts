/** Facts, steps and issue codes of an adoption. None of them contains a secret. */

import type { DesiredContainer } from '../../desired/types.js';
import type { Text } from '../../text/index.js';
import type { DocumentPath, SecurePart } from '../../topology/index.js';
import type { Listen } from '../../topology/listen.js';
import type { HostRuntime } from '../../topology/runtime.js';
import type { OldFiles } from './old-files.js';

/** What runs an agent that Raftyard did not create. */
export type Origin =
  | {
      readonly form: 'container';
      readonly id: string;
      readonly name: string;
      /** Of the agent's process, on the host. */
      readonly uid: number;
      readonly restart: { readonly Name: string; readonly MaximumRetryCount: number };
    }
  | { readonly form: 'unit'; readonly unit: string; readonly enabled: boolean }
  | { readonly form: 'process'; readonly pid: number };

/** The values are validated with the document that gets them. */
export type DocumentKeys = Readonly<Record<string, unknown>>;

interface DocumentEdit {
  readonly path: DocumentPath;
  readonly value: unknown;
}

/** An agent as it ran before its adoption. */
export interface OldAgent {
  readonly node: string;
  readonly nodeId: string;
  readonly datacenter: string;
  readonly server: boolean;
  readonly advertise: string;
  readonly version: string;
  readonly secured: readonly SecurePart[];
  readonly origin: Origin;
  /** Path on the host. */
  readonly dataDir: string;
  /** Its Raft log is in `raft/wal`, which its version reads only if configured to. */
  readonly wal?: true;
  /** It would leave the cluster on SIGTERM. */
  readonly leaves: boolean;
  /** Where the host's applications reach it. */
  readonly listen: Listen;
  /** What it takes from its host. */
  readonly runtime?: HostRuntime;
  /** Absent in the records of earlier releases. */
  readonly oldFiles?: OldFiles;
  /** Agent options for those of its settings that `config` cannot hold. */
  readonly options: readonly string[];
  /** Keys that its node gets unless the document has them. */
  readonly nodeKeys: DocumentKeys;
  /** Its unnamed checks keep the names that Consul gave them. Absent in the records of earlier releases, which renamed them. */
  readonly keepsCheckNames?: true;
  /** Top-level keys that the document gets unless it has them. */
  readonly clusterKeys: DocumentKeys;
  /** The changes that its plan named, as `KIND:SUBJECT`. Absent in the records of earlier releases. */
  readonly announced?: readonly string[];
}

/** An old agent that stays on its host, stopped; or why its record could not be read. */
export type StoppedAgent = Pick<OldAgent, 'origin' | 'dataDir'> | { readonly unread: Text };

/** Kept on the host, to resume an adoption and to undo it. */
export interface AdoptionRecord {
  readonly agent: OldAgent;
  /** Keys of its host in the imported document that only an unmanaged agent has. */
  readonly imported: DocumentKeys;
  /** Edits that describe the cluster's encryption and ACLs. */
  readonly security: readonly DocumentEdit[];
}

/**
 * Which copy of the data is current. `original`: the old agent's, which may be stopped. `copied`: the volume's. `adopted`: the same, and the
 * new agent has been healthy.
 */
export type AdoptionStage = 'original' | 'copied' | 'adopted';

export interface AdoptedHost {
  readonly record: AdoptionRecord;
  /** Absent if the old agent is untouched. */
  readonly stage?: AdoptionStage;
}

/** `record` is an {@link AdoptionRecord} as JSON, which the step writes on the host. */
export type AdoptionAction =
  /** Replaces the old agent with a container that runs on a copy of its data. */
  | {
      readonly kind: 'agent-adopt';
      readonly record: string;
      readonly container: DesiredContainer;
      readonly volume: string;
    }
  /** Removes the container, and starts the old agent on the container's data. */
  | { readonly kind: 'agent-return'; readonly record: string; readonly volume: string };

export type AdoptionIssueCode =
  | 'adoption'
  | 'adoption-certificates'
  | 'adoption-files'
  | 'adoption-impossible'
  | 'adoption-keyring'
  | 'adoption-loses'
  | 'adoption-mismatch'
  | 'adoption-not-ready'
  | 'adoption-security'
  | 'adoption-settings'
  | 'adoption-token'
  | 'adoption-undo'
  | 'adoption-unfinished'
  | 'listen-exposed'
  | 'listen-loopback'
  | 'runtime-conflict'
  | 'runtime-mounts'
  | 'not-managed';
