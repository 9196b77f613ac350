/** The rules of a host's private ports: those that the document asks for, and those that apply while a plan runs. Pure. */

import type { DesiredPrivatePorts, PrivateRules } from '../../../desired/types.js';
import { oncePer } from '../../../memo.js';
import type { Facts, ReachableFacts } from '../../../plan/facts.js';
import { type Message, msg } from '../../../text/index.js';
import {
  canonicalAddress,
  insideOf,
  ipFamily,
  isGuestInterface,
  isInterfaceName,
  isIpAddress,
  isPrivateAddress,
  sameAddress,
} from '../../../values/index.js';
import type { OnHost, PlannedHost } from '../../contract/plan.js';
import { ETHERNET_PREFIXES } from '../desired/guard.js';

export const installedOn = ({ containerApi }: ReachableFacts) => containerApi?.private?.installed;

/** Returns the addresses that the others do not admit. */
export function notAdmitted(addresses: readonly string[], admitted: readonly string[]): string[] {
  const exact = new Set(admitted);
  const isInside = insideOf(admitted.filter((one) => one.includes('/')));
  return addresses.filter((one) => !exact.has(canonicalAddress(one)) && !exact.has(one) && !isInside(one));
}

export const withAdmitted = (admitted: readonly string[], more: readonly string[]): string[] =>
  [...new Set([...admitted, ...notAdmitted(more, admitted)])].sort();

/**
 * Returns a host's SSH address and the addresses from which it and its containers reach the others, if its own interfaces have them. An SSH gateway or a
 * forwarded port may belong to anyone.
 */
function verifiedAddresses(
  { login = '' }: DesiredPrivatePorts['members'][number],
  facts: ReachableFacts,
  peers: ReadonlySet<string>,
): string[] {
  const own = new Set(facts.addresses.map(({ address }) => canonicalAddress(address)));
  const sources = Object.entries(facts.sourceTowards).flatMap(([peer, source]) =>
    peers.has(peer) ? source : [],
  );
  return [...new Set([login, ...sources, ...(facts.containerApi?.private?.containerSources ?? [])])]
    .map(canonicalAddress)
    .filter((one) => isIpAddress(one) && own.has(one));
}

/** Computed once for all hosts, whose desired states share the list of members. */
const admittedOf = oncePer((all: Facts) =>
  oncePer((members: DesiredPrivatePorts['members']) =>
    oncePer((listed: readonly string[]) => {
      const peers = new Set(members.map(({ host }) => host));
      const verified = members.flatMap((member) => {
        const facts = all[member.host];
        return facts?.reachable === true ? verifiedAddresses(member, facts, peers) : [];
      });
      return withAdmitted(listed, verified);
    }),
  ),
);

/** Returns the addresses and networks of the cluster. */
export const clusterAddresses = (
  { members, admitted }: Pick<DesiredPrivatePorts, 'members' | 'admitted'>,
  all: Facts,
): readonly string[] => admittedOf(all)(members)(admitted);

/** Returns the addresses on the interfaces of these members, without those of their containers' bridges. */
export const interfaceAddresses = (members: DesiredPrivatePorts['members'], all: Facts): string[] =>
  members.flatMap(({ host }) => {
    const facts = all[host];
    if (facts?.reachable !== true) return [];
    const named = [facts.containerApi?.bridge?.interface, ...(facts.containerApi?.private?.bridges ?? [])];
    return facts.addresses
      .filter((one) => !isGuestInterface(one.interface) && !named.includes(one.interface))
      .map(({ address }) => canonicalAddress(address));
  });

/** A member takes a masqueraded packet at any of its addresses. Only a gateway's rules list them, because they change more often. */
function furtherTargets({ node, facts, all }: PlannedHost, admitted: readonly string[]): string[] {
  const { masquerades } = facts.containerApi?.private ?? {};
  if (masquerades === undefined) return [];
  const others = (node.privatePorts?.members ?? []).filter(({ host }) => host !== node.host);
  const addresses = interfaceAddresses(others, all).filter((one) => masquerades.includes(ipFamily(one) ?? 4));
  return withAdmitted([], notAdmitted(addresses, admitted));
}

const withTargets = (rules: PrivateRules, alsoAt: readonly string[]): PrivateRules =>
  alsoAt.length === 0 ? rules : { ...rules, alsoAt };

