/** The containers of a cluster's hosts with their services, as `raftyard containers` and the window show them. */
import type { Message, Text } from '../../../text/index.js';

/** A service instance defined by a container's labels. */
export interface ContainerService {
  readonly id: string;
  readonly name: string;
  readonly address: string;
  readonly port: number;
  readonly tags: readonly string[];
  /** Worst status of its checks at the agent; `unregistered` if the agent does not have it, `unknown` if the agent does not answer. */
  readonly status: 'passing' | 'warning' | 'critical' | 'unregistered' | 'unknown';
}

export interface ListedContainer {
  readonly id: string;
  readonly name: string;
  readonly image: string;
  /** Docker's state: `running`, `exited`, `paused` … */
  readonly state: string;
  readonly services: readonly ContainerService[];
  /** Why it has no service, or why one of its ports has none; absent if there is nothing to explain. */
  readonly reason?: Message;
  /** Its labels define a service but are invalid or not allowed. */
  readonly refused: boolean;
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
