/** Desired state of every host: the only source for plan and export. */

import type { ConsulConfig } from '../topology/agent-config/values.js';
import type { KeptSettings } from '../topology/kept-security.js';
import type { Opening, PrivateEntry } from '../topology/private-ports.js';
import type { HostRuntime } from '../topology/runtime.js';
import type { SecurePart } from '../topology/secure-parts.js';
import type { TunnelSettings } from '../topology/tunnel.js';
import type { FirewallMode, Role } from '../topology/types.js';
import type { FileSettings } from './file-settings.js';
import type { DesiredLabeledPorts, LabeledRules } from './labeled-ports.js';

export interface DesiredFile {
  /** Absolute path on the host. */
  readonly path: string;
  /** Permission bits, e.g. 0o755. */
  readonly mode: number;
  readonly content: string;
}

/** Rounds of a rollout, see desired/secrets. */
export type Stage = 1 | 2 | 3;

/** DNS settings of a host. */
export interface DesiredDns {
  readonly containers: boolean;
  readonly hosts: boolean;
  readonly search: readonly string[];
  /** Resolvers that the document names; empty: those of the host are used. */
  readonly upstream: readonly string[];
  readonly bridge: string;
  /** Where `.consul` names are answered, by the resolver if there is one and otherwise by the agent: on the address of Docker's bridge, or on loopback. */
  readonly at: 'bridge' | 'loopback';
  readonly port: 53 | 8600;
  /** DNS listens on every address of the host (progrium/consul). */
  readonly everywhere: boolean;
  /** Path of our own configuration file for systemd-resolved. */
  readonly resolverPath: string;
  /** Docker is not restarted while other containers run on the host. */
  readonly sparesBusyHost?: true;
  /** Absent if containers ask the agent directly. */
  readonly resolver?: DesiredResolver;
}

/**
 * Where a resolver's upstream servers come from: the document or Docker's settings, the host's servers outside loopback, or the host's servers
 * including a stub on loopback.
 */
export type UpstreamSource = 'fixed' | 'host' | 'stub';

/** The resolver that the containers of a host ask. */
export interface DesiredResolver {
  readonly container: CompanionContainer;
  readonly image: DesiredImage;
  /** Addresses of the other servers of the datacenter. */
  readonly servers: readonly string[];
  readonly shortNames: boolean;
  /** It may forward to a DNS service on the host's loopback address. */
  readonly asksStub?: true;
  /** systemd-resolved asks it on a port of its own, which answers only for Consul. */
  readonly hostPort?: true;
  /** Its image may be too old for `read_timeout`. */
  readonly withoutTimeouts?: true;
  /** The folder in which the registrar keeps its last answers; absent if it gives none. */
  readonly lastAnswers?: string;
  /** The files of the systemd unit that looks after it; empty if the document turns that off. */
  readonly watchdog: readonly DesiredFile[];
}

/** A part of an agent's configuration, as JSON. */
export type Settings = Readonly<Record<string, unknown>>;

export interface SecretPart {
  readonly part: SecurePart;
  /** Settings in the secret file, from the first stage of a rollout to the last, which a new cluster gets. */
  readonly stages: readonly [Settings, Settings, Settings];
  /** Settings with which a new agent starts, if they are not those of the last stage. */
  readonly fresh?: Settings;
}

/** A file with secrets, and the files that it names; the plan and the exports know them without the secrets. */
export interface SecretFile {
  readonly path: string;
  readonly mode: number;
  /** Root-only parent directory, mode 0700. */
  readonly root: string;
  readonly parts: readonly SecretPart[];
  /** Present in an adopted cluster. */
  readonly kept?: KeptSettings;
  /** Files in the same directory, with the same mode. */
  readonly files: readonly { readonly path: string; readonly template: string }[];
}

export interface DesiredMount {
  readonly type: 'bind' | 'volume';
  /** Shared with other users of the path, so it must keep its SELinux label. */
  readonly shared?: true;
  /** Absolute path (bind) or volume name. */
  readonly source: string;
  readonly target: string;
  readonly readOnly: boolean;
}

export interface DesiredContainer {
  readonly name: string;
  readonly image: string;
  readonly hostname: string;
  /** Arguments after the image, one string each. */
  readonly command: readonly string[];
  /** `NAME=value`. */
  readonly env: readonly string[];
  /** User of the image that the container runs as, in the group of the host's Docker socket; absent: the image's default. */
  readonly dockerUser?: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly mounts: readonly DesiredMount[];
  /** Log size options, for engines whose log driver supports them; absent: the engine's defaults. */
  readonly logOptions?: Readonly<Record<string, string>>;
  /** The host's `runtime`, whose variables and mounts are also in `env` and `mounts`. */
  readonly runtime?: HostRuntime;
  /** Path of the secret file that an entrypoint checks at every start; absent if the cluster has no secrets. A plan does not compare it. */
  readonly checkedFile?: string;
  readonly networkMode: 'host';
  /** With `userns-remap`, Docker allows host networking only for containers in the host's user namespace. */
  readonly usernsMode: 'host';
  readonly restart: 'always';
}

