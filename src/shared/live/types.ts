/** Types of the live view: the cluster's state as reported by Consul, and the changes between two states. */

import type { DnsOutage } from '../probes/dns-outage.js';
import type { Message, Text } from '../text/message.js';
import type { Quorum } from '../values/index.js';
import type { Mute } from '../values/mutes.js';
import type { ExpectedState } from './expected/types.js';
import type { FailureState } from './failure.js';
import type { NameVerdict } from './names/types.js';
import type { ServiceEndpoint } from './ports.js';
import type { LiveProblemCode, ProblemSeverity } from './problem-codes.js';
export type LiveStatus = 'alive' | 'failed' | 'left' | 'leaving' | 'unreachable' | 'missing' | 'none';
export type ContainerState = 'running' | 'exited' | 'missing' | 'restarting' | 'paused';
export type CheckStatus = 'passing' | 'warning' | 'critical';

export interface LiveCheck {
  readonly id: string;
  readonly name: string;
  readonly status: CheckStatus;
  /** Truncated to a few hundred characters. */
  readonly output: string;
  /** Present for a critical check without output that has changed since its registration. */
  readonly hasChanged?: true;
}

/** Encryption of an agent's traffic. */
export interface LiveSecurity {
  /** Its gossip traffic is encrypted. */
  readonly gossip: boolean;
  /** Its outgoing RPC uses TLS. */
  readonly tls: boolean;
  /** ISO 8601: expiry of the certificate on its HTTPS port. */
  readonly certificateEnds?: string;
  /** The certificate expires soon enough for the next apply to renew it. */
  readonly endsSoon?: boolean;
  /** Present if the certificate has expired. */
  readonly expired?: true;
}

export interface LiveNode {
  readonly name: string;
  readonly role: 'server' | 'client';
  readonly address: string;
  /**
   * Consul's member status. For nodes unknown to Consul: `unreachable` if the agent does not answer us either, else `missing`; `none`
   * before the first answer.
   */
  readonly status: LiveStatus;
  /** null if this Consul cannot report it (before 0.7) or was not queried yet. */
  readonly voter: boolean | null;
  /** Present for a voter that gossip reports as alive, but that does not count toward quorum. */
  readonly notWorking?: true;
  readonly leader: boolean;
  /** Empty if unknown. */
  readonly version: string;
  /** null if Docker on its host cannot be queried. */
  readonly container: ContainerState | null;
  /** Present while watching, if the host of a server has neither its container nor its data volume. */
  readonly noVolume?: true;
  /** false: a member that is not in the document. */
  readonly inTopology: boolean;
  /** Whether the agent's API answers us; null for nodes that are not queried. */
  readonly reachable: boolean | null;
  readonly checks: { readonly passing: number; readonly warning: number; readonly critical: number };
  /** Reason of the maintenance, empty if none was given; absent if not in maintenance. `checks` excludes maintenance checks. */
  readonly maintenance?: string;
  /** Checks of the node itself, including `serfHealth`; service checks are listed with their instances. */
  readonly nodeChecks: readonly LiveCheck[];
  /** Servers only, if the agent reports it. */
  readonly raft?: {
    /** Time since the last contact with the leader; 0 on the leader itself. */
    readonly lastContactMs?: number;
    readonly lastIndex?: number;
    readonly appliedIndex?: number;
  };
  /** Servers only, if the agent reports it. */
  readonly security?: LiveSecurity;
}

/** A value is absent if it is unknown. */
export interface HostFigures {
  readonly host: string;
  /** Of the fullest disk with the data of Docker or of the agent. */
  readonly freeDiskKib?: number;
  readonly freeMemoryKib?: number;
  readonly load?: number;
  readonly processors?: number;
  readonly uptimeS?: number;
  readonly needsReboot?: boolean;
}

export interface LiveRaftServer {
  readonly node: string;
  readonly id: string;
  readonly address: string;
  readonly voter: boolean;
  readonly leader: boolean;
  /** Raft protocol version; empty if not reported. */
  readonly protocol: string;
}

export interface LiveRtt {
  readonly a: string;
  readonly b: string;
  /** Estimated from Consul's network coordinates. */
  readonly ms: number;
}

export interface LiveDatacenter {
  readonly name: string;
  /** Node name (address if it has none); null if there is no leader. */
  readonly leader: string | null;
  /** The current or previous leader, for 'moved from … to …'. */
  readonly lastLeader: string | null;
  /** ISO 8601: time of the last answer from a server of this datacenter; null while any server answers. */
  readonly staleSince: string | null;
  readonly nodes: readonly LiveNode[];
  /** Empty if this Consul has no coordinates (before 0.6). */
  readonly rtt: readonly LiveRtt[];
  /** null if the voters are unknown. */
  readonly quorum: Quorum | null;
  /** null if this Consul cannot report the Raft configuration (before 0.7). */
  readonly raft: readonly LiveRaftServer[] | null;
}

