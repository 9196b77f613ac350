/** Decides, without sending anything, whether a container's requests would arrive at its host's agent. */
import type Docker from 'dockerode';
import type { ReachableFacts } from '../../../shared/plan/facts.js';
import { GATEWAY_BRIDGE } from '../../../shared/shell/bridge-rules.js';
import { type Message, msg, suggest } from '../../../shared/text/index.js';
import {
  addressOf,
  insideOf,
  isLoopback,
  isUnspecified,
  parseEndpoint,
  sameAddress,
} from '../../../shared/values/index.js';

export type Network = Pick<Docker.NetworkInspectInfo, 'Name' | 'Driver' | 'Internal' | 'IPAM' | 'Options'>;

/** Returns the networks whose containers the drop rule of `api: containers` does not let through. */
export const withNamedBridge = (networks: readonly Network[]): readonly string[] =>
  networks.flatMap(({ Name, Options }) => {
    const bridge = Options?.['com.docker.network.bridge.name'] ?? GATEWAY_BRIDGE;
    return Name === 'bridge' || bridge === GATEWAY_BRIDGE || /^br-[0-9a-f]{12}$/.test(bridge) ? [] : [Name];
  });

/** Returns why requests from a network would not reach the host. @param agent `host:port` */
export function networkObstacle(
  networks: readonly Network[],
  name: string,
  agent: string,
): Message | undefined {
  const network = networks.find(({ Name }) => Name === name);
  if (network === undefined)
    return msg`this host has no Docker network ${name}; it has ${networks.map(({ Name }) => Name).sort()}`;
  const { Driver, Internal, IPAM } = network;
  const address = addressOf(agent);
  if (Driver === 'host') return undefined;
  if (isLoopback(address))
    return msg`Containers on a bridge network cannot reach this address: they need api: containers.`;
  if (Internal || !['bridge', 'overlay'].includes(Driver))
    return msg`${name} (${Internal ? 'internal' : Driver}) has no route to the host’s agent; also connect the container to a bridge network`;
  const subnets = (IPAM?.Config ?? []).flatMap(({ Subnet }) => Subnet ?? []);
  return name !== 'bridge' && insideOf(subnets)(address)
    ? msg`the subnet of ${name} contains the agent’s address ${address}; give the network another subnet`
    : undefined;
}

/** Returns why something other than the agent could answer at its address. @param agent `host:port` */
export function listenerObstacle(
  { listeners }: Pick<ReachableFacts, 'listeners'>,
  running: boolean,
  agent: string,
): Message | undefined {
  if (!running) return msg`the agent is not running; apply the document${suggest('apply')}`;
  const other = listeners.find(
    ({ protocol, address, port, process = 'consul' }) =>
      protocol === 'tcp' &&
      String(port) === parseEndpoint(agent)?.port &&
      (address === '*' || isUnspecified(address) || sameAddress(address, addressOf(agent))) &&
      // Docker listens for an adopted agent on a bridge network.
      !/^(consul|docker)/.test(process),
  )?.process;
  return other === undefined ? undefined : msg`${other} listens on ${agent} instead of the agent`;
}