/** Where a host's image comes from. */
export interface DesiredImage {
  /** Reference that an engine pulls; not the container's if the image is pinned or comes from a mirror. */
  readonly from: string;
  /** Required manifest digest, `sha256:…`; absent if any image of that name is accepted. */
  readonly digest?: string;
  /** Registry user; the password is entered separately, and never part of a plan or an export. */
  readonly user?: string;
}

export interface PortRule {
  readonly port: number;
  readonly protocol: 'tcp' | 'udp';
  /** Purpose of the port in Consul's terms, e.g. `LAN gossip`. */
  readonly purpose: string;
  /** `cluster`: only from the cluster's other addresses; `any`: from anywhere (exposed API). */
  readonly from: 'cluster' | 'any';
}

export interface DesiredFirewall {
  readonly mode: FirewallMode;
  readonly rules: readonly PortRule[];
  /** The document's networks; without them, the addresses of the other hosts, to which the planner adds their measured sources. */
  readonly sources: readonly string[];
  /** The sources are the document's networks. */
  readonly byNetwork?: true;
}

/** Properties of a service that the catalog reports. */
export interface RegisteredService {
  readonly id: string;
  readonly name: string;
  /** 0 if it has none. */
  readonly port: number;
  /** Empty if it is the node's. */
  readonly address: string;
  readonly tags: readonly string[];
  /** Others may change its tags in the catalog (`enable_tag_override`), so they are not compared. */
  readonly anyTags?: true;
  readonly meta: Readonly<Record<string, string>>;
  /** Notes of our checks, sorted. */
  readonly checks: readonly string[];
}

/** Services of a node's agent, which reads them again on reload, without a restart. */
export interface DesiredServices {
  /** Path of the services file, and its path in the other, unused directory, where no file may be left. */
  readonly path: string;
  readonly otherPath: string;
  /** The file; absent if the node has no services. */
  readonly file?: DesiredFile;
  /** Replaces `file` if ACLs are on: with a placeholder for the agent's token. */
  readonly secret?: { readonly path: string; readonly template: string };
  readonly registered: readonly RegisteredService[];
}

/** Desired state of daily snapshots on a server's host. */
export interface DesiredSnapshots {
  readonly keep: number;
  /** Time of day on the host's clock, `03:17`. */
  readonly at: string;
  /** Template of the file with the token; absent without ACLs. */
  readonly token?: string;
  /** The script, and systemd's units. */
  readonly files: readonly DesiredFile[];
}

/** The tunnel, which is the same for all hosts. */
export interface DesiredTunnel extends TunnelSettings {
  /** The hosts that have a node. */
  readonly ends: readonly { readonly host: string; readonly address: string; readonly endpoint: string }[];
}

export interface TunnelPeer {
  /** Absent for a host that the document no longer has. */
  readonly host?: string;
  /** Its public key; absent if an earlier step of the plan creates it. */
  readonly key?: string;
  readonly endpoint: string;
  /** It has two while it moves to another one. */
  readonly addresses: readonly string[];
}

/** A host's configuration of WireGuard, without its private key. */
export interface TunnelConfig {
  /** With the prefix length of their networks. */
  readonly addresses: readonly string[];
  readonly port: number;
  readonly mtu: number;
  readonly peers: readonly TunnelPeer[];
}

