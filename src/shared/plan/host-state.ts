/** What Raftyard records on a host. */

import type { FileSettings } from '../desired/file-settings.js';
import type { Message } from '../text/index.js';
import type { SecurePart } from '../topology/index.js';
import type { DnsHostState } from './capability-data/dns.js';
import type { Operation } from './operation.js';

export type FirewallKind = 'firewalld' | 'ufw' | 'nftables' | 'iptables' | 'none';

/** `<workdir>/.raftyard/state.json` on every host: the state before Raftyard, what Raftyard created, and the last plan. */
export interface HostState {
  readonly version: 1;
  readonly clusterId: string;
  readonly clusterName: string;
  readonly node: string;
  /** Time of Raftyard's first write on this host, ISO 8601. */
  readonly since: string;
  readonly updated: string;
  readonly lastPlan: string;
  /** Firewall state before Raftyard's first step; absent if Raftyard never changed it. */
  readonly firewallBefore?: {
    readonly kind: FirewallKind;
    readonly active: boolean;
    readonly enabledAtBoot: boolean;
  };
  /** Firewall rules that Raftyard created, in the firewall's own syntax. */
  readonly rules: readonly string[];
  /** true if Raftyard stopped and disabled the firewall. */
  readonly firewallDisabled: boolean;
  /** Files that Raftyard wrote, with the digest of the written content. */
  readonly files: readonly { readonly path: string; readonly sha256: string }[];
  /** Document settings in a server's configuration file; absent if an earlier version wrote the record. */
  readonly fileSettings?: FileSettings;
  /** Secret files that Raftyard wrote; their digests never leave the host. */
  readonly secretFiles?: readonly string[];
  /** IDs of services that Raftyard registered. */
  readonly services?: readonly string[];
  /** Enabled parts of `secure`. */
  readonly secured?: readonly SecurePart[];
  /** DNS changes that Raftyard made; absent if none. */
  readonly dns?: DnsHostState;
  /** Whether Raftyard created the working directory. */
  readonly madeWorkdir: boolean;
  /** Nodes of the last applied document; on servers only, and absent in records of older Raftyard versions. */
  readonly nodes?: readonly {
    readonly name: string;
    readonly address: string;
    readonly container?: string;
  }[];
  /** The container was adopted, not created, by Raftyard. */
  readonly adopted?: boolean;
  /** `raftyard adopt` has begun and not finished. */
  readonly adopting?: true;
  /** It began as the undo of a finished adoption, so the document is newer than the recorded settings. */
  readonly returning?: true;
  /** Options of the adopted container that a document cannot represent. Raftyard does not replace the container without them. */
  readonly beyond?: readonly string[];
  /** Named volume or directory of the host with the data of the adopted container. */
  readonly dataIn?: string;
  /** Autopilot's MinQuorum follows the number of servers in this datacenter; absent: it is left unchanged. */
  readonly minQuorum?: boolean;
  /** The systemd timer for daily snapshots is Raftyard's; absent: there is none. */
  readonly snapshots?: true;
  /** An apply has begun to move the data from a named volume to an anonymous one. */
  readonly movesData?: true;
  /** Until a move of the working directory is finished: the directory that this state replaces, or the one that replaces it. */
  readonly movedFrom?: string;
  readonly movedTo?: string;
  /** Servers that `recover` declared permanently lost. They must not run again with their old data. */
  readonly gone?: readonly GoneServer[];
}

export interface GoneServer {
  readonly node: string;
  /** Its Raft server ID, which is stored with its data: a server with new data has a new ID. */
  readonly id: string;
  /** Time of the recovery, ISO 8601. */
  readonly since: string;
}

/** One run, as hosts and computers record it. */
export interface PastRun {
  readonly run: string;
  /** ISO 8601, by the clock of the computer that ran it. */
  readonly at: string;
  /** `user@computer` */
  readonly who: string;
  /** `apply` for everything but a destroy. */
  readonly kind: 'apply' | 'destroy';
  readonly operation: Operation;
  /** Empty for an operation without a plan. */
  readonly plan: string;
  /** Image of the document. */
  readonly image: string;
  /** Titles of its most significant steps, in English. */
  readonly what: readonly string[];
  /** The same titles as translatable messages. */
  readonly titles: readonly Message[];
  /** Number of agents that it started or recreated; absent in older records. */
  readonly agents?: number;
  /** Absent while it runs, and for one that was killed. */
  readonly end?: {
    readonly at: string;
    readonly result: 'done' | 'partial' | 'failed' | 'cancelled';
    readonly changed: number;
  };
}
