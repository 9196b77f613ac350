/** The topology document after parsing: all defaults filled in, all references valid. */

import type { AgentSettings } from '../features/agent-config/document.js';
import type { CheckOptions, ServiceOptions } from '../features/agent-config/document-services.js';
import type { ConsulConfig } from '../features/agent-config/document-values.js';
import type { Application } from '../features/applications/document.js';
import type { RegisterContainers } from '../features/registrar/document.js';
import type { Finding } from './report.js';

export type { Finding } from './report.js';

export const DOCUMENT_VERSION = 1;

export type BootstrapStyle = 'robust' | 'classic';
export type Role = 'server' | 'client';
/** Who can reach an agent's HTTP API: the host itself, also the containers on it, or every machine. */
export type ApiExposure = 'loopback' | 'containers' | 'exposed';
export type FirewallMode = 'open' | 'disable' | 'leave';
/** `volume`: a named volume (kept when the container is re-created); `anonymous`: as in the tutorial, lost with the container. */
export type DataMode = 'volume' | 'anonymous';

/** Security features of the cluster; each can be enabled separately. */
export interface Secure {
  /** Gossip between agents is encrypted with the cluster's own key. */
  readonly gossip: boolean;
  /** RPC between agents uses TLS with the cluster's own CA; servers also have an HTTPS API. */
  readonly tls: boolean;
  /** Every request needs a token; Raftyard creates and stores the tokens. */
  readonly acl: boolean;
}

/** Who uses Consul's DNS. */
export interface DnsOptions {
  /** Containers on every host: the Docker Engine sets the bridge address, on which Consul listens, as their DNS server. */
  readonly containers: boolean;
  /** The hosts themselves: systemd-resolved forwards the domain `.consul` to Consul. */
  readonly hosts: boolean;
  /** IP addresses of DNS servers for all other names; empty: each host's current ones. */
  readonly upstream: readonly string[];
  /** Search domains of containers. */
  readonly search: readonly string[];
}

/** Registry mirror and login for pulling the image. */
export interface PullOptions {
  /** Registry that mirrors the image, without a scheme: `registry.example:5000`; absent: the image's own registry. */
  readonly mirror?: string;
  readonly user?: string;
  /** Secret reference, never the secret itself: `env:NAME`, `file:PATH` or `prompt`. */
  readonly password?: string;
}

/** Settings of autopilot. https://developer.hashicorp.com/consul/api-docs/operator/autopilot#update-configuration */
export interface AutopilotSettings {
  /** Removes failed servers from Raft, down to MinQuorum. */
  readonly cleanupDeadServers?: boolean;
  /** Longest time without contact to the leader of a healthy server, as a Go duration. */
  readonly lastContactThreshold?: string;
  /** Most entries of the Raft log that a healthy server is behind. */
  readonly maxTrailingLogs?: number;
  /** Time that a new server has to be healthy before it votes, as a Go duration. */
  readonly serverStabilizationTime?: string;
}

export interface Topology extends AgentSettings {
  readonly version: typeof DOCUMENT_VERSION;
  /** UUID; the cluster's identity on hosts (label `raftyard.cluster`). */
  readonly id: string;
  readonly name: string;
  /** What the cluster is for: `development`, `staging`, `production`, or any other word. Changes nothing on hosts. */
  readonly label?: string;
  /** Docker image reference, for example `hashicorp/consul:2.0.3`; with a digest it is pinned and verified on every host. */
  readonly image: string;
  /** Absent: hosts pull from the image's own registry, without a login. */
  readonly pull?: PullOptions;
  readonly bootstrap: BootstrapStyle;
  readonly api: ApiExposure;
  readonly firewall: FirewallMode;
  readonly data: DataMode;
  readonly secure: Secure;
  /** How long the certificates that Raftyard issues are valid, as a Go duration: `2160h`; absent: one year. */
  readonly certificateLifetime?: string;
  /** Absent: neither containers nor hosts use Consul's DNS. */
  readonly dns?: DnsOptions;
  /** Absolute POSIX path on every host, default `/opt/consul`. */
  readonly workdir: string;
  /** Consul's performance.raft_multiplier, 1..10; default 1. Not sent in the classic style. */
  readonly raftMultiplier: number;
  /** Extra agent options, one argument each, for example `-log-level=debug`. */
  readonly agentOptions: readonly string[];
  /** Allows checks that run commands (`script`, `docker`); absent: they are rejected. */
  readonly scriptChecks?: true;
  /** Agents also serve their metrics in the format of Prometheus, on their HTTP API. */
  readonly prometheus?: true;
  /** Agents do not ask HashiCorp's server for new versions and known faults; absent: they do, Consul's default. */
  readonly disableUpdateCheck?: true;
  /** Maximum downtime after which a server may still start, in whole hours: `720h`; absent: Consul's default, 168 h. */
  readonly serverRejoinAgeMax?: string;
  /** Maximum number of clients of a datacenter to stop at the same time during changes, absolute or in percent (`20%`); absent: one. */
  readonly clientsAtOnce?: number | string;
  /** For every datacenter; a setting that is absent stays as Consul has it. */
  readonly autopilot?: AutopilotSettings;
  /** Number of daily snapshots that each server's host keeps; absent: it saves none. */
  readonly dailySnapshots?: number;
  /** Age in days after which a host deletes a daily snapshot, except its latest; absent: only their number counts. */
  readonly snapshotDays?: number;
  /** Consent to a token on the servers' hosts that saves daily snapshots despite ACLs; absent: with ACLs none are saved. */
  readonly snapshotToken?: true;
  /** Applications that get access to the cluster; absent if there are none. */
  readonly applications?: readonly Application[];
  /** Absent: containers are not registered as services. */
  readonly registerContainers?: RegisterContainers;
  readonly datacenters: readonly Datacenter[];
  readonly hosts: readonly Host[];
}

