/** Combines what the hosts of a cluster report about themselves for the reach of each other's ports. Pure. */

import { wanAddress } from '../topology/create.js';
import type { Host } from '../topology/types.js';
import { canonicalAddress, ipFamily } from '../values/index.js';
import type { Gateway, Members, RulesInForce } from './reach.js';

export interface MemberFacts {
  /** Those of its own interfaces. */
  readonly addresses: readonly string[];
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
  const gateways = all.flatMap(({ host, addresses: own, masquerades = [], rules = [] }): Gateway[] => {
    const given = own.filter((address) => masquerades.some((family) => family === ipFamily(address)));
    const guarded = rules.flatMap(({ ports, guardsGateway }) => (guardsGateway ? ports : []));
    return given.length === 0 ? [] : [{ host, addresses: given, guarded }];
  });
  const unchecked = all.flatMap(({ host, masquerades }) => (masquerades === undefined ? host : []));
  return (name) => ({
    addresses,
    gateways: gateways.filter(({ host }) => host !== name),
    unchecked: unchecked.filter((host) => host !== name),
  });
}
