/** Input and output of the mapping from containers to Consul services. */

/** A port binding as the engine reports it. */
export interface PortBinding {
  readonly HostIp?: string;
  readonly HostPort?: string;
}

/** A container's place in one of Docker's networks. An address that it lacks is empty. */
interface NetworkEndpoint {
  readonly Gateway?: string;
  readonly IPAddress?: string;
  readonly GlobalIPv6Address?: string;
  /** The addresses that it asks for. */
  readonly IPAMConfig?: { readonly IPv4Address?: string; readonly IPv6Address?: string } | null;
}

/** What a Swarm task belongs to; `unknown` if no manager answered. */
export type SwarmMode = 'service' | 'job' | 'unknown';

/**
 * The fields of `GET /containers/{id}/json` that the mapping reads. Docker 20 to 29 all have them; the engine writes `null` for an empty
 * list or map.
 */
export interface InspectedContainer {
  readonly Id: string;
  /** With a leading slash. */
  readonly Name: string;
  readonly Created?: string;
  /** The image's ID. */
  readonly Image?: string;
  /** Not from the engine's response: see `withSwarmMode`. */
  readonly swarmMode?: SwarmMode;
  readonly State?: {
    readonly Running?: boolean;
    readonly Paused?: boolean;
    readonly Restarting?: boolean;
    readonly StartedAt?: string;
    readonly Health?: { readonly Status?: string } | null;
  };
  readonly Config?: {
    readonly Image?: string;
    readonly Env?: readonly string[] | null;
    readonly Labels?: Readonly<Record<string, string>> | null;
    readonly ExposedPorts?: Readonly<Record<string, unknown>> | null;
    readonly StopSignal?: string;
    readonly StopTimeout?: number | null;
  };
  readonly HostConfig?: {
    readonly NetworkMode?: string | undefined;
    readonly PortBindings?: Readonly<Record<string, readonly PortBinding[] | null>> | null;
    readonly PublishAllPorts?: boolean | undefined;
    readonly AutoRemove?: boolean | undefined;
  };
  readonly Mounts?:
    | readonly { readonly Type?: string; readonly Name?: string; readonly Destination?: string }[]
    | null;
  readonly NetworkSettings?: {
    readonly Ports?: Readonly<Record<string, readonly PortBinding[] | null>> | null;
    readonly Networks?: Readonly<Record<string, NetworkEndpoint | null>> | null;
  };
}

export interface ContainerPort {
  /** The container's own port number. */
  readonly number: number;
  readonly protocol: string;
  /** Where other hosts reach it, or why they cannot. */
  readonly reached: Reached | 'port-local' | 'port-other-family';
}

export interface Reached {
  readonly address: string;
  readonly port: number;
  /** The port on the node's WAN address, if it is published there. */
  readonly wanPort?: number;
}

export type NamedPort = Pick<ContainerPort, 'number' | 'protocol'>;

export interface MappingOptions {
  /** Name of the host's Consul node; the first part of a default service ID. */
  readonly node: string;
  /** The node's advertise address, an IP address. */
  readonly address: string;
  /** Set behind NAT: the host's own address, at which the agent checks what is registered with `address`. */
  readonly checkAddress?: string;
  /** Set if other datacenters get this address for the services that are published on it. */
  readonly wanAddress?: string;
  /** The only service names that containers may claim; absent: any name. */
  readonly allowedNames?: readonly string[];
  /** Set if environment variables do not count. */
  readonly labelsOnly?: true;
  /** Set if HTTP and gRPC checks have a short interval and timeout by default. */
  readonly fastChecks?: true;
  /** Set if HTTP checks store the body of the response. */
  readonly checkOutput?: true;
}

/** The options, with what only the host knows. */
export interface HostOptions extends MappingOptions {
  /** Returns whether one of the host's addresses is on a bridge that other hosts cannot reach. */
  readonly isBridged?: (address: string) => boolean;
  /** IDs of the containers that have a service at the agent. */
  readonly registered?: ReadonlySet<string>;
}

export type CheckStatus = 'passing' | 'warning' | 'critical';

