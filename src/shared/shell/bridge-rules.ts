/** Firewall rules that let containers reach a port of their own host. They name interfaces, so they also cover networks created later. */
import type { OpenableFirewall } from './firewall.js';

/** The bridge through which containers of overlay networks reach their host. */
export const GATEWAY_BRIDGE = 'docker_gwbridge';

/** Returns whether an interface has a name that Docker generates for the bridge of a network. */
export const isGeneratedBridge = (name: string): boolean => /^br-[0-9a-f]{12}$/.test(name);

/** Returns the shortest patterns that match the generated names with this prefix, and none of the other interfaces. */
function generatedPatterns(prefix: string, others: readonly string[]): string[] {
  if (!others.some((name) => name.startsWith(prefix))) return [`${prefix}+`];
  return [...'0123456789abcdef'].flatMap((digit) => generatedPatterns(prefix + digit, others));
}

/**
 * Returns the interfaces on which containers reach their host; `+` stands for any ending.
 * @param bridges Docker's bridges, the default one first
 * @param lookalikes interfaces such as `br-lan`, which may lead to other machines unless they are Docker's
 */
export function bridgePatterns(bridges: readonly string[], lookalikes: readonly string[] = []): string[] {
  const named = bridges.filter((name) => !isGeneratedBridge(name));
  const others = lookalikes.filter((name) => !bridges.includes(name));
  return [...new Set([...named, GATEWAY_BRIDGE, ...generatedPatterns('br-', others)])];
}

interface Opening {
  readonly interfaces: readonly string[];
  /** An IPv4 address; absent for all addresses of the host. */
  readonly address?: string | undefined;
  readonly port: number;
  /** Absent for both TCP and UDP. */
  readonly protocol?: 'tcp' | undefined;
  /** Absent for a rule that the user adds. */
  readonly label?: string;
}

/**
 * Returns the rules as their firewall prints them. A rich rule of firewalld cannot name an interface.
 * @param chains nftables: the chains that filter incoming traffic
 */
export function interfaceRules(
  kind: Exclude<OpenableFirewall, 'firewalld'>,
  { interfaces, address, port, protocol, label }: Opening,
  chains: readonly string[] = [],
): string[] {
  const rule = (...parts: (string | undefined)[]): string => parts.filter(Boolean).join(' ');
  const protocols = protocol === undefined ? ['tcp', 'udp'] : [protocol];
  return interfaces.flatMap((name) => {
    if (kind === 'ufw')
      return rule(
        `allow in on ${name} to ${address ?? 'any'} port ${port}`,
        protocol && `proto ${protocol}`,
        label && `comment ${label}`,
      );
    if (kind === 'iptables')
      return protocols.map((one) =>
        rule(
          'iptables INPUT',
          address && `-d ${address}/32`,
          `-i ${name} -p ${one} -m ${one} --dport ${port}`,
          label && `-m comment --comment ${label}`,
          '-j ACCEPT',
        ),
      );
    return chains
      .filter((chain) => !chain.startsWith('ip6 '))
      .flatMap((chain) =>
        protocols.map((one) =>
          rule(
            `${chain} iifname "${name.replace('+', '*')}"`,
            address && `ip daddr ${address}`,
            `${one} dport ${port} accept`,
            label && `comment "${label}"`,
          ),
        ),
      );
  });
}

/** Returns the rules for a firewalld that has no zone for Docker's bridges. */
export const subnetRules = (
  subnets: readonly string[],
  { address, port, protocol }: Pick<Opening, 'port' | 'protocol'> & { readonly address: string },
): string[] =>
  subnets.flatMap((subnet) =>
    (protocol === undefined ? ['tcp', 'udp'] : [protocol]).map(
      (one) =>
        `rule family="ipv4" source address="${subnet}" destination address="${address}" port port="${port}" protocol="${one}" accept`,
    ),
  );
