/** Parses, classifies and compares IP addresses and host names; works without Node. */
import ipaddr from 'ipaddr.js';

type Address = ipaddr.IPv4 | ipaddr.IPv6;

/** Much faster than the library, which throws for each host name. That matters for lists of hosts, and rules between each pair. */
const PLAIN_IPV4 = /^(?:(?:25[0-5]|2[0-4]\d|1\d\d|[1-9]?\d)\.){3}(?:25[0-5]|2[0-4]\d|1\d\d|[1-9]?\d)$/;

/**
 * Parses an IP address; stricter than the library: rejects octal or shortened IPv4 addresses, and zones (`fe80::1%eth0`), which are valid
 * on a single host only. An IPv4-mapped IPv6 address becomes the IPv4 address.
 */
function parse(text: string): Address | undefined {
  const { IPv4, IPv6 } = ipaddr;
  if (PLAIN_IPV4.test(text)) return IPv4.parse(text);
  const tail = text.slice(text.lastIndexOf(':') + 1);
  if (!text.includes(':') || (tail.includes('.') && !PLAIN_IPV4.test(tail))) return undefined;
  if (text.includes('%') || !IPv6.isValid(text)) return undefined;
  const address = IPv6.parse(text);
  return address.isIPv4MappedAddress() ? address.toIPv4Address() : address;
}

/** Returns 4 or 6; undefined if the text is not an IP address. */
export function ipFamily(text: string): 4 | 6 | undefined {
  const kind = parse(text)?.kind();
  return kind === undefined ? undefined : kind === 'ipv4' ? 4 : 6;
}

/** Returns whether a text is an IPv4 or IPv6 address. */
export const isIpAddress = (text: string): boolean => PLAIN_IPV4.test(text) || parse(text) !== undefined;

/** Returns whether an address is `0.0.0.0` or `::`. */
export const isUnspecified = (text: string): boolean =>
  parse(text)
    ?.toByteArray()
    .every((byte) => byte === 0) === true;

/** Returns whether an address is in `127.0.0.0/8` or `::1`. */
export const isLoopback = (text: string): boolean => parse(text)?.range() === 'loopback';

/** Returns whether an address is link-local: `169.254.0.0/16` or `fe80::/10`. */
export const isLinkLocal = (text: string): boolean => parse(text)?.range() === 'linkLocal';

/** Returns whether an address is multicast, reserved or broadcast, and so never that of a single host. */
export function isNotOneHost(text: string): boolean {
  const address = parse(text);
  if (address === undefined) return false;
  const [first = 0] = address.toByteArray();
  return first >= (address.kind() === 'ipv4' ? 224 : 255);
}

/** Reserved for benchmarks (RFC 2544), and used by the practice range: not routed on the internet either. */
const BENCHMARKING = ipaddr.IPv4.parseCIDR('198.18.0.0/15');

export function isPracticeAddress(text: string): boolean {
  const address = parse(text);
  return address?.kind() === 'ipv4' && address.match(BENCHMARKING);
}

/** Returns whether an address is routed on the internet. Those of documentation are not. */
export const isGlobalAddress = (text: string): boolean => parse(text)?.range() === 'unicast';

/** Returns whether an address is in a private network: RFC 1918, RFC 6598 (carrier-grade NAT), RFC 2544 and unique local IPv6. */
export function isPrivateAddress(text: string): boolean {
  const range = parse(text)?.range();
  return (
    range === 'private' || range === 'carrierGradeNat' || range === 'uniqueLocal' || isPracticeAddress(text)
  );
}

/** Unlike {@link isGlobalAddress}, it includes the addresses of documentation. */
export const isPublicAddress = (address: string): boolean =>
  isIpAddress(address) && !isPrivateAddress(address) && !isLoopback(address) && !isLinkLocal(address);

