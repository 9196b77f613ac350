/** The topology document after parsing: all defaults filled in, all references valid. */

import type { CheckOptions, ServiceOptions } from './agent-config/services.js';
import type { ConsulConfig } from './agent-config/values.js';
import type { Connection } from './connection.js';
import type { Format } from './format.js';
import type { Listen } from './listen.js';
import type { Finding } from './report.js';
import type { HostRuntime } from './runtime.js';
import type { SecurePart } from './secure-parts.js';
import type { Values } from './setting-kinds.js';
import type { SETTINGS } from './settings.js';
import type { HostTunnel } from './tunnel.js';
import type { UnmanagedAgent } from './unmanaged.js';

export type { Finding } from './report.js';
export type { Secure } from './secure-parts.js';

export type Role = 'server' | 'client';
export type BootstrapStyle = Topology['bootstrap'];
export type ApiExposure = Topology['api'];
export type FirewallMode = Topology['firewall'];
export type DataMode = Topology['data'];
export type DnsOptions = NonNullable<Topology['dns']>;
export type AutopilotSettings = NonNullable<Topology['autopilot']>;

export interface Topology extends Values<typeof SETTINGS> {
  readonly version: Format;
  /** The parts of `secure` that are on only because the document leaves them out; absent if there are none. */
  readonly secureByOmission?: readonly SecurePart[];
  /** UUID; the cluster's identity on hosts (label `raftyard.cluster`). */
  readonly id: string;
  /** Set for a cluster that is connected by address. It has no datacenters or hosts, and of the settings only `name` and `label` apply. */
  readonly connection?: Connection;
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
  /** The IP address that Consul advertises; defaults to `address` if that is an IP address. With a tunnel, the host's address in it. */
  readonly advertise: string;
  /** Present if the document has a tunnel, or the host has keys for one. */
  readonly tunnel?: HostTunnel;
  /** The IP address advertised to servers of other datacenters; absent if it is the same as `advertise`. */
  readonly advertiseWan?: string;
  /** Where the HTTP API of an adopted agent answers, `192.0.2.11:8500`; absent: port 8500 of the loopback, as Raftyard sets it up. */
  readonly httpApi?: string;
  /** Where the agent listens, if not where `api` implies. */
  readonly listen?: Listen;
  /** What the agent's container takes from the host. */
  readonly runtime?: HostRuntime;
  /** Set if Raftyard only watches the host's agent, until it is adopted. */
  readonly unmanaged?: UnmanagedAgent;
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
