/** Facts that preflight collects from a host. Serializable; a plan is a pure function of these facts and the document. */

import type { AutopilotValues } from '../consul/index.js';
import type { Unreported } from '../consul/unreported.js';
import type { LogState } from '../desired/agent-config/log.js';
import type { RegisteredService, Stage } from '../desired/types.js';
import type { ErrorEnvelope } from '../errors.js';
import type { CoveringNetwork } from '../probes/covered-members.js';
import type { ForwardFilter } from '../probes/forwarding.js';
import type { BlockedService } from '../probes/own-host.js';
import type { FolderFacts } from '../probes/snapshot-folder.js';
import type { Gap } from '../reading.js';
import type { OpenableFirewall } from '../shell/firewall.js';
import type { KeptIn } from '../shell/packet-filter.js';
import type { SecurePart } from '../topology/index.js';
import type { AclFacts } from './acl-facts.js';
import type { StoppedAgent } from './adopted/types.js';
import type { ApplicationFacts } from './capability-data/applications.js';
import type { DnsFacts } from './capability-data/dns.js';
import type { ContainerApiFacts } from './capability-data/port-guard.js';
import type { RegistrarFacts } from './capability-data/registrar.js';
import type { TunnelFacts } from './capability-data/tunnel.js';
import type { FirewallKind, HostState, PastRun } from './host-state.js';
import type { Lineage, RevisionMark } from './lineage/types.js';
import type { ObstacleFacts } from './obstacle-facts.js';
import type { OpenWork } from './open-work/record.js';
import type { InstallerFacts } from './operation-data/install-docker.js';
import type { KeyringFacts } from './security/keyring-types.js';
import type { WorkdirMove } from './workdir-facts.js';

export type { AclFacts, TokenFacts } from './acl-facts.js';
export type { FirewallKind, GoneServer, HostState, PastRun } from './host-state.js';

export type RootAccess = 'root' | 'sudo' | 'sudo-password' | 'none';

export interface ContainerFacts {
  readonly id: string;
  /** Without the leading slash. */
  readonly name: string;
  readonly image: string;
  readonly imageId: string;
  /** Manifest digests under which its image was pulled, `sha256:…`; collected only if the image is pinned. */
  readonly imageDigests?: readonly string[];
  readonly running: boolean;
  readonly restarting: boolean;
  /** Time of the last start, in the engine's format. */
  readonly startedAt?: string;
  /** Seconds since the server last recorded that it was running; absent if it is running, or has no such record. */
  readonly offForS?: number;
  /** Whether its server has Raft data; collected only if no agent answers. Absent means unknown, so the server may have data. */
  readonly hasRaftData?: boolean;
  /** ID of its server in Raft, from its data; collected only if no agent answers, absent if unknown. */
  readonly nodeId?: string;
  /** Whether its next start would read a `raft/peers.json`; collected only if no agent answers, absent if unknown. */
  readonly hasPeerList?: boolean;
  /** The Raft log of its unresponsive server has the WAL format, the default from Consul 1.20 on. */
  readonly wal?: true;
  readonly labels: Readonly<Record<string, string>>;
  readonly hostname: string;
  /** Path of its entrypoint, if that is the check of the secret file. */
  readonly secretCheck?: string;
  readonly command: readonly string[];
  readonly env: readonly string[];
  readonly networkMode: string;
  readonly restart: string;
  /** Absent if its log has a size limit. */
  readonly log?: LogState;
  readonly mounts: readonly {
    readonly type: string;
    readonly source: string;
    readonly target: string;
    readonly readOnly: boolean;
  }[];
  /** Options of an unmanaged container that a document cannot represent; only for a container that a node may adopt. */
  readonly beyond?: readonly string[];
  /** Named volume or directory of the host with its data; only for such a container. */
  readonly dataIn?: string;
}

export interface DockerFacts {
  readonly kind: 'engine' | 'snap' | 'rootless' | 'podman';
  readonly version: string;
  readonly apiVersion: string;
  readonly storageDriver: string;
  readonly usernsRemap: boolean;
  /** null if unknown (no systemd). */
  readonly enabledAtBoot: boolean | null;
  /** The host has no `docker` program, which only start scripts need; on Debian 13 it is a package of its own. */
  readonly noProgram?: true;
  /** Its firewall backend is nftables. */
  readonly nftables?: true;
  /** Containers keep running while the engine restarts. */
  readonly liveRestore?: boolean;
  /** Published ports of running containers that are not ours: affected when Docker's chains are repaired. */
  readonly publishing: readonly { readonly container: string; readonly ports: readonly string[] }[];
}