/** A check in the format of Consul's agent API. */
export interface CheckDefinition {
  readonly CheckID: string;
  readonly Name: string;
  readonly Notes?: string;
  readonly HTTP?: string;
  readonly Method?: string;
  readonly Header?: Readonly<Record<string, readonly string[]>>;
  readonly DisableRedirects?: boolean;
  readonly OutputMaxSize?: number;
  readonly TCP?: string;
  readonly GRPC?: string;
  readonly GRPCUseTLS?: boolean;
  readonly TLSSkipVerify?: boolean;
  readonly TLSServerName?: string;
  readonly TTL?: string;
  readonly Interval?: string;
  readonly Timeout?: string;
  readonly FailuresBeforeWarning?: number;
  readonly FailuresBeforeCritical?: number;
  readonly Status?: CheckStatus;
  readonly DeregisterCriticalServiceAfter?: string;
}

/** The body of `PUT /v1/agent/service/register`. */
export interface ServiceDefinition {
  readonly ID: string;
  readonly Name: string;
  readonly Address: string;
  readonly Port: number;
  readonly TaggedAddresses?: Readonly<Record<string, { readonly Address: string; readonly Port: number }>>;
  readonly Tags: readonly string[];
  readonly Meta: Readonly<Record<string, string>>;
  readonly Checks: readonly CheckDefinition[];
}

/** Expected format of a setting's value. */
export type ValueKind = 'name' | 'id' | 'path' | 'method' | 'host' | 'duration' | 'failures' | 'status';

/**
 * Why a container or one of its ports has no service, or what was left out of a service. `key` is a label or variable as written; `port`
 * is the container's own, such as `80/tcp`. No reason contains a value that might be secret.
 */
export type Reason =
  | { readonly code: 'not-labelled' | 'not-running' | 'paused' | 'no-ports' | 'too-many-ports' | 'too-large' }
  | { readonly code: 'one-off' | 'swarm-not-labelled' | 'swarm-ports' | 'host-ports' | 'ports-ineffective' }
  | { readonly code: 'swarm-job' }
  | { readonly code: 'shared-ports' | 'network-lost'; readonly container: string }
  | { readonly code: 'port-taken'; readonly port: string; readonly container: string }
  | { readonly code: 'check-protocol'; readonly key: string; readonly port: string }
  | { readonly code: 'port-not-published' | 'port-local' | 'port-other-family'; readonly port: string }
  | { readonly code: 'ignored' | 'script-check' | 'reserved' | 'credentials-required'; readonly key: string }
  | { readonly code: 'invalid-value'; readonly key: string; readonly expected: ValueKind }
  | { readonly code: 'name-not-allowed'; readonly name: string }
  | { readonly code: 'duplicate-id'; readonly id: string; readonly container: string }
  // The service is registered in spite of these.
  | { readonly code: 'swarm-job-kept' | 'swarm-mode-unknown' }
  | { readonly code: 'name-not-dns'; readonly name: string }
  | {
      readonly code:
        | 'credentials'
        | 'meta-key'
        | 'meta-value'
        | 'meta-count'
        | 'traefik-port'
        | 'traefik-foreign-port';
      readonly key: string;
    }
  | RuntimeReason;

/** Why a container would fail its new check. Only an earlier registrar reports it, which still gives the container its old kind of check. */
type ReplacementFailure = 'replacement-not-listening' | 'replacement-redirected';

/** Reasons that only the running registrar knows; they are in its status file. */
export type RuntimeReason =
  | { readonly code: 'stopping' }
  | {
      readonly code: 'id-taken' | 'redeploying' | 'check-ends-nowhere' | ReplacementFailure;
      readonly id: string;
    }
  | { readonly code: 'unreadable'; readonly detail: string }
  | { readonly code: 'refused' | 'removal-refused'; readonly id: string; readonly detail: string };

/** The state of a container's HEALTHCHECK. */
export type DockerHealth = 'starting' | 'healthy' | 'unhealthy';

export interface ContainerMapping {
  /** The container's full ID. */
  readonly id: string;
  /** The container's name, without the slash. */
  readonly name: string;
  /** Absent if the container has no HEALTHCHECK. */
  readonly health?: DockerHealth;
  readonly services: readonly ServiceDefinition[];
  /** Never empty if there are no services. */
  readonly reasons: readonly Reason[];
}
