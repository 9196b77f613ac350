/** The addresses at which other machines reach a host. They include claims of the document, so they never decide who is admitted. Pure. */
import { outsideAddress } from '../topology/tunnel.js';
import type { Host } from '../topology/types.js';
import { canonicalAddress, isGuestInterface, isPublicAddress } from '../values/index.js';

/** What the host itself reports. */
interface Seen {
  readonly addresses: readonly { readonly interface: string; readonly address: string }[];
  readonly listeners: readonly { readonly protocol: string; readonly port: number }[];
}

/** A gateway that forwards a port for SSH usually changes its number, or serves several hosts. */
export function isSshAddressOwn(host: Host, { listeners }: Seen, hosts: readonly Host[]): boolean {
  const keepsPort = listeners.some(({ protocol, port }) => protocol === 'tcp' && port === host.ssh.port);
  const isShared = hosts.some(({ name, address }) => name !== host.name && address === host.address);
  return keepsPort && !isShared;
}

/**
 * Returns the addresses of a host's own interfaces, and the public ones that NAT leads to it.
 * @param hosts all of the document
 */
export function addressesOfHost(host: Host, seen: Seen, hosts: readonly Host[]): string[] {
  const onInterfaces = seen.addresses.filter((one) => !isGuestInterface(one.interface));
  const translated = [outsideAddress(host), ...(isSshAddressOwn(host, seen, hosts) ? [host.address] : [])];
  const all = [...onInterfaces.map(({ address }) => address), ...translated.filter(isPublicAddress)];
  return [...new Set(all.map(canonicalAddress))];
}

export const hasPublicAddress = (host: Host, seen: Seen, hosts: readonly Host[]): boolean =>
  addressesOfHost(host, seen, hosts).some(isPublicAddress);
