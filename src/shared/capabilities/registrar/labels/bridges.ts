/**
 * Tells whether an address of a host is on a bridge that only its own containers and virtual machines use. The kernel's tables are read
 * because they list every bridge: Docker knows only its own, and Node omits those without a running container.
 */

export const ROUTES_FILE = '/proc/net/route';
export const IPV6_FILE = '/proc/net/if_inet6';

export interface HostInterfaces {
  /** The lines of {@link ROUTES_FILE} and {@link IPV6_FILE}. */
  readonly tables: string;
  /** Returns the interfaces that are attached to a bridge; undefined if the interface is no bridge. */
  portsOf(name: string): readonly string[] | undefined;
}

/** Any other port, such as `eth0` or `bond0`, connects the bridge to other hosts. */
const GUEST_PORT = /^(veth|vnet|tap|vmtap)|-nic$/;

function hexOf(address: string): string {
  const [head = [], tail = []] = address.split('::').map((part) => part.split(':').filter(Boolean));
  const digits = (groups: string[]): string => groups.map((group) => group.padStart(4, '0')).join('');
  return digits(head).padEnd(32 - 4 * tail.length, '0') + digits(tail);
}

function interfaceOf(address: string, tables: string): string | undefined {
  const rows = tables.split('\n').map((line) => line.trim().split(/\s+/));
  if (address.includes(':')) return rows.find(([hex]) => hex === hexOf(address))?.[5];
  // The table has addresses and masks with their last byte first.
  const bits = address.split('.').reduceRight((sum, byte) => sum * 256 + Number(byte), 0);
  const number = (hex = ''): number => Number.parseInt(hex, 16);
  return rows
    .filter((row) => row[2] === '00000000' && (bits & number(row[7])) >>> 0 === number(row[1]))
    .sort((a, b) => number(b[7]) - number(a[7]))[0]?.[0];
}

/** @param address one of the host's own, in canonical form */
export function isOnLocalBridge(address: string, { tables, portsOf }: HostInterfaces): boolean {
  const name = interfaceOf(address, tables);
  return name !== undefined && portsOf(name)?.every((port) => GUEST_PORT.test(port)) === true;
}
