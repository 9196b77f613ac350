/** The tunnel in the desired state. */

import type { DesiredTunnel } from '../../../desired/types.js';
import { oncePer } from '../../../memo.js';
import { allNodes } from '../../../topology/create.js';
import { endpointOf, tunnelOf } from '../../../topology/tunnel.js';
import type { Topology } from '../../../topology/types.js';
import type { DesiredPart } from '../../contract/desired.js';

/** All hosts share one. */
const desiredTunnel = oncePer((topology: Topology): { readonly tunnel?: DesiredTunnel } => {
  const settings = tunnelOf(topology);
  if (settings === undefined) return {};
  const ends = allNodes(topology).map(({ host }) => ({
    host: host.name,
    address: host.advertise,
    endpoint: endpointOf(host, settings),
  }));
  return { tunnel: { ...settings, ends } };
});

/** Returns the configuration that the document asks for on a host, without the peers' keys. */
export function configOf({ network, port, mtu, ends }: DesiredTunnel, host: string, address: string) {
  return {
    addresses: [network.replace(/^[^/]+/, address)],
    port,
    mtu,
    peers: ends
      .filter((end) => end.host !== host)
      .map((end) => ({ host: end.host, endpoint: end.endpoint, addresses: [end.address] })),
  };
}

export const tunnelDesired: DesiredPart = {
  onNode: ({ topology }) => desiredTunnel(topology),
  listeners: null,
  image: null,
  containerLabel: null,
  serviceMeta: null,
  acls: null,
  nodeToken: null,
  nodePolicyPrefix: null,
  overlappingTokens: null,
};
