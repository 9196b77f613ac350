/** Rules that let containers through a host's firewall to the API. */

import { API_PORT } from '../../../consul/index.js';
import { bridgePatterns, interfaceRules } from '../../../shell/bridge-rules.js';
import type { OpenableFirewall } from '../../../shell/firewall.js';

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
  return interfaceRules(
    kind,
    { interfaces: bridgePatterns([bridge]), port: API_PORT, protocol: 'tcp', label },
    chains,
  );
}

/** Returns the rule for a firewalld that has no zone for Docker's bridges. A rich rule cannot name an interface: the guard does that. */
export const firewalldRule = (address: string): string =>
  `rule family="ipv4" destination address="${address}" port port="${API_PORT}" protocol="tcp" accept`;
