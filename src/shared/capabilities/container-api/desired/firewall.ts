/** Rules that let containers through a host's firewall to the API. They name interfaces, so they also cover networks created later. */
import { API_PORT } from '../../../consul/index.js';
import type { OpenableFirewall } from '../../../shell/firewall.js';
import { GATEWAY_BRIDGE } from './guard.js';

/**
 * Returns the rules in the syntax of shared/shell/firewall.
 * @param chains nftables: the chains that filter incoming traffic
 */
export function bridgeRules(
  kind: Exclude<OpenableFirewall, 'firewalld'>,
  { clusterId, bridge }: { readonly clusterId: string; readonly bridge: string },
  chains: readonly string[] = [],
): string[] {
  const label = `raftyard-${clusterId.slice(0, 8)}`;
  return [...new Set([bridge, GATEWAY_BRIDGE, 'br-+'])].flatMap((name) => {
    if (kind === 'ufw') return `allow in on ${name} to any port ${API_PORT} proto tcp comment ${label}`;
    if (kind === 'iptables')
      return `iptables INPUT -i ${name} -p tcp -m tcp --dport ${API_PORT} -m comment --comment ${label} -j ACCEPT`;
    return chains
      .filter((chain) => !chain.startsWith('ip6 '))
      .map(
        (chain) =>
          `${chain} iifname "${name.replace('+', '*')}" tcp dport ${API_PORT} accept comment "${label}"`,
      );
  });
}

/** Returns the rule for a firewalld that has no zone for Docker's bridges. A rich rule cannot name an interface: the guard does that. */
export const firewalldRule = (address: string): string =>
  `rule family="ipv4" destination address="${address}" port port="${API_PORT}" protocol="tcp" accept`;
