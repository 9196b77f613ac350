/**
 * The agent's side of `api: containers`: its HTTP API listens on loopback and on Docker's default bridge. As for DNS, Consul gets the
 * bridge's address as a template, which it evaluates at each start.
 * https://developer.hashicorp.com/consul/docs/reference/agent/configuration-file/general#addresses
 */
import type { ImageFamily } from '../../consul/index.js';
import {
  type AgentListeners,
  agentDns,
  bridgeAddress,
  bridgeOn,
  type DiscoveredByHost,
} from '../../desired/dns.js';
import type { DesiredNode } from '../../desired/types.js';
import type { Host, Topology } from '../../topology/types.js';

/** Returns the part of a host's desired state that `api: containers` adds. */
export const desiredContainerApi = (
  { api }: Topology,
  host: Host,
  found: DiscoveredByHost | undefined,
): Pick<DesiredNode, 'containerApi'> =>
  api === 'containers' ? { containerApi: { bridge: bridgeOn(host, found) } } : {};

/** Returns the settings for an agent's DNS and HTTP API addresses, for a file or as options. */
export function agentListeners(
  topology: Topology,
  family: ImageFamily,
  host: Host,
  found: DiscoveredByHost | undefined,
): AgentListeners {
  const dns = agentDns(topology, family, host, found);
  if (topology.api !== 'containers') return dns;
  const http = `127.0.0.1 ${bridgeAddress(bridgeOn(host, found))}`;
  return topology.bootstrap === 'classic'
    ? { ...dns, options: [...dns.options, `-hcl=addresses { http = ${JSON.stringify(http)} }`] }
    : { ...dns, settings: { ...dns.settings, addresses: { ...dns.settings.addresses, http } } };
}
