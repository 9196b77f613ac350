/** Offers advertise addresses for hosts whose SSH address is of no use to other hosts. */

import { groupBy } from '../../group-by.js';
import type { HostFields } from '../../topology/index.js';
import {
  ipFamily,
  isGlobalAddress,
  isGuestInterface,
  isIpAddress,
  isLoopback,
  isPracticeAddress,
  isPrivateAddress,
} from '../../values/index.js';

export interface InterfaceAddress {
  readonly interface: string;
  readonly address: string;
}

/** Returns whether an SSH address is this computer's, from which a port is forwarded to the host. */
export const isForwarded = (address: string): boolean => address === 'localhost' || isLoopback(address);

export const needsAdvertise = ({ address, advertise }: Pick<HostFields, 'address' | 'advertise'>): boolean =>
  !advertise && (isForwarded(address) || !isIpAddress(address));

/** VirtualBox, QEMU and Lima give every machine the same address behind their NAT. */
const BEHIND_NAT = /^(10\.0\.2\.15|192\.168\.5\.15)$|^(fec0:|fd17:625c:f037:2:|fd00::a00:27ff:)/;

const networkOf = ({ address }: InterfaceAddress): string => address.replace(/[.:][^.:]*$/, '');

/**
 * Returns for each host the addresses that it could advertise, best first: IPv4, private, and in the network that most hosts share. An
 * address that several hosts have identifies none.
 */
export function advertiseOffers(hosts: readonly (readonly InterfaceAddress[])[]): InterfaceAddress[][] {
  const owners = groupBy(hosts.flat(), ({ address }) => address);
  const networks = groupBy(hosts.flat(), networkOf);
  const rank = ({ address }: InterfaceAddress): number =>
    2 * Number(address.includes(':')) + Number(!isPrivateAddress(address));
  const size = (one: InterfaceAddress): number => networks.get(networkOf(one))?.length ?? 0;
  return hosts.map((own) =>
    own
      .filter(
        (one) =>
          !isGuestInterface(one.interface) &&
          !BEHIND_NAT.test(one.address) &&
          owners.get(one.address)?.length === 1,
      )
      .sort((a, b) => rank(a) - rank(b) || size(b) - size(a)),
  );
}

/** Returns whether an SSH address may be the public one of a rented server. A practice host stands for one. */
export const mayBeRented = (address: string): boolean =>
  isGlobalAddress(address) || isPracticeAddress(address);

/** Returns for each host its private IPv4 addresses, apart from its SSH address, best first. */
export const privateCandidates = (
  hosts: readonly { readonly address: string; readonly addresses: readonly InterfaceAddress[] }[],
): string[][] =>
  advertiseOffers(hosts.map(({ addresses }) => addresses)).map((offers, index) =>
    offers
      .map(({ address }) => address)
      .filter((one) => ipFamily(one) === 4 && isPrivateAddress(one) && one !== hosts[index]?.address),
  );
