/** Finds the Docker networks of a host that take its packets for other members. It sends nothing. */
import type Docker from 'dockerode';
import { cleanField } from '../../shared/clean.js';
import type { CoveringNetwork } from '../../shared/probes/covered-members.js';
import { allNodes, wanAddress } from '../../shared/topology/create.js';
import { isKnownAs, outsideAddress } from '../../shared/topology/tunnel.js';
import type { Host, Topology } from '../../shared/topology/types.js';
import { canonicalNetwork, insideOf } from '../../shared/values/index.js';
import { readRoutes } from './routes.js';
import type { RunScript } from './unprompted.js';

type Network = Docker.NetworkInspectInfo;

/** Returns the addresses that a host's agent and its tunnel call. Only servers call other datacenters. */
export function peersOf(topology: Topology, host: Host): { name: string; address: string }[] {
  const all = allNodes(topology);
  const own = all.find((one) => one.host.name === host.name);
  return all.flatMap(({ host: peer, node, datacenter }) => {
    if (own === undefined || peer.name === host.name) return [];
    const areServers = node.role === 'server' && own.node.role === 'server';
    const overWan = areServers ? [wanAddress(peer)] : [];
    const ofAgent = datacenter.name === own.datacenter.name ? [peer.advertise] : overWan;
    const ofTunnel = peer.tunnel === undefined ? [] : [outsideAddress(peer)];
    return [...ofAgent, ...ofTunnel].map((address) => ({ name: peer.name, address }));
  });
}

const deviceOf = ({ Id, Options }: Network): string =>
  Options?.['com.docker.network.bridge.name'] ?? `br-${Id.slice(0, 12)}`;

const subnetsOf = ({ Driver, IPAM }: Network): string[] =>
  Driver === 'bridge'
    ? (IPAM?.Config ?? []).flatMap(({ Subnet }) => canonicalNetwork(Subnet ?? '') ?? [])
    : [];

/** Runs a script only if a subnet has a member's address: a narrower route may still lead to that member. @throws errors of the connection */
export async function readCoveringNetworks(
  run: RunScript,
  topology: Topology,
  host: Host,
  networks: readonly Network[],
): Promise<CoveringNetwork[]> {
  const peers = peersOf(topology, host);
  const found: CoveringNetwork[] = [];
  for (const network of networks)
    for (const subnet of subnetsOf(network)) {
      const isInside = insideOf([subnet]);
      const inside = peers.filter(({ address }) => isInside(address));
      if (inside.length === 0) continue;
      const routes = await readRoutes(
        run,
        inside.map(({ address }) => address),
      );
      const covered = inside.filter((_, index) => {
        const { device, source = '' } = routes[index] ?? {};
        // A bridge with the advertise address is the host's real network.
        return device === deviceOf(network) && !isKnownAs(host, source);
      });
      if (covered.length > 0)
        found.push({
          network: cleanField(network.Name, 100),
          subnet,
          hosts: covered.map(({ name }) => name),
        });
    }
  return found;
}