/**
 * Returns the canonical form of an address, as Consul and Linux print it (RFC 5952); for a host name, lower case without a trailing dot.
 * Always compare addresses in this form.
 * A document keeps its own spelling, because the address is part of a container's command line.
 *
 * `FD00:0::11` → `fd00::11`, `Host.Example.` → `host.example`
 */
export function canonicalAddress(text: string): string {
  // An IPv4 address has one spelling only.
  if (/^[\d.]*\d$/.test(text)) return text;
  const address = parse(text);
  if (address === undefined) return text.toLowerCase().replace(/\.$/, '');
  return 'toRFC5952String' in address ? address.toRFC5952String() : address.toString();
}

/** Returns whether two texts are the same address or host name. */
export const sameAddress = (a: string, b: string): boolean => canonicalAddress(a) === canonicalAddress(b);

/** Returns the 4 or 16 bytes of an IP address; empty for anything else. */
export const addressBytes = (text: string): readonly number[] => parse(text)?.toByteArray() ?? [];

/** Parses an IPv4 or IPv6 network in CIDR notation. */
function parseNetwork(text: string): [Address, number] | undefined {
  const [, written = '', bits = ''] = /^([^/]+)\/(0|[1-9]\d{0,2})$/.exec(text) ?? [];
  const address = parse(written);
  if (address === undefined || written.includes(':') !== (address.kind() === 'ipv6')) return undefined;
  return Number(bits) <= address.toByteArray().length * 8 ? [address, Number(bits)] : undefined;
}

/**
 * Returns a network as firewalls print it, without host bits; undefined if the text is not in CIDR notation.
 *
 * `172.28.5.1/16` → `172.28.0.0/16`, `FD00:0::1/64` → `fd00::/64`
 */
export function canonicalNetwork(text: string): string | undefined {
  const [address, bits = 0] = parseNetwork(text) ?? [];
  if (address === undefined) return undefined;
  const bytes = address.toByteArray().map((byte, index) => {
    const kept = Math.min(8, Math.max(0, bits - index * 8));
    return byte & (0xff00 >> kept);
  });
  return `${canonicalAddress(ipaddr.fromByteArray(bytes).toString())}/${bits}`;
}

/** Like {@link canonicalNetwork}, for IPv4 only. */
export const ipv4Network = (text: string): string | undefined =>
  text.includes(':') ? undefined : canonicalNetwork(text);

/** Returns a network, or the address of a network that has only one, as most firewalls print it. */
export const withoutHostPrefix = (network: string): string =>
  network.replace(network.includes(':') ? /\/128$/ : /\/32$/, '');

/** Parses a network, or an address as a network of its own. */
function parseRange(text: string): [Address, number] | undefined {
  const address = text.includes('/') ? undefined : parse(text);
  return address === undefined ? parseNetwork(text) : [address, address.toByteArray().length * 8];
}

/** Returns a test of whether an address or a whole network is inside one of these networks or addresses. */
export function insideOf(networks: readonly string[]): (text: string) => boolean {
  const ranges = networks.map(parseRange).filter((range) => range !== undefined);
  return (text) => {
    const [address, bits = 0] = parseRange(text) ?? [];
    return ranges.some(
      ([network, prefix]) =>
        address?.kind() === network.kind() && prefix <= bits && address.match(network, prefix),
    );
  };
}

/** Returns whether a valid URL is on this computer's loopback. */
export function isOnThisComputer(written: string): boolean {
  const { hostname } = new URL(written);
  return hostname === 'localhost' || isLoopback(hostname.replace(/^\[|\]$/g, ''));
}

/** Returns whether an interface is named like one that serves a host's containers or virtual machines. */
export const isGuestInterface = (name: string): boolean =>
  /^(docker|br-[\da-f]{12}|veth|cni|flannel|virbr|podman|lx[cd]br|incusbr)/.test(name);

/** Returns whether a name of an interface has no character with a meaning in a shell or a packet filter. */
export const isInterfaceName = (name: string): boolean => /^\w[\w.-]{0,14}$/.test(name);
