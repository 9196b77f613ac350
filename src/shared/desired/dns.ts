/**
 * DNS for containers and hosts: where an agent's DNS listens, and its DNS settings.
 *
 * For containers, Consul itself listens on port 53 of Docker's bridge: this needs no redirect rule that a reload could flush. Consul gets
 * the bridge's address as a template, which it evaluates at each start, so that the address is in no document.
 * https://developer.hashicorp.com/consul/docs/reference/agent/configuration-file/general#addresses
 */
import type { ImageFamily } from '../consul/index.js';
import type { Host, Topology } from '../topology/types.js';
import type { DesiredDns, Settings } from './types.js';

/** Name of Docker's default bridge, unless it is configured otherwise. */
export const DEFAULT_BRIDGE = 'docker0';

/** Data for an agent's configuration that only preflight can find on its host. */
export interface DiscoveredSettings {
  /** Interface of the engine's default bridge. */
  readonly bridge?: string;
  /** Resolvers for all other names. */
  readonly upstream: readonly string[];
  /** Consul version there, if known other than from the image's tag. */
  readonly version?: string;
  /**
   * Set if the image has hashicorp/consul's entrypoint, regardless of its name: the entrypoint variables that its container may be given.
   */
  readonly entrypoint?: readonly string[];
}

/** By host name; without it, defaults apply to every host. */
export type DiscoveredByHost = ReadonlyMap<string, DiscoveredSettings>;

/** Makes hashicorp/consul's entrypoint let Consul bind ports below 1024. */
export const LOW_PORTS = 'CONSUL_ALLOW_PRIVILEGED_PORTS=yes';

/** Makes hashicorp/consul's entrypoint keep the user and groups that the container was started with. */
export const KEEP_USER = 'CONSUL_DISABLE_PERM_MGMT=1';

/** Returns the path of our configuration file for systemd-resolved, named after the document's id. */
export const resolverPath = (id: string): string =>
  `/etc/systemd/resolved.conf.d/raftyard-${id.slice(0, 8)}.conf`;

/** Returns the interface of Docker's default bridge on a host. */
export function bridgeOn(host: Host, found: DiscoveredByHost | undefined): string {
  const name = found?.get(host.name)?.bridge;
  return name !== undefined && /^[A-Za-z0-9_.-]{1,15}$/.test(name) ? name : DEFAULT_BRIDGE;
}

/** Returns the DNS settings of a host; undefined if the document does not enable DNS. */
export function desiredDns(
  { dns, id, api }: Topology,
  family: ImageFamily,
  host: Host,
  found: DiscoveredByHost | undefined,
): DesiredDns | undefined {
  if (dns === undefined) return undefined;
  const old = family.family === 'progrium';
  return {
    ...dns,
    bridge: bridgeOn(host, found),
    at: dns.containers ? 'bridge' : 'loopback',
    port: dns.containers || old ? 53 : 8600,
    everywhere: old && (dns.containers || api === 'exposed'),
    resolverPath: resolverPath(id),
  };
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

/** Where an agent listens. */
export interface AgentListeners {
  /** For the configuration file. */
  readonly settings: Settings & { readonly addresses?: Settings };
  /** The same as options, for the classic style, which has no file. */
  readonly options: readonly string[];
  readonly env: readonly string[];
}

/** Returns the DNS settings of a host's agent, for a file or as options. */
export function agentDns(
  { dns, api, bootstrap }: Topology,
  family: ImageFamily,
  host: Host,
  found: DiscoveredByHost | undefined,
): AgentListeners {
  if (dns === undefined) return { settings: {}, options: [], env: [] };
  const known = found?.get(host.name);
  const recursors = dns.upstream.length > 0 ? dns.upstream : (known?.upstream ?? []);
  const old = family.family === 'progrium';
  // Listen on all addresses only if unavoidable: with recursors, the agent is an open resolver.
  const address = old
    ? dns.containers && api !== 'exposed'
      ? '0.0.0.0'
      : undefined
    : dns.containers
      ? bridgeAddress(bridgeOn(host, found))
      : '127.0.0.1';
  const port = dns.containers && !old ? 53 : undefined;
  const settings = {
    ...(recursors.length === 0 ? {} : { recursors }),
    ...(address === undefined ? {} : { addresses: { dns: address } }),
    ...(port === undefined ? {} : { ports: { dns: port } }),
  };
  // `-hcl` passes a part of a configuration file as an option: https://developer.hashicorp.com/consul/commands/agent#_hcl
  const options = [
    ...recursors.map((server) => `-recursor=${server}`),
    ...(address === undefined || old ? [] : [`-hcl=addresses { dns = ${JSON.stringify(address)} }`]),
    ...(port === undefined ? [] : [`-dns-port=${port}`]),
  ];
  return {
    settings: bootstrap === 'classic' ? {} : settings,
    options: bootstrap === 'classic' ? options : [],
    // hashicorp/consul's entrypoint drops root; with this variable it lets Consul bind ports below 1024.
    env: port !== undefined && readsVariable(family, known, LOW_PORTS) ? [LOW_PORTS] : [],
  };
}

/** Returns the configuration for systemd-resolved: it resolves `.consul` through Consul, and all other names as before. */
export function resolverFile(address: string, port: number): string {
  const server = port === 53 ? address : `${address}:${port}`;
  return `# Names below .consul are asked of the Consul agent on this host. Written by Raftyard.\n[Resolve]\nDNS=${server}\nDomains=~consul\n`;
}