export interface DesiredNode {
  readonly clusterId: string;
  readonly clusterName: string;
  readonly datacenter: string;
  readonly node: string;
  readonly host: string;
  readonly role: Role;
  readonly bootstrapFlag: boolean;
  readonly advertise: string;
  /** Address at which servers of other datacenters reach it. */
  readonly wanAddress: string;
  /** Behind NAT: the host's own address for which `advertise` stands. Present only with a registrar. */
  readonly localAddress?: string;
  /** Address of the agent's HTTP API as set in the document; absent: the address that Raftyard configures. */
  readonly httpApi?: string;
  readonly workdir: string;
  /** consul-start.sh first, then configuration files (none in the classic style). */
  readonly files: readonly DesiredFile[];
  /** Document settings in a server's configuration file; absent for a client, and in the classic style. */
  readonly fileSettings?: FileSettings;
  /** A client that does not leave its cluster when it is stopped. */
  readonly staysMember?: true;
  /** The only server of its datacenter, whose settings file lifts the limit on its time offline. */
  readonly startsAtAnyAge?: true;
  /** The merged `config` keys for this agent; absent if empty. Its file is in `files`. */
  readonly config?: ConsulConfig;
  /** Absent if the cluster has no secrets. */
  readonly secret?: SecretFile;
  /** Absent in the classic style. Its file is in `files` too. */
  readonly services?: DesiredServices;
  /** Absent on clients, if the document disables snapshots, or if they need a token that it does not allow. */
  readonly snapshots?: DesiredSnapshots;
  /** Named data volume, absent for anonymous data. */
  readonly volume?: { readonly name: string; readonly labels: Readonly<Record<string, string>> };
  readonly image: DesiredImage;
  /** Consul version as found on the host, else from the image's tag; absent if unknown. */
  readonly version?: string;
  readonly container: DesiredContainer;
  /** Absent if the document does not enable DNS. */
  readonly dns?: DesiredDns;
  /** Present with `api: containers`: the interface on whose address the HTTP API listens too. */
  readonly containerApi?: { readonly bridge: string };
  /** Present if the document has `privatePorts`. */
  readonly privatePorts?: DesiredPrivatePorts;
  /** Present if the document has a registrar. */
  readonly labeledPorts?: DesiredLabeledPorts;
  /** The document's list, which also applies to a host that has lost its registrar. */
  readonly publicPorts?: readonly string[];
  /** Present if the document has one; `advertise` is then the host's address in it. */
  readonly tunnel?: DesiredTunnel;
  readonly firewall: DesiredFirewall;
}

/** The private ports of a host. An entry is a port or a range. */
export interface DesiredPrivatePorts {
  /** The interface of Docker's default bridge. */
  readonly bridge: string;
  /** As the document lists them. */
  readonly entries: readonly PrivateEntry[];
  /** The agent's ports; empty if they are not private. */
  readonly consul: readonly string[];
  /** The user's ports. */
  readonly ports: readonly string[];
  /** Who else may connect to some of the user's ports; absent if nobody may. */
  readonly openings?: readonly Opening[];
  /** The entries of the document's networks, apart from single addresses that it gives to a member. */
  readonly outsiders: readonly string[];
  /** The document's networks, and the advertise addresses outside them. All hosts share this list, and the next. */
  readonly admitted: readonly string[];
  /** The hosts that have a node. Their SSH address is absent if the document has networks. */
  readonly members: readonly { readonly host: string; readonly login?: string }[];
}

/** The rules of a host's private ports. */
export interface PrivateRules extends Pick<DesiredPrivatePorts, 'consul' | 'ports' | 'openings'> {
  /** Addresses and networks. */
  readonly admitted: readonly string[];
  /** Docker's bridges that have a name of their own, apart from the default one. */
  readonly bridges: readonly string[];
  /** On a host that masquerades: the addresses of the other members that are not admitted, but lead to their private ports too. */
  readonly alsoAt?: readonly string[];
  /** The address at which containers query Consul's names on port 53, and the interfaces beside Ethernet on which other machines could do so too. */
  readonly dns?: { readonly address: string; readonly interfaces: readonly string[] };
}

/** What a host's guard protects. */
export interface GuardSettings {
  /** The interface of Docker's default bridge. */
  readonly bridge: string;
  readonly api: boolean;
  readonly private?: PrivateRules | undefined;
  readonly labeled?: LabeledRules | undefined;
  /** The addresses that a route keeps local behind NAT. */
  readonly local?: readonly string[] | undefined;
}

/** Where an agent listens. */
export interface AgentListeners {
  /** For the configuration file. */
  readonly settings: Settings & { readonly addresses?: Settings };
  /** The same as options, for the classic style, which has no file. */
  readonly options: readonly string[];
  readonly env: readonly string[];
}

/** A policy that Raftyard creates, in Consul's rule language. */
export interface AclPolicy {
  readonly name: string;
  readonly description: string;
  readonly rules: string;
}

/** A token that Raftyard creates; `secret` is its name in the secret store. */
export interface AclToken {
  readonly secret: string;
  readonly description: string;
  readonly policies: readonly string[];
}

export interface AclObjects {
  readonly policies: readonly AclPolicy[];
  readonly tokens: readonly AclToken[];
}

/** A container that a capability runs beside an agent. */
export interface CompanionContainer {
  readonly name: string;
  readonly image: string;
  readonly command: readonly string[];
  readonly labels: Readonly<Record<string, string>>;
  /** As for `docker run -v`. */
  readonly binds: readonly string[];
  /** The only Linux capabilities that it has. */
  readonly capAdd?: readonly string[];
}
