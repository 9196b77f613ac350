/** A plan: steps as serializable data, shown before they run, stored and applied by ID. */

import type { AutopilotValues } from '../consul/index.js';
import type { ValidateAction } from '../desired/agent-config/validate.js';
import type { AclPolicy, AclToken, RegisteredService } from '../desired/index.js';
import type { DesiredContainer } from '../desired/types.js';
import type { ManagedFirewall, OpenableFirewall } from '../shell/firewall.js';
import type { KeptIn } from '../shell/packet-filter.js';
import type { Message } from '../text/message.js';
import type { AdoptionAction } from './adopted/types.js';
import type { ApplicationAction } from './capability-data/applications.js';
import type { EngineAction, ResolverAction } from './capability-data/dns.js';
import type { PortGuardAction } from './capability-data/port-guard.js';
import type { RegistrarAction } from './capability-data/registrar.js';
import type { TunnelAction } from './capability-data/tunnel.js';
import type { AddressChange, AddressCheckAction } from './cluster/address-types.js';
import type { BaselineAction } from './continuity/baseline-types.js';
import type { HostState, InForce } from './facts.js';
import type { IssueCode } from './issue-codes.js';
import type { DockerInstallAction } from './operation-data/install-docker.js';
import type { RestartAction, RestartMarksAction } from './operation-data/restart.js';
import type { CaAction } from './security/ca-types.js';
import type { KeyringRepairAction, KeyringResetAction } from './security/keyring-types.js';
import type { DataBackupAction, SnapshotSource } from './snapshot-source.js';
import type { WorkdirAction } from './workdir-facts.js';

export type Risk = 'none' | 'low' | 'medium' | 'high';

