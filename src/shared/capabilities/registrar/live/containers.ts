/** The containers of a cluster's hosts with their services, as `raftyard containers` and the window show them. */
import type { PortReach, Reach } from '../../../probes/reach.js';
import type { Message, Text } from '../../../text/index.js';

/** A service instance defined by a container's labels. */
export interface ContainerService extends Partial<Omit<PortReach, 'reach'>> {
  readonly id: string;
  readonly name: string;
  readonly address: string;
  readonly port: number;
  readonly tags: readonly string[];
  /** Worst status of its checks at the agent; `unregistered` if the agent does not have it, `unknown` if the agent does not answer. */
  readonly status: 'passing' | 'warning' | 'critical' | 'unregistered' | 'unknown';
  /** Number of its health checks at the agent; absent if it is `unregistered` or `unknown`. With 0, `passing` means that nothing has tested it. */
  readonly checkCount?: number;
  /** Present if it is `critical` only because it is in maintenance. */
  readonly maintenance?: true;
  /** Present while its host has its turn of a redeploy of this service. */
  readonly redeploying?: true;
  /** Who can reach it, as far as its host can tell; absent if nothing listens on its port. */
  readonly reach?: Reach;
}

/** A port of the host that leads to a container. */
export interface ListedPort extends PortReach {
  readonly port: number;
  /** `tcp`, `udp` or `sctp`. */
  readonly protocol: string;
  /** The port inside the container; absent if the container is on the host's network. */
  readonly containerPort?: number;
}

export interface ContainerCrash {
  /** `failed`: the registrar saw it exit without a request to stop. `unknown`: the registrar did not see the exit. `not-returned`: it ran until a shutdown. */
  readonly cause:
    | 'out-of-memory'
    | 'restart-loop'
    | 'failed'
    | 'unknown'
    | 'start-failed'
    | 'not-returned'
    | 'network-lost';
  /** 0 for `network-lost`, with which it still runs. */
  readonly exitCode: number;
  /** The container whose network it shared, for `network-lost`. */
  readonly owner?: string;
  /** Docker's error, for `start-failed`. */
  readonly error?: string;
}

/** A crash within the last hour, after which the container was started again. */
export interface RecentCrash {
  /** Milliseconds since 1970, by its host's clock. */
  readonly endedAt: number;
  readonly exitCode: number;
  /** How often Docker has restarted it since it was last started by hand. */
  readonly restarts: number;
}

/** Whether a container can resolve the names of services, judged by its DNS settings and the state of its host's resolver. */
export interface Resolving {
  readonly state: 'yes' | 'no' | 'unknown';
  /** The fix, or why it is unknown. */
  readonly hint?: Message;
}

export interface ListedContainer {
  readonly id: string;
  readonly name: string;
  readonly image: string;
  /** Docker's ID of its image, which differs between hosts that built the same source. */
  readonly imageId?: string;
  /** The registry digests of its image, as `sha256:…`. Empty if the image was built on the host; absent if they could not be read. */
  readonly digests?: readonly string[];
  /** Its Compose project; absent if it has none. */
  readonly project?: string;
  /** Its service in that project. */
  readonly composeService?: string;
  /** Docker's state: `running`, `exited`, `paused` … */
  readonly state: string;
  /** Present if it has run, and has ended. */
  readonly exitCode?: number;
  readonly services: readonly ContainerService[];
  /** The instances that its labels define; only while it does not run, and so has no `services`. */
  readonly defines?: readonly Pick<ContainerService, 'id' | 'name'>[];
  /** Present if it has no label, and is neither a one-off or interactive container, a Swarm task nor one of Raftyard's. */
  readonly worker?: true;
  /** Its published ports, or those on which it listens on the host's network, in ascending order; also those of its services. */
  readonly ports?: readonly ListedPort[];
  /** Present in place of `ports` if it is on the host's network, and its sockets could not be read. */
  readonly portsUnknown?: true;
  /** Why it has no service, or why one of its ports has none; absent if there is nothing to explain. */
  readonly reason?: Message;
  /** Its labels define a service but are invalid or not allowed. */
  readonly refused: boolean;
  /** Present if it has ended with an error, keeps restarting, was not started, or has lost its network. For a worker, the cause is never `unknown`. */
  readonly crash?: ContainerCrash;
  /** Present if it runs, and has no `crash`. */
  readonly recentCrash?: RecentCrash;
  /** Present if it is a running worker that fails its HEALTHCHECK. For a service, that is a check in Consul. */
  readonly unhealthy?: true;
  /** Present if it runs a labeled or a Compose service, which Docker would not start after a reboot. */
  readonly noRestartPolicy?: true;
  /** Labels that are unused, or do not work as they seem to; absent if there are none. */
  readonly remarks?: readonly Message[];
  /** Present for an agent or registrar that Raftyard manages. */
  readonly own?: true;
  /** Absent if it does not run, or is one of Raftyard's. */
  readonly resolves?: Resolving;
}

/** An instance on a node that is probably left over. */
export interface StaleInstance {
  readonly id: string;
  readonly name: string;
  readonly address: string;
  readonly port: number;
  readonly reason: Message;
}

/** `off`: the document does not register containers. `lagging`: it runs, but does not keep the agent up to date. */
export type RegistrarState = 'off' | 'running' | 'lagging' | 'stopped' | 'missing' | 'unknown';

export interface HostContainers {
  readonly host: string;
  readonly node: string;
  readonly datacenter: string;
  readonly registrar: RegistrarState;
  /** The registrar's problem, or why the host, its Docker Engine or its agent could not be queried. */
  readonly problem?: Text;
  /** Sorted by name. */
  readonly containers: readonly ListedContainer[];
  readonly stale: readonly StaleInstance[];
}

export interface ClusterContainers {
  /** Hosts that have a node, in the order of the document. */
  readonly hosts: readonly HostContainers[];
}
