import { bridgeAddress, bridgeOn } from '../../../desired/discovered.js';
import type { AgentListeners } from '../../../desired/types.js';
import type { DesiredPart, Placement } from '../../contract/desired.js';
import { desiredLabeledPorts } from './labeled-ports.js';
import { desiredPrivatePorts } from './private-ports.js';

function httpListeners({ topology, host, found }: Placement): AgentListeners {
  const none = { settings: {}, options: [], env: [] };
  if (topology.api !== 'containers') return none;
  const http = `127.0.0.1 ${bridgeAddress(bridgeOn(host, found))}`;
  return topology.bootstrap === 'classic'
    ? { ...none, options: [`-hcl=addresses { http = ${JSON.stringify(http)} }`] }
    : { ...none, settings: { addresses: { http } } };
}

export const portGuardDesired: DesiredPart = {
  onNode(placement) {
    const { topology, host, found } = placement;
    return {
      ...(topology.api === 'containers' && { containerApi: { bridge: bridgeOn(host, found) } }),
      ...(topology.privatePorts && { privatePorts: desiredPrivatePorts(placement) }),
      ...(topology.publicPorts && { publicPorts: topology.publicPorts }),
      ...(topology.registerContainers && { labeledPorts: desiredLabeledPorts(placement) }),
    };
  },
  listeners: httpListeners,
  image: null,
  containerLabel: null,
  serviceMeta: null,
  acls: null,
  nodeToken: null,
  nodePolicyPrefix: null,
  overlappingTokens: null,
};