export interface LiveServiceInstance extends ServiceEndpoint {
  readonly node: string;
  readonly id: string;
  readonly tags: readonly string[];
  readonly checks: readonly LiveCheck[];
  /** Checks of its node that are not passing, which Consul counts against the instance; absent if there are none. */
  readonly failingNodeChecks?: readonly LiveCheck[];
  /** Reason of the maintenance, empty if none was given; absent if the instance is not in maintenance. */
  readonly maintenance?: string;
}

export interface LiveService {
  readonly datacenter: string;
  readonly name: string;
  readonly instances: readonly LiveServiceInstance[];
  /** Added by `judgedServices`. */
  readonly verdict?: NameVerdict;
}

export interface LiveWanLink {
  readonly a: string;
  readonly b: string;
  /** `cut`: at least one side sees no living server of the other in WAN gossip; null: unknown. */
  readonly state: 'connected' | 'cut' | null;
  /** Median of the estimated round-trip times between the servers; null if unknown. */
  readonly ms: number | null;
}

export type { LiveProblemCode, ProblemSeverity };

/** Servers that form one Raft cluster. */
export interface ServerSet {
  readonly servers: readonly { readonly node: string; readonly host: string }[];
  /** The document has one of them on its host. */
  readonly inDocument: boolean;
  /** ISO 8601: when the oldest of them started with its data; null if unknown. */
  readonly since: string | null;
  /** Number of keys in its KV store; null if unknown. */
  readonly keys: number | null;
  /** Why the number of keys is unknown. */
  readonly keysUnknown?: Text;
}

/** A container that has ended with an error, keeps restarting, could not be started, or runs with a fault. */
export interface CrashedContainer {
  /** Docker's full ID. */
  readonly id: string;
  readonly name: string;
  readonly exitCode?: number;
  /** When it crashed, in milliseconds since 1970 by its host's clock; absent if that is unknown. */
  readonly endedAt?: number;
  readonly state: FailureState;
  /** Present if Docker starts it again by itself. */
  readonly restarting?: true;
  /** Present if it runs: it is a worker that fails its HEALTHCHECK, or it has crashed within the last hour. */
  readonly running?: 'unhealthy' | 'restarted';
  /** For a worker: its Compose project and service, or else its name. */
  readonly group?: string;
  /** Present if the document mutes its failure. */
  readonly muted?: true;
  /** The names of the services that its labels define. */
  readonly services: readonly string[];
}

/** A container without a label that has failed. */
export interface CrashedWorker
  extends Omit<CrashedContainer, 'services' | 'muted' | 'restarting' | 'running'> {
  readonly datacenter: string;
  readonly node: string;
  /** Its Compose project and service, or else its name. */
  readonly group: string;
  /** Absent in the reports of earlier releases. */
  readonly message?: Message;
  /** Present if it publishes a port, unless it was replaced or is an old leftover. */
  readonly publishes?: true;
}

export interface LiveProblem {
  readonly code: LiveProblemCode;
  readonly severity: ProblemSeverity;
  /** Empty for a host without a node. */
  readonly datacenter: string;
  readonly node?: string;
  readonly host?: string;
  readonly service?: string;
  readonly message: Message;
  /** Explanation or suggested action. */
  readonly hint?: Message;
  /** Added by `status` and `watch`: commands that resolve or explain the problem, best first. */
  readonly remedies?: readonly string[];
  /** For an agent or Docker that is down: its message names the cause, which its log, its files or its disk show. */
  readonly diagnosed?: true;
  /** For `docker-unavailable`: Docker is stopped, rather than running and failing. */
  readonly dockerStopped?: true;
  /** For `container-dns-broken`: what keeps the containers from the resolver. */
  readonly cause?: DnsOutage['cause'];
  /** For `split-servers`: the sets of servers that claim the datacenter. */
  readonly sets?: readonly ServerSet[];
  /** For `service-public`: the entries that the document's `privatePorts` lacks. */
  readonly privatePorts?: readonly string[];
  /** For the verdict on a name: the tags that it is about; absent if it is about the service itself. */
  readonly tags?: readonly string[];
  /** For a verdict: the nodes of the instances that cause it. For a problem of several agents: those. */
  readonly nodes?: readonly string[];
  /** For a verdict, a node that is down, or a switchover: the entries of the document's `mute` that would accept it. */
  readonly mutes?: readonly Mute[];
  /** For `mute-outdated` and `mute-unused`: the entries to remove from the document's `mute`. */
  readonly prune?: readonly Mute[];
  /** The hosts that are down and probably cause it. The problem of such a host has its own name here. */
  readonly lostHosts?: readonly string[];
  /** It is about an entry of the document's `expect`. */
  readonly expected?: true;
  /** For an expected address: that address, without its query. */
  readonly address?: string;
  /** For `name-down`: its instances have left the catalog, so only this watcher knows of it. */
  readonly reaped?: true;
  /** For `service-crashed`, `container-crashed`, `container-down` and `worker-failed`. */
  readonly container?: CrashedContainer;
  /** For `service-withheld`: what is in maintenance. Without an `id`, that is the whole node. */
  readonly maintenance?: readonly { readonly node: string; readonly id?: string }[];
}

