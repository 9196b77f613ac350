/** Parses, classifies and compares IP addresses and host names; works without Node. */
import ipaddr from 'ipaddr.js';

type Address = ipaddr.IPv4 | ipaddr.IPv6;

/**
 * Parses an IP address; stricter than the library: rejects octal or shortened IPv4 addresses, and zones (`fe80::1%eth0`), which are valid
 * on a single host only. An IPv4-mapped IPv6 address becomes the IPv4 address.
 */
function parse(text: string): Address | undefined {
  const { IPv4, IPv6 } = ipaddr;
  if (IPv4.isValidFourPartDecimal(text)) return IPv4.parse(text);
  const tail = text.slice(text.lastIndexOf(':') + 1);
  if (!text.includes(':') || (tail.includes('.') && !IPv4.isValidFourPartDecimal(tail))) return undefined;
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
export const isIpAddress = (text: string): boolean => parse(text) !== undefined;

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

/** Returns whether an address is in a private network: RFC 1918, RFC 6598 (carrier-grade NAT), RFC 2544 and unique local IPv6. */
export function isPrivateAddress(text: string): boolean {
  const address = parse(text);
  if (address === undefined) return false;
  const range = address.range();
  return (
    range === 'private' ||
    range === 'carrierGradeNat' ||
    range === 'uniqueLocal' ||
    (address.kind() === 'ipv4' && address.match(BENCHMARKING))
  );
}

/**
 * Returns the canonical form of an address, as Consul and Linux print it (RFC 5952); for a host name, lower case without a trailing dot.
 * Always compare addresses in this form.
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

/**
 * Returns an IPv4 subnet as firewalls print it, without host bits; undefined if it is not a subnet.
 *
 * `172.28.5.1/16` → `172.28.0.0/16`
 */
export function ipv4Network(text: string): string | undefined {
  // Avoid the library's exception for non-subnets: it is slow, and a plan calls this for each pair of hosts.
  if (!text.includes('/') || !ipaddr.IPv4.isValidCIDRFourPartDecimal(text)) return undefined;
  const [, bits] = ipaddr.IPv4.parseCIDR(text);
  return `${ipaddr.IPv4.networkAddressFromCIDR(text)}/${bits}`;
}