export interface ImageFacts {
  readonly reference: string;
  readonly present: boolean;
  /** Image ID, `sha256:…`, if present. */
  readonly id?: string;
  /** Manifest digests under which it was pulled, `sha256:…`, from any registry. */
  readonly digests?: readonly string[];
  /** Consul version from the image's environment and labels, else from `consul version` in it; never from the tag. */
  readonly consulVersion?: string;
  /** Its entrypoint is the script of hashicorp/consul. */
  readonly official?: true;
  /** For a missing image: whether this engine can pull it from the registry; absent if there was no answer in time. */
  readonly pullable?: boolean;
  /** The registry's manifest is schema 1, which engines from 28 on cannot pull. */
  readonly schema1?: boolean;
  /** The engine's error message, if the image cannot be pulled. */
  readonly pullProblem?: string;
}

/** See {@link verifiedImagePath}. */
export interface VerifiedImage {
  readonly digest: string;
  readonly id: string;
}

export interface FirewallFacts {
  readonly kind: FirewallKind;
  readonly active: boolean;
  readonly enabledAtBoot: boolean;
  /** firewalld: zone of the interface with the advertise address. */
  readonly zone?: string;
  /** firewalld: queried and changed over D-Bus with `busctl`. */
  readonly bus?: true;
  /**
   * The chains of nftables that filter incoming traffic, as `family table chain`. With another `kind`, nftables filters too, and the files
   * and rules below include its own.
   */
  readonly chains?: readonly string[];
  /** Interfaces that begin with `br-` but were not named by Docker; absent if there are none. */
  readonly lookalikes?: readonly string[];
  /** iptables, nftables: files from which the distribution loads rules at boot; absent if it loads none. */
  readonly keptIn?: KeptIn;
  /**
   * firewalld: ports (`8500/tcp`) and rich rules of the zone; ufw: rule lines; iptables and nftables: only rules with Raftyard's marker.
   * Runtime and permanent.
   */
  readonly runtime: readonly string[];
  readonly permanent: readonly string[];
  /** Rules in firewalls that this host used before and that are inactive now; absent if there are none. */
  readonly former?: readonly FormerFirewall[];
}

export interface FormerFirewall {
  readonly kind: OpenableFirewall;
  readonly zone?: string;
  readonly keptIn?: KeptIn;
  /** Runtime or permanent rules as in {@link FirewallFacts}; for ufw, too, only those with Raftyard's marker. */
  readonly rules: readonly string[];
}

export interface ListenerFacts {
  readonly protocol: 'tcp' | 'udp';
  readonly address: string;
  readonly port: number;
  /** Process name, if visible. */
  readonly process?: string;
}

export interface FileFacts {
  readonly path: string;
  readonly mode: number;
  readonly sha256: string;
  /** SHA-256 of the gossip key in the file; absent if it has none. */
  readonly gossipKey?: string;
}

/** Stage that an agent has reached for each part; 0 is off (unencrypted). */
export type InForce = Readonly<Partial<Record<SecurePart, 0 | Stage>>>;

/** Marker that a rollout round leaves on a host before it writes a file that needs a restart. */
export interface RestartDue {
  /** Docker's container ID. */
  readonly container: string;
  /** Start time in the engine's format; the marker is valid for this start only. */
  readonly startedAt: string;
  readonly inForce: InForce;
}

/** Why facts are absent that a host should have provided. */
export type Unread = {
  [Subject in
    | 'agent'
    | 'services'
    | 'keyring'
    | 'certificate'
    | 'members'
    | 'nodes'
    | 'autopilot'
    | 'raft'
    | 'secondLeader'
    | 'forwarding'
    | 'tokens']?: Gap;
};

