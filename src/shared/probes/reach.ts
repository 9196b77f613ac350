/** Who can reach a port of a host, as far as the host itself can tell. Pure. */

import { GATEWAY_BRIDGE, isGeneratedBridge } from '../shell/bridge-rules.js';
import { firstOf, type Message, msg } from '../text/index.js';
import type { Opening } from '../topology/private-ports.js';
import {
  coversPort,
  insideOf,
  isIpAddress,
  isLoopback,
  isPrivateAddress,
  isUnspecified,
} from '../values/index.js';

/** The rules of one cluster's private ports, as the packet filter has them. */
export interface RulesInForce {
  readonly ports: readonly string[];
  /** Addresses and networks. */
  readonly admitted: readonly string[];
  /** The interfaces that stand for the host's containers, apart from those that Docker names. */
  readonly bridges: readonly string[];
  /** They also stop a neighbor that has a route to a container's own address. */
  readonly closesRoutes: boolean;
  /** Who else may connect to some of the ports; absent if nobody may. */
  readonly openings?: readonly Opening[];
  /** They also stop what the host routes to the private ports of other members. Absent in the rules of earlier releases. */
  readonly guardsGateway?: boolean;
}

/** From the narrowest to the widest. `firewall`: the host's firewall decides. `network`: any machine that reaches the host. */
const REACHES = ['host', 'cluster', 'networks', 'firewall', 'network', 'internet'] as const;
export type Reach = (typeof REACHES)[number] | 'unknown';

export const REACH_TEXT: Readonly<Record<Reach, Message>> = {
  host: msg`only its host`,
  cluster: msg`private`,
  networks: msg`private to the allowed networks`,
  firewall: msg`as the firewall allows`,
  network: msg`open to the host’s networks`,
  internet: msg`open to the internet`,
  unknown: msg`access unknown`,
};

/** A socket through which a service accepts connections. */
export interface Entrance {
  readonly address: string;
  readonly port: number;
  /** The bridges of its container, if Docker publishes it. No firewall of the host applies then. */
  readonly bridges?: readonly string[] | undefined;
}

export interface HostExposure {
  readonly hasPublicAddress: boolean;
  /** undefined: unknown. */
  readonly rules: readonly RulesInForce[] | undefined;
  readonly hasFirewall: boolean | undefined;
}

export interface ServiceReach {
  readonly reach: Reach;
  /** The ports that are not private. */
  readonly openPorts: readonly number[];
}

const guards = (rules: RulesInForce, bridge: string): boolean =>
  rules.closesRoutes &&
  (isGeneratedBridge(bridge) || bridge === GATEWAY_BRIDGE || rules.bridges.includes(bridge));

function reachOfEntrance({ address, port, bridges }: Entrance, host: HostExposure): Reach {
  if (host.rules === undefined) return 'unknown';
  const rules = host.rules.find(({ ports }) => coversPort(ports, port));
  if (rules !== undefined) {
    if (bridges?.some((bridge) => !guards(rules, bridge))) return 'network';
    return rules.admitted.some((one) => one.includes('/')) ? 'networks' : 'cluster';
  }
  // Before Docker 28, a neighbor can reach a container at its own address, wherever its port is published.
  if (isLoopback(address)) return bridges === undefined ? 'host' : 'network';
  if (bridges === undefined && host.hasFirewall !== false) return host.hasFirewall ? 'firewall' : 'unknown';
  const isEverywhere = !isIpAddress(address) || isUnspecified(address);
  return (isEverywhere ? host.hasPublicAddress : !isPrivateAddress(address)) ? 'internet' : 'network';
}

/** Returns the widest reach among the entrances of a service; undefined if it has none. */
export function reachOf(entrances: readonly Entrance[], host: HostExposure): ServiceReach | undefined {
  if (entrances.length === 0) return undefined;
  const all = entrances.map((one) => reachOfEntrance(one, host));
  const widest = REACHES.findLast((one) => all.includes(one));
  const isPrivate = (port: number): boolean =>
    host.rules?.some(({ ports }) => coversPort(ports, port)) ?? true;
  return {
    reach: widest === undefined || (all.includes('unknown') && widest !== 'internet') ? 'unknown' : widest,
    openPorts: [...new Set(entrances.map(({ port }) => port))].filter((port) => !isPrivate(port)),
  };
}

/** Returns the addresses and networks outside the cluster that the rules admit to a port. */
export const openedTo = ({ openings = [] }: RulesInForce, port: number): string[] => [
  ...new Set(openings.flatMap((one) => (coversPort([one.port], port) ? one.from : []))),
];

const admittedTo = (rules: RulesInForce, port: number): string[] => [...openedTo(rules, port), ...rules.admitted];

/** Returns the rules that keep a port from a machine with these addresses; undefined if they admit one of them. */
export const rulesAgainst = (
  all: readonly RulesInForce[] | undefined,
  port: number,
  addresses: readonly string[],
): RulesInForce | undefined =>
  all?.find((rules) => coversPort(rules.ports, port) && !addresses.some(insideOf(admittedTo(rules, port))));

export const privatePortText = (host: string, port: number, rules: RulesInForce): Message =>
  msg`port ${String(port)} is private on ${host}, which admits only its own containers and ${firstOf(admittedTo(rules, port))}`;
