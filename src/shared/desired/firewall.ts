/** The ports that a node's firewall opens, and to whom. */

import { type ImageFamily, portsFor } from '../consul/index.js';
import { oncePer } from '../memo.js';
import { allNodes, wanAddress } from '../topology/create.js';
import { tunnelOf } from '../topology/tunnel.js';
import type { Datacenter, Host, Role, Topology } from '../topology/types.js';
import { sameAddress, withoutHostPrefix } from '../values/index.js';
import { HTTPS_PORT } from './tls.js';
import type { DesiredFirewall, PortRule } from './types.js';

/** Returns the addresses from which the nodes of a datacenter are contacted, including their own. */
const addressesFor = oncePer((topology: Topology) =>
  oncePer((own: Datacenter): readonly string[] => [
    ...new Set(
      // A server in another datacenter may send from either address, depending on its routes.
      allNodes(topology).flatMap(({ datacenter, host }) =>
        datacenter === own ? [host.advertise] : [host.advertise, wanAddress(host)],
      ),
    ),
  ]),
);

/** Returns the desired firewall of a node's host. */
export function desiredFirewall(
  topology: Topology,
  datacenter: Datacenter,
  { role, host, family }: { readonly role: Role; readonly host: Host; readonly family: ImageFamily },
): DesiredFirewall {
  const { firewall: mode, networks } = topology;
  const ofAgent = portsFor({
    role,
    datacenters: topology.datacenters.length,
    api: topology.api,
    family,
    serversAnswerDns: topology.dns?.resolver === true,
    ...(topology.secure.tls ? { httpsPort: HTTPS_PORT } : {}),
  });
  const tunnel = tunnelOf(topology);
  // WireGuard answers only its peers, and a gateway may change the address that one sends from.
  const rules: readonly PortRule[] =
    tunnel === undefined
      ? ofAgent
      : [...ofAgent, { port: tunnel.port, protocol: 'udp', purpose: 'WireGuard', from: 'any' }];
  if (networks !== undefined)
    return { mode, rules, sources: networks.map(withoutHostPrefix), byNetwork: true };
  return {
    mode,
    rules,
    // Computed on demand, so that the hosts share one list.
    get sources() {
      return addressesFor(topology)(datacenter).filter((address) => !sameAddress(address, host.advertise));
    },
  };
}
