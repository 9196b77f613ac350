/** Inputs of an agent's configuration that come from its host: Docker's bridge, resolvers and the image's entrypoint. */

import type { ImageFamily } from '../consul/index.js';
import type { Host } from '../topology/types.js';

/** Name of Docker's default bridge, unless it is configured otherwise. */
export const DEFAULT_BRIDGE = 'docker0';

/** Its address, unless that is taken or configured otherwise. */
export const DEFAULT_BRIDGE_ADDRESS = '172.17.0.1';

/** Data for an agent's configuration that only preflight can find on its host. */
export interface DiscoveredSettings {
  /** Interface of the engine's default bridge. */
  readonly bridge?: string;
  /** Resolvers for all other names. */
  readonly upstream: readonly string[];
  /** No interface of the host has its advertise address, so nothing can listen on that address. */
  readonly behindNat?: true;
  /** The host's own address in that case. */
  readonly localAddress?: string;
  /** Consul version there, if known other than from the image's tag. */
  readonly version?: string;
  /**
   * Set if the image has hashicorp/consul's entrypoint, regardless of its name: the entrypoint variables that its container may be given.
   */
  readonly entrypoint?: readonly string[];
  /** Its server was started with the WAL selected, so its Raft log may be there. */
  readonly wal?: true;
}

/** By host name; without it, defaults apply to every host. */
export type DiscoveredByHost = ReadonlyMap<string, DiscoveredSettings>;

/** Makes hashicorp/consul's entrypoint let Consul bind ports below 1024. */
export const LOW_PORTS = 'CONSUL_ALLOW_PRIVILEGED_PORTS=yes';

/** Makes hashicorp/consul's entrypoint keep the user and groups that the container was started with. */
export const KEEP_USER = 'CONSUL_DISABLE_PERM_MGMT=1';

/** Returns the interface of Docker's default bridge on a host. */
export function bridgeOn(host: Host, found: DiscoveredByHost | undefined): string {
  const name = found?.get(host.name)?.bridge;
  return name !== undefined && /^[A-Za-z0-9_.-]{1,15}$/.test(name) ? name : DEFAULT_BRIDGE;
}

/** Returns the address template; the name is a regular expression there. https://pkg.go.dev/github.com/hashicorp/go-sockaddr/template */
export const bridgeAddress = (bridge: string): string =>
  `{{ GetInterfaceIP "^${bridge.replaceAll('.', '[.]')}$" }}`;

/**
 * Returns whether a container gets a variable for hashicorp/consul's entrypoint. Without facts, as in exports, any image may have that
 * entrypoint, and others ignore {@link LOW_PORTS}.
 */
export const readsVariable = (
  { family }: Pick<ImageFamily, 'family'>,
  found: DiscoveredSettings | undefined,
  variable: string,
): boolean =>
  family === 'hashicorp' ||
  (found === undefined ? variable === LOW_PORTS : found.entrypoint?.includes(variable) === true);

/** Docker's default bridge on a host. */
export interface Bridge {
  readonly interface: string;
  /** Its IPv4 address. */
  readonly address: string;
}
