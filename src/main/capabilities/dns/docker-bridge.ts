/** Reads Docker's networks, and the addresses that it gave their bridges. */
import type Docker from 'dockerode';
import { cleanField } from '../../../shared/clean.js';
import type { DockerBridge } from '../../../shared/probes/dns-outage.js';
import { ipFamily, ipv4Network } from '../../../shared/values/index.js';
import type { HostConnection } from '../../host/types.js';

const TIMEOUT_MS = 10_000;

/** @throws Docker's errors */
export const networksOn = async (connection: HostConnection): Promise<Docker.NetworkInspectInfo[]> =>
  await (await connection.docker()).listNetworks({ abortSignal: AbortSignal.timeout(TIMEOUT_MS) });

/** Returns a network's bridge as Docker has set it up; undefined if it has no bridge with an IPv4 subnet. */
export function bridgeOf({ Id, Driver, IPAM, Options }: Docker.NetworkInspectInfo): DockerBridge | undefined {
  const config = IPAM?.Config?.find(({ Subnet }) => ipv4Network(Subnet ?? '') !== undefined);
  const subnet = ipv4Network(config?.Subnet ?? '');
  if (Driver !== 'bridge' || subnet === undefined) return undefined;
  // Docker omits the gateway of a default bridge that it has just created. It has the subnet's first address.
  const first = subnet.replace(/(\d+)\/\d+$/, (_, last: string) => String(Number(last) + 1));
  const gateway = config?.Gateway ?? '';
  return {
    interface: cleanField(Options?.['com.docker.network.bridge.name'] ?? `br-${Id.slice(0, 12)}`, 15),
    address: ipFamily(gateway) === 4 ? gateway : first,
    subnet,
  };
}

export function defaultBridgeAmong(networks: readonly Docker.NetworkInspectInfo[]): DockerBridge | undefined {
  const network = networks.find(({ Name }) => Name === 'bridge');
  return network && bridgeOf(network);
}