export interface Datacenter {
  readonly name: string;
  readonly nodes: readonly Node[];
}

export interface Node {
  readonly name: string;
  /** Name of an entry of `hosts`. */
  readonly host: string;
  readonly role: Role;
  /** The bootstrap flag; in the classic style the only server with `-bootstrap-expect`. */
  readonly bootstrap: boolean;
  /** Container name, stored explicitly: reordering nodes does not rename containers. */
  readonly container: string;
  /** Extra agent options of this node, after the topology's. */
  readonly agentOptions: readonly string[];
  /** Consul's own configuration for this agent; absent if it is empty. */
  readonly config?: ConsulConfig;
  /** Services on the node that its agent registers; absent if there are none. */
  readonly services?: readonly Service[];
}

/** A service that the node's agent registers. https://developer.hashicorp.com/consul/docs/register/service/vm/define */
export interface Service extends ServiceOptions {
  readonly name: string;
  /** Unique on the node; default: the name. */
  readonly id: string;
  /** Absent for a service without a port. */
  readonly port?: number;
  /** Address of the service; absent: the node's address. */
  readonly address?: string;
  readonly tags: readonly string[];
  readonly meta: Readonly<Record<string, string>>;
  readonly checks: readonly ServiceCheck[];
}

/** Health check of a service, defined by exactly one key such as `http`, `tcp`, `ttl`, `docker`, `script` or `grpc`. */
export interface ServiceCheck extends CheckOptions {
  /** URL that the agent requests: 2xx is passing, 429 a warning, anything else critical. */
  readonly http?: string;
  /** `host:port` that the agent connects to. */
  readonly tcp?: string;
  /** Maximum time between the status reports that the service itself sends. */
  readonly ttl?: string;
  /** Container in which `command` runs. */
  readonly docker?: string;
  readonly command?: readonly string[];
  /** Command that runs inside Consul's own container. */
  readonly script?: readonly string[];
  /** Time between two checks, as a Go duration; required for all kinds except `ttl`. */
  readonly interval?: string;
  readonly timeout?: string;
}

export interface Host {
  readonly name: string;
  /** Address for SSH: IP address or DNS name. */
  readonly address: string;
  /** The IP address that Consul advertises; defaults to `address` if that is an IP address. */
  readonly advertise: string;
  /** The IP address advertised to servers of other datacenters; absent if it is the same as `advertise`. */
  readonly advertiseWan?: string;
  /** Where the HTTP API of an adopted agent answers, `192.0.2.11:8500`; absent: port 8500 of the loopback, as Raftyard sets it up. */
  readonly httpApi?: string;
  /** Reference to an ACL token for an adopted agent: `env:NAME`, `file:PATH` or `prompt`, never the token itself. */
  readonly token?: string;
  readonly ssh: SshSettings;
}

/** `builtin`: Raftyard's own SSH client; `openssh`: the program `ssh` of the computer that connects. */
export type SshClientName = 'builtin' | 'openssh';

export interface SshSettings {
  /** Absent: the choice of the user who connects, by default `builtin`. */
  readonly client?: SshClientName;
  readonly user: string;
  readonly port: number;
  /** Fields that the document does not set: they hold the defaults, which ~/.ssh/config may override. */
  readonly open?: readonly ('user' | 'port')[];
  /** Local path of a private key; `~/` is allowed. */
  readonly identity?: string;
  /** Use the SSH agent (SSH_AUTH_SOCK); default true if neither identity nor password is set. */
  readonly agent: boolean;
  /** Secret references, never the secrets themselves: `env:NAME`, `file:PATH` or `prompt`. */
  readonly password?: string;
  readonly passphrase?: string;
  readonly sudoPassword?: string;
  /** Pinned public host keys in known_hosts form without the host, e.g. `ssh-ed25519 AAAA…`. */
  readonly hostKeys: readonly string[];
  /** Names of other entries of `hosts` that are used as jump hosts, first hop first. */
  readonly jump: readonly string[];
}

/** Result of reading a document: `topology` is present only if no finding has severity `error`. */
export interface ReadResult {
  readonly topology?: Topology;
  readonly findings: readonly Finding[];
}
