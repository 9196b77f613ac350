/** Ports of a Consul agent, https://developer.hashicorp.com/consul/docs/install/ports */
import type { ApiExposure, Role } from '../topology/types.js';
import { has } from '../versions/index.js';
import type { ImageFamily } from './image.js';

export type Protocol = 'tcp' | 'udp';

export interface ConsulPort {
  readonly port: number;
  readonly protocols: readonly Protocol[];
  /** In Consul's terminology. */
  readonly purpose: string;
  /** Which agents listen on it, if enabled. */
  readonly agents: 'servers' | 'all';
  /** Enabled by default in the versions that have it. */
  readonly byDefault: boolean;
}

/** Every default port of any Consul version; the capability table says which version has which. */
export const CONSUL_PORTS = [
  { port: 8300, protocols: ['tcp'], purpose: 'server RPC (Raft)', agents: 'servers', byDefault: true },
  { port: 8301, protocols: ['tcp', 'udp'], purpose: 'LAN gossip', agents: 'all', byDefault: true },
  { port: 8302, protocols: ['tcp', 'udp'], purpose: 'WAN gossip', agents: 'servers', byDefault: true },
  { port: 8400, protocols: ['tcp'], purpose: 'CLI RPC', agents: 'all', byDefault: true },
  { port: 8500, protocols: ['tcp'], purpose: 'HTTP API and UI', agents: 'all', byDefault: true },
  { port: 8501, protocols: ['tcp'], purpose: 'HTTPS API', agents: 'all', byDefault: false },
  { port: 8502, protocols: ['tcp'], purpose: 'gRPC (xDS)', agents: 'all', byDefault: false },
  // For cluster peering and dataplanes.
  { port: 8503, protocols: ['tcp'], purpose: 'gRPC over TLS', agents: 'servers', byDefault: true },
  { port: 8600, protocols: ['tcp', 'udp'], purpose: 'DNS', agents: 'all', byDefault: true },
] as const satisfies readonly ConsulPort[];

/** The DNS port of progrium/consul. */
const PROGRIUM_DNS: ConsulPort = {
  port: 53,
  protocols: ['tcp', 'udp'],
  purpose: 'DNS',
  agents: 'all',
  byDefault: true,
};

/** Returns the ports of an image's agent, ordered by number. */
export function portsOf({ family, version }: Pick<ImageFamily, 'family' | 'version'>): readonly ConsulPort[] {
  const known = CONSUL_PORTS.filter(({ port }) => has(version, 'port', String(port)));
  return family === 'progrium' ? [PROGRIUM_DNS, ...known.filter(({ port }) => port !== 8600)] : known;
}

export interface ListenQuestion {
  readonly family: Pick<ImageFamily, 'family' | 'version'>;
  readonly role: Role;
  /** Port of the HTTPS API, if servers have one. */
  readonly httpsPort?: number;
}

/** Returns the ports that an agent deployed by Raftyard listens on: it does not start if another program uses one. */
export const listensOn = ({ family, role, httpsPort }: ListenQuestion): readonly ConsulPort[] =>
  portsOf(family).filter(
    ({ port, agents, byDefault }) =>
      (byDefault && (agents === 'all' || role === 'server')) || (port === httpsPort && role === 'server'),
  );

export interface PortQuestion {
  readonly role: Role;
  /** Number of datacenters in the topology; WAN gossip needs at least two. */
  readonly datacenters: number;
  readonly api: ApiExposure;
  readonly family: Pick<ImageFamily, 'family' | 'version'>;
  /** Port of the HTTPS API, if servers have one: it is exposed instead of plain HTTP, and clients expose nothing. */
  readonly httpsPort?: number;
  /** The servers answer DNS for the resolvers of the other hosts. */
  readonly serversAnswerDns?: boolean;
}

export interface AgentPort {
  readonly port: number;
  readonly protocol: Protocol;
  readonly purpose: string;
  readonly from: 'cluster' | 'any';
}

/**
 * Returns the ports to open on a node and their allowed sources: server RPC and LAN gossip (plus WAN gossip with several datacenters) from
 * the cluster's other addresses, and the HTTP API from anywhere if it is exposed. DNS and gRPC stay closed.
 */
export function portsFor(question: PortQuestion): AgentPort[] {
  const { role, datacenters, api, family, httpsPort, serversAnswerDns } = question;
  const wanted = new Map<number, 'cluster' | 'any'>([[8301, 'cluster']]);
  if (role === 'server') wanted.set(8300, 'cluster');
  if (role === 'server' && datacenters > 1) wanted.set(8302, 'cluster');
  if (role === 'server' && serversAnswerDns === true) wanted.set(8600, 'cluster');
  if (api === 'exposed' && httpsPort === undefined) wanted.set(8500, 'any');
  if (api === 'exposed' && httpsPort !== undefined && role === 'server') wanted.set(httpsPort, 'any');
  return portsOf(family).flatMap(({ port, protocols, purpose }) => {
    const from = wanted.get(port);
    return from === undefined ? [] : protocols.map((protocol) => ({ port, protocol, purpose, from }));
  });
}

/** Port of the HTTP API. */
export const API_PORT = 8500;
/** Every agent listens there. */
export const GOSSIP_PORT = 8301;
/** Consul's default port for DNS. */
export const AGENT_DNS_PORT = 8600;

/** Carries the ACL token of a request to the HTTP API. */
export const TOKEN_HEADER = 'x-consul-token';
