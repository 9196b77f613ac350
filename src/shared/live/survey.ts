/** The part of the evidence that takes a visit to every host and agent, and that watches therefore renew less often. */
import type { IgnoredChange } from '../plan/adopted/old-files.js';
import type { HostVitals } from '../plan/checks/vitals.js';
import type { GoneServer } from '../plan/facts.js';
import type { KeyringFacts } from '../plan/security/keyring-types.js';
import type { Gap, Reading } from '../reading.js';
import type { CheckStatus, LiveProblem, ServerSet } from './types.js';

/** Why an agent fails to start or join, as diagnosed from its log. */
export type Cause = Pick<LiveProblem, 'message' | 'hint'>;

/** A check that differs between its agent and the catalog. A status is absent where the check is. */
export interface UnsyncedCheck {
  readonly id: string;
  readonly name: string;
  readonly atAgent?: CheckStatus | undefined;
  readonly inCatalog?: CheckStatus | undefined;
}

/** An agent that the document names or connects to. */
export interface AgentSurvey {
  readonly datacenter: string;
  readonly node: string;
  /** Its API gave no usable answer. */
  readonly silent: boolean;
  /** Clients only: why it failed a request that needs the servers; null if it served it. */
  readonly failure?: Reading<Gap | null>;
  readonly unsynced: Reading<readonly UnsyncedCheck[]>;
  /** Whether ACLs leave its DNS answers empty. */
  readonly dnsDenied: Reading<boolean>;
}

export interface Disk {
  readonly mount: string;
  /** `agent`: the data directory of an agent that Raftyard does not manage. */
  readonly holds: 'agent' | 'data' | 'workdir';
  /** KiB, or inodes. */
  readonly unit: 'k' | 'i';
  readonly free: number;
}

/** What a host reports about itself. */
export interface HostHealth {
  readonly vitals: HostVitals;
  readonly disks: Reading<readonly Disk[]>;
  /** Servers declared lost in a recovery, as recorded on this host. */
  readonly gone: readonly GoneServer[];
  /** The last run of the timer that saves daily snapshots; absent if there was none. */
  readonly snapshot?: { readonly at: string; readonly failed: boolean };
  /** When this host's state file was last changed, if it records the timer. */
  readonly timerSince?: string;
  /** TCP ports that should listen only on loopback but do not. */
  readonly open: readonly number[];
  /** It has the record of an adoption. */
  readonly adopted?: true;
  /** An adoption, or the return from one, has begun and not ended. */
  readonly adopting?: true;
}

/** A certificate that an agent reads from its host. Dates are in ISO 8601. */
export interface RenewedCertificate {
  readonly path: string;
  /** Files that the agent could not read at its next reload or start. */
  readonly unreadable: readonly string[];
  /** The certificate on its HTTPS port; without one, that in the file. */
  readonly inUse?: { readonly ends: string; readonly due: boolean } | undefined;
  /** The file has another certificate. */
  readonly outdated: boolean;
  readonly caEnds?: string | undefined;
}

/** A reading is absent if the host has nothing of its kind. */
export interface HostSurvey {
  readonly host: string;
  /** The document gives it a timer that saves daily snapshots. */
  readonly savesDaily: boolean;
  readonly health: Reading<HostHealth>;
  /** ISO 8601: when the CA, the certificate file and the certificate on the HTTPS port expire. */
  readonly certificates?:
    | Reading<Partial<Record<'ca' | 'stored' | 'served', string | undefined>>>
    | undefined;
  /** Present in place of `certificates` if another program renews them. */
  readonly renewed?: Reading<RenewedCertificate> | undefined;
  readonly oldFiles?: Reading<readonly IgnoredChange[]> | undefined;
  readonly keyring?: Reading<KeyringFacts> | undefined;
  /** Running servers of this cluster that the document does not have here. `member`: it is in the gossip pool, as during a migration. */
  readonly formerServers?:
    | Reading<
        readonly { readonly node: string; readonly id?: string | undefined; readonly member: boolean }[]
      >
    | undefined;
  /** Only for a server that has no leader. */
  readonly cause?: Cause | undefined;
  /** What the health check of each capability found. */
  readonly capabilities: readonly Reading<readonly LiveProblem[]>[];
  /** The same for the checks that also run while the agent is down. */
  readonly standalone?: readonly Reading<readonly LiveProblem[]>[];
}

export interface Survey {
  readonly agents: readonly AgentSurvey[];
  readonly hosts: readonly HostSurvey[];
  /** Running agents whose names the catalog has under another node ID. */
  readonly nodeIds: readonly {
    readonly datacenter: string;
    readonly differing: Reading<
      readonly { readonly node: string; readonly id: string; readonly registered: string }[]
    >;
  }[];
  /** Raftyard's own tokens that Consul rejects; those of agents with their nodes. */
  readonly rejectedTokens: Reading<
    readonly { readonly token: string; readonly datacenter: string; readonly node?: string }[]
  >;
  /** Revoked tokens that Consul has again; absent if the hosts know of no revocation. */
  readonly revivedTokens?:
    | Reading<readonly { readonly accessor: string; readonly datacenter: string }[]>
    | undefined;
  /** The Raft clusters of datacenters that may have several. */
  readonly serverSets: Reading<
    readonly { readonly datacenter: string; readonly sets: readonly ServerSet[] }[]
  >;
  /** The snapshots on this computer. `backup`: not a safety snapshot. */
  readonly snapshots: Reading<
    readonly { readonly datacenter: string; readonly takenAt: string; readonly backup: boolean }[]
  >;
}