export interface ReachableFacts extends ObstacleFacts {
  /** The host's records of unfinished changes, including closed ones. */
  readonly work?: readonly OpenWork[];
  readonly host: string;
  readonly reachable: true;
  readonly latencyMs: number;
  readonly os: {
    readonly id: string;
    readonly pretty: string;
    readonly kernel: string;
    /** Docker's architecture names: amd64, arm64 … */
    readonly architecture: string;
  };
  /** Host clock minus this computer's clock. */
  readonly clockOffsetMs: number;
  readonly user: string;
  readonly root: RootAccess;
  readonly systemd: boolean;
  readonly selinux: 'enforcing' | 'permissive' | 'disabled';
  readonly docker?: DockerFacts;
  /** Why Docker cannot be used, if `docker` is absent. */
  readonly dockerProblem?: ErrorEnvelope;
  /** The containers that ran before an interrupted restart of Docker, which has not started all of them again. */
  readonly ranBeforeRestart?: readonly string[];
  readonly installer?: InstallerFacts;
  readonly image?: ImageFacts;
  /** Containers that have the desired name or run a Consul image. */
  readonly containers: readonly ContainerFacts[];
  /** The cluster's servers at the time when this host's server was removed. */
  readonly movedTo?: Lineage;
  /** Data volume with the desired name. */
  readonly volume?: {
    readonly name: string;
    readonly labels: Readonly<Record<string, string>>;
    /** As for a container; collected only if no container uses the volume. */
    readonly offForS?: number;
    readonly wal?: true;
    readonly hasRaftData?: false;
  };
  /** The folder of daily snapshots in the working directory; absent if it has none. */
  readonly snapshots?: FolderFacts;
  readonly addresses: readonly {
    readonly interface: string;
    readonly address: string;
    readonly private: boolean;
  }[];
  /** Source address that this host uses towards each other host's advertise address, by host name. */
  readonly sourceTowards: Readonly<Record<string, string>>;
  readonly listeners: readonly ListenerFacts[];
  readonly firewall: FirewallFacts;
  /** Docker would not notice the start of the firewalld that Raftyard has stopped, or that is unknown. */
  readonly ignoresFirewalld?: true;
  /** Docker's bridges that have a name of their own; read only for a resolver behind a firewall. */
  readonly namedBridges?: readonly string[];
  /** The services that the firewall keeps from this host's containers; absent if that was not tested. */
  readonly blockedServices?: readonly BlockedService[];
  /** What drops the traffic of containers whose Docker uses nftables; absent if nothing does. */
  readonly forwardFilter?: ForwardFilter;
  /** The Docker networks that cover other members; absent if none does. */
  readonly covering?: readonly CoveringNetwork[];
  readonly diskFreeBytes: number;
  readonly workdir: {
    readonly exists: boolean;
    /** The path exists, but is not a directory. */
    readonly notADirectory?: boolean;
    /** Part of the path that a user other than root and the login user could replace. */
    readonly changeable?: string;
    /** Facts of the desired files that exist. */
    readonly files: readonly FileFacts[];
    /** Lines of the start script that carry the document's values; absent if there are none. */
    readonly scriptValues?: readonly string[];
    readonly state?: HostState;
    /** Runs that changed this host, from the same file, oldest first; absent if none is recorded. */
    readonly runs?: readonly PastRun[];
    /** From the same file; absent if no apply has recorded one. */
    readonly lineage?: Lineage;
    /** The revision that the host of a server has, from the same file. */
    readonly revision?: RevisionMark;
    /** The last revision that changed a client's host. */
    readonly changedBy?: RevisionMark;
    /** Image that was loaded from an archive and verified against the pinned digest. */
    readonly proven?: VerifiedImage;
    /** Left by a rollout round; {@link restartDueOf} returns it only while it is valid. */
    readonly restartDue?: RestartDue;
    /** Directory that still has the cluster's files after `workdir` changed. Until `move.copied`, the facts above come from there. */
    readonly previous?: string;
    /** Present with `previous`. */
    readonly move?: WorkdirMove;
  };
  /** Collected if the document enables DNS, or if Raftyard changed DNS settings here. */
  readonly dns?: DnsFacts;
  /** What makes the host busy. It is read only if the document forbids restarting Docker on a busy host. */
  readonly workloads?: readonly string[];
  readonly containerApi?: ContainerApiFacts;
  /** Reported by the running agent on this host, if it is ours or the one to adopt. */
  readonly agent?: AgentFacts;
  /** Read only for a destroy. */
  readonly oldAgent?: StoppedAgent;
  /** Certificate that the server presents on its HTTPS port, with the digest of its PEM form; absent if it presents none. */
  readonly certificate?: { readonly sha256: string; readonly ends: string; readonly expired: boolean };
  /** Gossip keys of the cluster's agent on this host, even if it is stopped; absent if it has none, or they are unknown. */
  readonly keyring?: KeyringFacts;
  /** Why the agent's response cannot be parsed, if `agent` is absent for that reason. */
  readonly agentProblem?: ErrorEnvelope;
  /** Only for a server whose `agent` is absent because it denies the token. */
  readonly raftStatus?: RaftStatus;
  /** Absent if every read succeeded. */
  readonly unread?: Readonly<Unread>;
  /** The cluster's ACLs; on the host of one server of the primary datacenter, and only while that has a leader. */
  readonly acl?: AclFacts;
  /** Collected if the host has a directory of env files, or the document names a group for one. */
  readonly applications?: ApplicationFacts;
  /** Absent if the host has no registrar and needs none. */
  readonly registrar?: RegistrarFacts;
  /** Absent if the host has no tunnel and needs none. */
  readonly tunnel?: TunnelFacts;
}