/** What an ACL token, or a load balancer, can make unavailable. `raft`: voters, quorum and autopilot. */
export type AddressFeature =
  'nodes' | 'services' | 'raft' | 'keys' | 'key-changes' | 'sessions' | 'metrics' | 'logs' | 'snapshots';

export interface Unavailable {
  /** What is missing. */
  readonly message: Message;
  /** The permission or step that provides it. */
  readonly hint: Message;
}

/** How a cluster that is connected by address is seen. */
export interface ClusterIdentity {
  /** `other`: no server has a known node ID. `unknown`: the IDs cannot be read. */
  readonly match: 'same' | 'other' | 'unknown';
  /** Changes when the user accepts another cluster for the document. */
  readonly accepted: number;
}

export interface LiveConnection {
  readonly address: string;
  /** Whether the address still leads to the document's cluster; absent until it has answered. */
  readonly identity?: ClusterIdentity;
  /** The agent that answers; null if the token may not read it, or if a load balancer picks one for each request. */
  readonly agent: string | null;
  /** `nodes`, `services`, `keys` and `key-changes` may still be available for some names. */
  readonly unavailable: Readonly<Partial<Record<AddressFeature, Unavailable>>>;
}

/** A host whose containers use the resolver only if they name its address. */
export interface OptInHost {
  readonly host: string;
  readonly address: string;
}

export interface LiveState {
  /** Only for a cluster that is connected by address. Its datacenters are empty until the address has answered. */
  readonly connection?: LiveConnection;
  readonly cluster: string;
  /** ISO 8601 */
  readonly asOf: string;
  /** ISO 8601: set while no datacenter has an answering server; the data is from that time. */
  readonly staleSince: string | null;
  /** Datacenter → node whose agent is queried. */
  readonly readingFrom: Readonly<Record<string, string>>;
  readonly datacenters: readonly LiveDatacenter[];
  readonly wan: readonly LiveWanLink[];
  readonly services: readonly LiveService[];
  /** Of the services that have an instance that does not pass; absent if there are none. */
  readonly verdicts?: readonly NameVerdict[];
  /** The entries of the document's `expect`; absent if it has none. */
  readonly expected?: readonly ExpectedState[];
  readonly problems: readonly LiveProblem[];
  /** The nodes whose hosts have a registrar, and whose containers are not known now; absent if there are none. */
  readonly unreadContainers?: readonly { readonly node: string; readonly isPending: boolean }[];
  /** The number of service instances of running containers that fail an unmuted check; absent if there are none. */
  readonly failingInstances?: number;
  /** The DNS domain; absent until an agent has reported it. */
  readonly domain?: string;
  readonly optInHosts?: readonly OptInHost[];
  /** Of the hosts that the last survey could read; absent if there are none. */
  readonly hostFigures?: readonly HostFigures[];
}

export type LiveEventKind =
  | 'leader-elected'
  | 'leader-lost'
  | 'leader-moved'
  | 'node-failed'
  | 'node-left'
  | 'node-alive'
  | 'node-joined'
  | 'voter-added'
  | 'voter-removed'
  | 'check-critical'
  | 'check-passing'
  | 'maintenance-on'
  | 'maintenance-off'
  | 'container-stopped'
  | 'container-started'
  | 'resolver-failed'
  | 'resolver-working'
  | 'registrar-failed'
  | 'registrar-working'
  | 'service-crashed'
  | 'worker-failed'
  | 'worker-unhealthy'
  | 'container-recovered'
  | 'name-gone'
  | 'name-back'
  | 'redeployed'
  | 'redeploy-idle'
  | 'redeploy-failed'
  | 'stale'
  | 'fresh'
  | 'wan-cut'
  | 'wan-back';

/** One change, as data; the window turns it into text. */
export interface LiveEvent {
  /** ISO 8601 */
  readonly at: string;
  readonly kind: LiveEventKind;
  readonly datacenter: string;
  readonly node?: string;
  /** Previous and new leader, state or version; `to`: the other datacenter of a WAN link. */
  readonly from?: string;
  readonly to?: string;
  readonly votersAlive?: number;
  readonly voters?: number;
  readonly service?: string;
  /** The name of an application's container. */
  readonly container?: string;
  /** The tags that have gone; empty if the whole service has. */
  readonly tags?: readonly string[];
  readonly check?: string;
  /** Reason of a maintenance; empty if none was given. */
  readonly reason?: string;
}
