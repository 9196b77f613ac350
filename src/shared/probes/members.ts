/** Combines what the hosts of a cluster report about themselves for the reach of each other's ports. Pure. */

import { wanAddress } from '../topology/create.js';
import type { Host } from '../topology/types.js';
import { canonicalAddress, insideOf, ipFamily } from '../values/index.js';
import type { Gateway, Members, RulesInForce } from './reach.js';

export interface MemberFacts {
  /** Those of its own interfaces. */
  readonly addresses: readonly string[];
  /** Those of them that are on its containers' bridges, to which no other member has a route. */
  readonly bridgeAddresses: readonly string[];
  /** The IP versions in which it masquerades for other machines; undefined: unknown. */
  readonly masquerades: readonly (4 | 6)[] | undefined;
  readonly rules: readonly RulesInForce[] | undefined;
}

/**
 * Returns, for the name of a host, what the members contribute to the reach of its ports.
 * @param hosts those that have a node; `facts` is undefined if one could not be read
 */
export function membersAmong(
  hosts: readonly { readonly host: Host; readonly facts: MemberFacts | undefined }[],
): (name: string) => Members {
  const all = hosts.map(({ host, facts }) => ({
    ...facts,
    host: host.name,
    addresses: [host.advertise, wanAddress(host), host.address, ...(facts?.addresses ?? [])].map(
      canonicalAddress,
    ),
  }));
  const addresses = new Set(all.flatMap((one) => one.addresses));
  const gateways = all.flatMap(({ host, addresses: own, masquerades = [], rules = [] }) => {
    const given = own.filter((address) => masquerades.some((family) => family === ipFamily(address)));
    return given.length === 0 ? [] : [{ host, addresses: given, rules }];
  });
  /** A plan lists the same ones in a gateway's rules. */
  const addressesOf = (name: string): string[] => {
    const { host, facts } = hosts.find((one) => one.host.name === name) ?? {};
    const own = facts?.addresses.filter((one) => !facts.bridgeAddresses.includes(one)) ?? [];
    return [...new Set([host?.advertise ?? [], own].flat().map(canonicalAddress))];
  };
  const gatewaysTo = (name: string): Gateway[] =>
    gateways
      .filter(({ host }) => host !== name)
      .map(({ rules, ...gateway }) => ({
        ...gateway,
        targets: addressesOf(name).map((address) => ({
          address,
          guarded: rules.flatMap(({ ports, guardedTargets = [] }) =>
            insideOf(guardedTargets)(address) ? ports : [],
          ),
        })),
      }));
  const unchecked = all.flatMap(({ host, masquerades }) => (masquerades === undefined ? host : []));
  return (name) => ({
    addresses,
    gateways: gatewaysTo(name),
    unchecked: unchecked.filter((host) => host !== name),
  });
}