export interface MemberFacts {
  readonly name: string;
  readonly address: string;
  readonly alive: boolean;
  /** It failed without leaving, so it still holds its name and its vote. */
  readonly failed?: true;
}

export interface AgentFacts {
  readonly version: string;
  readonly nodeName: string;
  readonly datacenter: string;
  readonly server: boolean;
  /** `host:port` of the Raft leader as this agent reports it; empty if there is none. */
  readonly leader: string;
  /** Addresses of the Raft peers as this agent reports them. */
  readonly peers: readonly string[];
  /** Its ID in gossip and Raft; absent if this Consul does not report it. */
  readonly nodeId?: string;
  /** Last index of a server's Raft log; absent if this Consul does not report it. */
  readonly lastIndex?: number;
  /** Collected only from servers without a leader, and from stalled ones. */
  readonly raft?: {
    /** It names a leader, but its log has no entry of that leader's term. */
    readonly stalled?: true;
    /** Its snapshot has a later term than its log, but no later index, so it comes from another Raft cluster. */
    readonly mixed?: true;
    /** Last index of its own Raft log; absent if this Consul does not report it. */
    readonly lastIndex?: number;
    /** Voters of its Raft configuration; empty if access is denied. */
    readonly voters: readonly { readonly id: string; readonly address: string }[];
  };
  /**
   * It follows a returned leader that it does not list as a voter, or has loaded the snapshot of one; the terms may be equal. It is
   * `mixed` if a restart would load that snapshot again.
   */
  readonly diverged?: 'stalled' | 'mixed';
  /** Parts that are unknown although this version should report them; absent if there are none. */
  readonly unreported?: Unreported;
  /** Gossip encryption settings; absent if this Consul does not report them. */
  readonly gossip?: {
    readonly encrypted: boolean;
    readonly verifyOutgoing: boolean;
    readonly verifyIncoming: boolean;
  };
  /** TLS settings for RPC between agents; absent if this Consul does not report them. */
  readonly tls?: TlsFacts;
  /** Services of this node in the catalog; absent if unknown. */
  readonly services?: readonly RegisteredService[];
  /** LAN gossip pool as the leader reports it; absent on other agents, or if the leader did not answer. */
  readonly members?: readonly MemberFacts[];
  /** Live members, with their own IDs, whose names the catalog has with another ID; only on the leader, and absent if there are none. */
  readonly reserved?: readonly { readonly name: string; readonly id: string }[];
  /** Autopilot's settings as the leader reports them; absent on other agents, or if unknown. */
  readonly autopilot?: AutopilotValues;
  /** Absent if this Consul does not report it. */
  readonly acl?: {
    readonly enabled: boolean;
    readonly deny: boolean;
    /** Name of the datacenter that manages ACLs. */
    readonly primary?: string;
  };
}

export interface TlsFacts {
  /** A CA is configured, so the agent can use TLS. */
  readonly configured: boolean;
  readonly verifyOutgoing: boolean;
  /** Servers only: RPC requires a certificate of the CA. */
  readonly verifyIncoming: boolean;
  readonly verifyServerHostname: boolean;
}

export interface UnreachableFacts {
  readonly host: string;
  readonly reachable: false;
  readonly error: ErrorEnvelope;
  /** The plan is limited to other hosts, so this one was not contacted. */
  readonly skipped?: true;
}

export type HostFacts = ReachableFacts | UnreachableFacts;

/** Facts of all hosts of a topology, by host name. */
export type Facts = Readonly<Record<string, HostFacts>>;

/** What a server shows of Raft without a token. */
export interface RaftStatus {
  /** Empty if it knows none. */
  readonly leader: string;
  /** Its peers, with the IDs that its log names. */
  readonly voters: readonly { readonly address: string; readonly id?: string }[];
}