export type StepAction =
  | AddressCheckAction
  | AdoptionAction
  | PortGuardAction
  | DockerInstallAction
  | RestartAction
  | RestartMarksAction
  | WorkdirAction
  | { readonly kind: 'directory'; readonly path: string }
  | { readonly kind: 'file'; readonly path: string; readonly mode: number; readonly content: string }
  | {
      readonly kind: 'firewall-open';
      readonly firewall: OpenableFirewall;
      readonly zone?: string;
      readonly keptIn?: KeptIn;
      /** firewalld: changed with `busctl` over D-Bus; absent: with `firewall-cmd`. */
      readonly bus?: true;
      /** In the firewall's own syntax, see shared/shell/firewall. */
      readonly rules: readonly string[];
    }
  | { readonly kind: 'firewall-disable'; readonly firewall: ManagedFirewall }
  | {
      readonly kind: 'firewall-enable';
      readonly firewall: ManagedFirewall;
      readonly start: boolean;
      readonly boot: boolean;
    }
  | {
      readonly kind: 'firewall-close';
      readonly firewall: OpenableFirewall;
      readonly zone?: string;
      readonly keptIn?: KeptIn;
      readonly bus?: true;
      readonly rules: readonly string[];
    }
  | { readonly kind: 'docker-chains'; readonly containers: readonly string[]; readonly withoutRestart?: true }
  /** Starts the containers that an interrupted restart of Docker left stopped. */
  | { readonly kind: 'engine-resume' }
  | {
      readonly kind: 'image-pull';
      /** Reference that containers run. */
      readonly reference: string;
      /** Reference to pull, if it is a different one. */
      readonly from?: string;
      readonly digest?: string;
      readonly user?: string;
    }
  | {
      readonly kind: 'image-load';
      readonly reference: string;
      /** Path of the archive on the host until it is loaded. */
      readonly upload: string;
      /** Required digest; absent if the image is not pinned. */
      readonly digest?: string;
      /** Path of the file that records which image was verified against the digest. */
      readonly proven?: string;
    }
  | {
      readonly kind: 'volume-create';
      readonly name: string;
      readonly labels: Readonly<Record<string, string>>;
    }
  | { readonly kind: 'volume-remove'; readonly name: string }
  | {
      readonly kind: 'secret-file';
      readonly path: string;
      readonly mode: number;
      /** Parent directory that only root may enter. */
      readonly root: string;
      /** Content with placeholders for the secrets: a plan contains none. */
      readonly template: string;
      /** The gossip key is the one that the file already has, not the stored one. */
      readonly keepsGossipKey?: true;
      /** Set if a running container reads the file at its next restart: a marker at `path` records the effective settings until then. */
      readonly due?: { readonly container: string; readonly path: string; readonly inForce: InForce };
    }
  | {
      readonly kind: 'container-restart';
      readonly name: string;
      /** Skipped if the agent recovers by itself. */
      readonly unlessBack?: true;
      /** The server takes part in no quorum, so the restart does not wait for one. */
      readonly leaderless?: true;
    }
  | ValidateAction
  /** Makes the agent reload its configuration and the files that it names. */
  | {
      readonly kind: 'agent-reload';
      /** Path of the certificate that the server must present afterwards. */
      readonly certificate?: string;
    }
  /** Waits until the catalog has the node's services as in the document. */
  | {
      readonly kind: 'services';
      readonly registered: readonly RegisteredService[];
      /** IDs that must no longer be registered. */
      readonly gone: readonly string[];
    }
  | {
      readonly kind: 'keyring';
      readonly op: 'install' | 'use' | 'remove';
      /** Name of the key in the secret store. */
      readonly key: string;
    }
  | CaAction
  | KeyringRepairAction
  | KeyringResetAction
  /** Creates the management token and stores it. */
  | { readonly kind: 'acl-bootstrap'; readonly reset: boolean; readonly container?: string }
  /** Creates or updates the policies and tokens that the document needs. */
  | {
      readonly kind: 'acl-tokens';
      readonly policies: readonly AclPolicy[];
      readonly tokens: readonly AclToken[];
      /** Server on the step's host; absent: that of the step's node. */
      readonly container?: string;
      /** Tokens that get a new secret first. */
      readonly renew?: readonly string[];
      /** Tokens whose previous secret stays valid until a later step revokes it. */
      readonly keepFormer?: readonly string[];
      /** Those among them whose previous secret from an earlier move is revoked first. */
      readonly revokeEarlier?: readonly string[];
      /** Also replaces the token of Prometheus, and revokes Raftyard's tokens that are not listed. */
      readonly reset?: true;
    }
  | ApplicationAction
  /** Deletes tokens of former agents and timers, by their names in the secret store. */
  | {
      readonly kind: 'acl-token-remove';
      readonly tokens: readonly string[];
      /** Earlier management tokens, and tokens that Raftyard did not create. */
      readonly accessors?: readonly string[];
      /** They are local to the secondary datacenter of the step's server: Consul does not forward their deletion. */
      readonly local?: true;
    }
  /** Deletes the revoked tokens that a recovered datacenter has again, according to the lists on these hosts. */
  | { readonly kind: 'acl-revoke-again'; readonly datacenter: string; readonly hosts: readonly string[] }
  /** Checks that no exposed secret of Raftyard is in use, and ends the replacement of all secrets. */
  | { readonly kind: 'exposure-check' }
  /** Removes catalog entries that have these names with other IDs, and waits until the agents have registered again. */
  | {
      readonly kind: 'node-register';
      readonly nodes: readonly { readonly name: string; readonly id: string }[];
    }
  /** Makes an agent leave its cluster, and waits until neither gossip nor Raft lists it. */
  | {
      readonly kind: 'leave';
      readonly datacenter: string;
      /** Name of the agent in the cluster. */
      readonly member: string;
      readonly address: string;
      readonly server: boolean;
      /** Container on the step's host; absent if its host is out of reach: the servers then remove a member that is dead. */
      readonly container?: { readonly id: string; readonly name: string };
      /** Former servers that are still voters. They are queried too, since the document's servers may not be running yet. */
      readonly peers?: readonly {
        readonly name: string;
        readonly address: string;
        readonly host: string;
        readonly container: string;
      }[];
    }
  /** Restarts the only server of a datacenter under another name, with its data and node ID. */
  | {
      readonly kind: 'server-rename';
      readonly container: { readonly id: string; readonly name: string };
      readonly from: string;
      readonly to: string;
      /** Configuration file in the container that gets the name. */
      readonly path: string;
      /** Addresses of members that it joins again. */
      readonly join: readonly string[];
    }
  /** Stops a server and copies its data to a volume, whose contents are replaced. */
  | {
      readonly kind: 'data-copy';
      readonly container: { readonly id: string; readonly name: string };
      readonly mountedAt: string;
      readonly volume: string;
    }
  /** Gives a running agent its token, with which it registers the node. */
  | { readonly kind: 'agent-token'; readonly replication: boolean }
  | { readonly kind: 'secret-promote'; readonly from: string; readonly to: string }
  /** Changes these settings of autopilot, and no other. */
  | (AutopilotValues & { readonly kind: 'autopilot'; readonly datacenter: string })
  | { readonly kind: 'container-run'; readonly container: DesiredContainer }
  /** Lets a server start that was off for too long: removes the file with its last-seen time from its data. */
  | {
      readonly kind: 'rejoin';
      /** Name of the existing or future container. */
      readonly name: string;
      /** Location of the data: mounted in a container, or in a volume whose container is gone. */
      readonly data: { readonly container: string; readonly mountedAt: string } | { readonly volume: string };
      /** The container runs and fails to start its server: Consul reads the file only at start. */
      readonly restart: boolean;
    }
  | { readonly kind: 'container-start'; readonly name: string; readonly id: string }
  /** Stops a server of a datacenter that has lost its quorum, and turns its restart policy off. */
  | {
      readonly kind: 'container-stop';
      readonly name: string;
      readonly id: string;
      /** It answered when the plan was made, so it must show again that it has no leader. */
      readonly answered?: true;
    }
  /** Writes a host's state without the marks of servers that were declared lost. */
  | { readonly kind: 'lost-marks-remove'; readonly statePath: string; readonly state: RecordedState }
  | { readonly kind: 'restart-policy'; readonly name: string; readonly id: string; readonly policy: string }
  /** Copies the Raft data of a stopped server to the directory `copy`, beside `raft`. */
  | {
      readonly kind: 'raft-copy';
      readonly name: string;
      readonly container: string;
      readonly mountedAt: string;
      readonly copy: string;
    }
  /** Removes a peer list that its server has not read. */
  | {
      readonly kind: 'raft-peers-remove';
      readonly name: string;
      readonly container: string;
      readonly mountedAt: string;
    }
  /** Writes the peer list for the next start of a stopped server. */
  | {
      readonly kind: 'raft-peers';
      readonly name: string;
      /** Container ID, and where its data is mounted. */
      readonly container: string;
      readonly mountedAt: string;
      /** Text of `peers.json`, as the plan shows it. */
      readonly list: string;
      /** Names of the lost servers, which the server does not try to rejoin. */
      readonly lost?: readonly string[];
      /** Name of the copy that an earlier step has made, beside `raft`. */
      readonly copy: string;
    }
  /** Checks that the leader's Raft log reaches at least this index. */
  | { readonly kind: 'raft-index'; readonly datacenter: string; readonly index: number }
  | {
      readonly kind: 'container-replace';
      readonly container: DesiredContainer;
      readonly oldId: string;
      /** Consul version that the new agent should report; absent if unknown. */
      readonly version?: string;
      /** The datacenter has a leader: the agent is stopped only when that is safe, and must be healthy afterwards. */
      readonly live: boolean;
      /** The running agent is a client, and becomes a server. */
      readonly promoted?: true;
      /** The advertise address that the server has until then, if it gets another, or another WAN address. */
      readonly from?: string;
      /** The addresses that the agent changes; absent if it keeps them. */
      readonly addresses?: readonly AddressChange[];
    }
  | {
      readonly kind: 'container-remove';
      readonly name: string;
      readonly id: string;
      /** Container that replaces this one: nothing is removed before its agent is healthy. */
      readonly successor?: string;
    }
  /** `again`: the agent has a leader, and the others no longer look for it. */
  | { readonly kind: 'join'; readonly addresses: readonly string[]; readonly again?: true }
  | {
      readonly kind: 'quorum';
      readonly datacenter: string;
      readonly servers: readonly string[];
      readonly members: readonly string[];
    }
  /** Waits until these members are alive in the LAN gossip pool. */
  | { readonly kind: 'members'; readonly datacenter: string; readonly members: readonly string[] }
  | {
      readonly kind: 'federation';
      /** Servers of the other datacenters, to be joined over WAN gossip. */
      readonly addresses: readonly string[];
      /** Servers of all datacenters, which must be alive in the WAN pool. */
      readonly servers: readonly { readonly name: string; readonly datacenter: string }[];
    }
  | {
      readonly kind: 'network-check';
      readonly peers: readonly {
        readonly host: string;
        readonly address: string;
        readonly server: boolean;
      }[];
    }
  | EngineAction
  /** Changes the engine's file without a restart. */
  | { readonly kind: 'engine-dns-write'; readonly change: EngineAction }
  /** Writes Raftyard's configuration file for systemd-resolved, or removes it (null). */
  | {
      readonly kind: 'host-resolver';
      readonly path: string;
      readonly content: string | null;
      /** Recorded digest of our file; a file with another digest was edited, and stays. */
      readonly sha256?: string;
    }
  /** Saves a snapshot on this computer before servers get a newer Consul, or before a server's data is deleted. */
  | {
      readonly kind: 'snapshot';
      readonly datacenter: string;
      /** Image of the servers before the upgrade. */
      readonly image: string;
      /** Whether ACLs are in force. */
      readonly acl: boolean;
      /** Absent before an upgrade, when any server in the document is queried. */
      readonly source?: SnapshotSource;
    }
  | DataBackupAction
  | BaselineAction
  /** Starts the systemd timer that saves snapshots, or removes it; with `folder` its snapshots too. */
  | {
      readonly kind: 'snapshot-timer';
      readonly unit: string;
      readonly on: boolean;
      readonly folder?: string;
      /** What is downloaded from that folder first: the archives from before losses, or also the newest. Absent: nothing. */
      readonly download?: 'before-loss' | 'newest';
      /** A folder that stays, although the cluster is removed from the host. */
      readonly leaves?: string;
      /** Script that revokes the permissions of the timers' tokens. */
      readonly revoke?: string;
    }
  /** Marks an archive on the host as the last one from before a loss of data. */
  | { readonly kind: 'snapshot-spare'; readonly folder: string; readonly file: string }
  /** Checks from the host that Consul's DNS answers at this address. */
  | { readonly kind: 'dns-check'; readonly address: string; readonly port: number; readonly name: string }
  | ResolverAction
  | RegistrarAction
  | TunnelAction
  | { readonly kind: 'adopt'; readonly id: string; readonly name: string }
  | { readonly kind: 'record'; readonly statePath: string; readonly state: RecordedState }
  | {
      readonly kind: 'file-remove';
      readonly path: string;
      readonly sha256?: string;
      readonly directory: boolean;
    };

