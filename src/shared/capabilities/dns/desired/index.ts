import { bridgeAddress, bridgeOn, LOW_PORTS, readsVariable } from '../../../desired/discovered.js';
import { resolverPath } from '../../../desired/paths.js';
import type { AgentListeners, DesiredDns } from '../../../desired/types.js';
import type { DesiredPart, Placement } from '../../contract/desired.js';

/** Returns the DNS settings of a host; undefined if the document does not enable DNS. */
function desiredDns({ topology, family, host, found }: Placement): DesiredDns | undefined {
  const { dns, id, api } = topology;
  if (dns === undefined) return undefined;
  const old = family.family === 'progrium';
  return {
    ...dns,
    bridge: bridgeOn(host, found),
    at: dns.containers ? 'bridge' : 'loopback',
    port: dns.containers || old ? 53 : 8600,
    everywhere: old && (dns.containers || api === 'exposed'),
    resolverPath: resolverPath(id),
  };
}

/** Returns the DNS settings of a host's agent, for a file or as options. */
function agentDns({ topology, family, host, found }: Placement): AgentListeners {
  const { dns, api, bootstrap } = topology;
  if (dns === undefined) return { settings: {}, options: [], env: [] };
  const known = found?.get(host.name);
  const recursors = dns.upstream.length > 0 ? dns.upstream : (known?.upstream ?? []);
  const old = family.family === 'progrium';
  // Listen on all addresses only if unavoidable: with recursors, the agent is an open resolver.
  const address = old
    ? dns.containers && api !== 'exposed'
      ? '0.0.0.0'
      : undefined
    : dns.containers
      ? bridgeAddress(bridgeOn(host, found))
      : '127.0.0.1';
  const port = dns.containers && !old ? 53 : undefined;
  const settings = {
    ...(recursors.length === 0 ? {} : { recursors }),
    ...(address === undefined ? {} : { addresses: { dns: address } }),
    ...(port === undefined ? {} : { ports: { dns: port } }),
  };
  // `-hcl` passes a part of a configuration file as an option: https://developer.hashicorp.com/consul/commands/agent#_hcl
  const options = [
    ...recursors.map((server) => `-recursor=${server}`),
    ...(address === undefined || old ? [] : [`-hcl=addresses { dns = ${JSON.stringify(address)} }`]),
    ...(port === undefined ? [] : [`-dns-port=${port}`]),
  ];
  return {
    settings: bootstrap === 'classic' ? {} : settings,
    options: bootstrap === 'classic' ? options : [],
    // hashicorp/consul's entrypoint drops root; with this variable it lets Consul bind ports below 1024.
    env: port !== undefined && readsVariable(family, known, LOW_PORTS) ? [LOW_PORTS] : [],
  };
}

/** Returns the configuration for systemd-resolved: it resolves `.consul` through Consul, and all other names as before. */
export function resolverFile(address: string, port: number): string {
  const server = port === 53 ? address : `${address}:${port}`;
  return `# Forwards .consul queries to the Consul agent on this host. Written by Raftyard.\n[Resolve]\nDNS=${server}\nDomains=~consul\n`;
}

export const dnsDesired: DesiredPart = {
  onNode: (placement) => {
    const dns = desiredDns(placement);
    return dns === undefined ? {} : { dns };
  },
  listeners: agentDns,
  image: null,
  containerLabel: null,
  serviceMeta: null,
  acls: null,
  nodeToken: null,
  nodePolicyPrefix: null,
  overlappingTokens: null,
};
