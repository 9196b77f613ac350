/** Recognizes an imported agent that serves its API as `api: containers` does. */
import type Docker from 'dockerode';
import { ipv4Network, isLoopback, isUnspecified, sameAddress } from '../../../shared/values/index.js';
import type { AgentAnswers } from './agent.js';

/** Returns whether an agent in the host's network serves HTTP on Docker's default bridge, and otherwise on loopback only. */
export async function servesBridgeOnly(docker: Docker, { listens, setup }: AgentAnswers): Promise<boolean> {
  const addresses = listens.length > 0 ? listens : setup.http.map(({ address }) => address);
  const outward = addresses.filter((address) => !isLoopback(address));
  const isOnNetwork = (address: string): boolean =>
    isUnspecified(address) || sameAddress(address, setup.advertise);
  if (outward.length === 0 || outward.some(isOnNetwork)) return false;
  const networks = await docker.listNetworks({ filters: { driver: ['bridge'] } });
  // Older engines report the subnet without its gateway.
  const subnets = (networks.find(({ Name }) => Name === 'bridge')?.IPAM?.Config ?? []).flatMap(
    ({ Subnet = '' }) => ipv4Network(Subnet) ?? [],
  );
  return outward.every((address) =>
    subnets.some((subnet) => ipv4Network(subnet.replace(/^[^/]*/, address)) === subnet),
  );
}