/** State that a plan records on a host; timestamps and the plan's ID are added when it is written. */
export type RecordedState = Omit<HostState, 'since' | 'updated' | 'lastPlan'>;

export type StepKind = StepAction['kind'];

export interface Step {
  /** Stable within a plan: `<host>/<kind>/<n>`; the same input gives the same id. */
  readonly id: string;
  readonly host: string;
  readonly node?: string;
  readonly title: Message;
  readonly before: Message;
  readonly after: Message;
  readonly risk: Risk;
  /** Reason for the risk, or the step's effects; empty if there is no note. */
  readonly note?: Message;
  /** Equivalent command lines, as a user would type them. */
  readonly commands: readonly string[];
  readonly needsRoot: boolean;
  /** IDs of steps that must have succeeded first. */
  readonly needs: readonly string[];
  /** IDs of steps that must have finished first, successfully or not: keeps the starts of servers close together. */
  readonly startAfter?: readonly string[];
  /**
   * Writes files for the next start of an agent that is about to be stopped. The first such step waits until the agent is safe to stop,
   * because its files must not change earlier.
   */
  readonly turn?: 'begins' | 'goes on';
  /** How to undo the step, if possible. */
  readonly undo?: Message;
  readonly action: StepAction;
}

/** Something that stops the plan (blocker, conflict), must be confirmed (confirm), or informs (warning, note). */
export interface PlanIssue {
  readonly severity: 'blocker' | 'conflict' | 'confirm' | 'warning' | 'note';
  readonly code: IssueCode;
  /** The name by which `adopt --accept-loss` accepts it. */
  readonly loss?: string;
  readonly host?: string;
  readonly node?: string;
  /** Address of a member that the plan cannot make leave. */
  readonly address?: string;
  readonly message: Message;
  /** Suggested action, or the available options. */
  readonly hint?: Message;
  /**
   * What a confirmation covers beyond its host or node and the document, such as the containers that restart. A reviewed plan is outdated
   * by a new item. Without a scope, it is outdated by any change to the message: see confirmations.ts.
   */
  readonly scope?: readonly string[];
  /** For `service-lost`: the nodes with which the services in `scope` go. */
  readonly leaving?: readonly string[];
  /** For `registrar-socket`: the document does not limit the names that containers may claim. */
  readonly anyName?: true;
  /** For `at-next-re-creation`: the difference does no harm until then. */
  readonly harmless?: true;
  /** The ports in use that close. To confirm that, `--yes` is not enough. */
  readonly ports?: readonly PortInUse[];
  /** What the issue announces will stop working on `node`, or without one on every node. The run does not stop for it. */
  readonly affects?: Affected;
}

export interface PortInUse {
  /** A port or a range, as `publicPorts` has it. */
  readonly entry: string;
  readonly containers: readonly string[];
}

export interface Affected {
  /** IDs of checks. */
  readonly checks?: readonly string[];
  /** IDs of services, with their checks. */
  readonly services?: readonly string[];
  /** The agent's ability to update the catalog. */
  readonly catalog?: true;
  /** Limits `catalog` to the services and node checks with these IDs, and to the time of the run. */
  readonly catalogOf?: readonly string[];
  readonly dns?: true;
}

export interface Plan {
  readonly version: 1;
  readonly kind: 'apply' | 'destroy';
  /** Digest of the inputs, issues and actions, without any message. */
  readonly id: string;
  readonly clusterId: string;
  readonly clusterName: string;
  readonly documentDigest: string;
  readonly factsDigest: string;
  /** The document has more than 32 hosts: checks cover a sample of peers, and the digests are computed in parts. */
  readonly large?: true;
  readonly issues: readonly PlanIssue[];
  readonly steps: readonly Step[];
}