/** Returns whether other machines are on an interface too, so that it cannot stand for the host's containers. */
const leadsOutside = ({ node, facts }: OnHost, name: string): boolean =>
  facts.addresses.some(
    (one) =>
      one.interface === name &&
      (sameAddress(one.address, node.advertise) ||
        (!one.address.includes(':') && !isPrivateAddress(one.address))),
  );

/** Returns where other machines could query Consul's names through a route to Docker's bridge; undefined if they cannot, or may. */
function dnsOnBridge({ node, facts }: OnHost, bridges: readonly string[]): PrivateRules['dns'] {
  const { bridge } = facts.containerApi ?? {};
  const isPrivate = (node.privatePorts?.consul.length ?? 0) > 0;
  if (!isPrivate || node.dns?.at !== 'bridge' || bridge === undefined) return undefined;
  const isEthernet = (name: string): boolean => ETHERNET_PREFIXES.some((prefix) => name.startsWith(prefix));
  const present = facts.addresses
    .filter(({ address }) => ipFamily(address) === 4)
    .map((one) => one.interface)
    .filter((name) => name !== 'lo' && !isEthernet(name) && !isGuestInterface(name) && isInterfaceName(name));
  // A tunnel that comes and goes must not change the plan each time.
  const former = installedOn(facts)?.dns?.interfaces ?? [];
  const ofDocker = [bridge.interface, ...bridges];
  const interfaces = [...new Set([...present, ...former])].filter((name) => !ofDocker.includes(name)).sort();
  return { address: bridge.address, interfaces };
}

/** Returns the bridges with a name of their own that stand for the host's containers. */
export const ownBridges = (input: OnHost): string[] =>
  (input.facts.containerApi?.private?.bridges ?? []).filter((name) => !leadsOutside(input, name));

/** Returns why a host cannot have private ports; undefined if it can. */
export function obstacleOn(input: OnHost, bridge: string): Message | undefined {
  const { systemd, containerApi } = input.facts;
  if (containerApi?.private?.state === 'impossible')
    return msg`neither nft nor iptables and ip6tables work on this host`;
  if (!systemd) return msg`without systemd, the rules would be lost at a reboot`;
  return leadsOutside(input, bridge)
    ? msg`Docker’s default bridge ${bridge} is also the host’s network`
    : undefined;
}

/** Returns the rules that the document asks for; undefined if it has no private ports, or the host cannot have them. */
export function lastRules(input: PlannedHost): PrivateRules | undefined {
  const { node, facts, all, membership } = input;
  const wanted = node.privatePorts;
  if (wanted === undefined || obstacleOn(input, wanted.bridge) !== undefined) return undefined;
  const had = installedOn(facts)?.admitted ?? [];
  const stuck = membership.stuck.map(({ address }) => canonicalAddress(address));
  const lacking = new Set(notAdmitted(stuck, had));
  const bridges = ownBridges(input);
  const dns = dnsOnBridge(input, bridges);
  const rules = {
    consul: wanted.consul,
    ports: wanted.ports,
    ...(wanted.openings && { openings: wanted.openings }),
    // A former node that the plan cannot remove stays admitted.
    admitted: withAdmitted(
      clusterAddresses(wanted, all),
      stuck.filter((one) => !lacking.has(one)),
    ),
    bridges,
    ...(dns && { dns }),
  };
  return withTargets(rules, furtherTargets(input, rules.admitted));
}

/** Returns whether a host has an agent, which other members may already reach from any address. */
export const hasAgent = ({ containers, listeners }: ReachableFacts): boolean =>
  containers.length > 0 || listeners.some(({ port }) => port === 8301);

/** Returns the rules that cut off no member: they admit the old addresses too, and close the agent's ports only before its first start. */
export function firstRules({ facts, membership }: PlannedHost, last: PrivateRules): PrivateRules {
  const installed = installedOn(facts);
  const leaving = membership.leaving.flatMap(({ address, alive }) =>
    alive ? canonicalAddress(address) : [],
  );
  const rules = {
    ...last,
    consul: hasAgent(facts) ? last.consul.filter((entry) => installed?.consul.includes(entry)) : last.consul,
    admitted: withAdmitted(last.admitted, [...(installed?.admitted ?? []), ...leaving]),
  };
  return withTargets(rules, withAdmitted(last.alsoAt ?? [], installed?.alsoAt ?? []));
}
