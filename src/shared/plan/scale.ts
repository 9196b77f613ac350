/** What keeps the cost of a cluster in proportion to its hosts: samples of peers, and limits. */
import { RaftyardError } from '../errors.js';
import { groupBy } from '../group-by.js';
import { msg } from '../text/index.js';
import { allNodes, refuseTooManyPeers } from '../topology/index.js';
import type { Host, Topology } from '../topology/types.js';
import { HOSTS_AT_ONCE, insideOf, LARGE_CLUSTER, MAX_MANAGED_HOSTS } from '../values/index.js';

/** Number of clients that each node is checked against, besides the servers. */
const SAMPLED_CLIENTS = 3;

/** Returns whether a document has too many hosts for work on each pair of them. */
export const isLarge = ({ hosts }: Topology): boolean => hosts.length > LARGE_CLUSTER;

/** Returns whether checks cover a sample of peers instead of all. */
export const isSampled = (topology: Topology): boolean =>
  topology.networks !== undefined || isLarge(topology);

/** Returns whether firewalls get rules for each other host. */
export const hasPeerRules = ({ firewall, networks }: Topology): boolean =>
  firewall === 'open' && networks === undefined;

/** Returns how many hosts are inspected or changed at the same time. */
export const hostsAtOnce = (topology: Topology): number => topology.hostsAtOnce ?? HOSTS_AT_ONCE;

/**
 * Returns, for each node, its peers in a sample: all servers, and the next clients in a ring. Every node is thus checked in both
 * directions.
 */
export function samplesOf<Node>(
  nodes: readonly Node[],
  isServer: (node: Node) => boolean,
): Map<Node, Node[]> {
  const servers = nodes.filter(isServer);
  const clients = nodes.filter((node) => !isServer(node));
  const sample = (node: Node, start: number): [Node, Node[]] => {
    const next = Array.from(
      { length: SAMPLED_CLIENTS },
      (_, step) => clients[(start + step) % clients.length],
    );
    const peers = new Set([...servers, ...next.filter((one) => one !== undefined)]);
    peers.delete(node);
    return [node, [...peers]];
  };
  return new Map([
    ...servers.map((node, index) => sample(node, index * SAMPLED_CLIENTS)),
    ...clients.map((node, index) => sample(node, index + 1)),
  ]);
}

/** Returns the hosts towards which preflight looks up a host's source address. A rule for a peer needs the route of that pair. */
export function routeTargets(topology: Topology): (host: Host) => readonly Host[] {
  const others = (host: Host): readonly Host[] => topology.hosts.filter(({ name }) => name !== host.name);
  if (hasPeerRules(topology) || !isSampled(topology)) return others;
  const nodes = allNodes(topology);
  const isServer = ({ node }: (typeof nodes)[number]): boolean => node.role === 'server';
  const servers = nodes.filter(isServer);
  // Routes usually differ by network.
  const ofNetworks = (topology.networks ?? []).flatMap((network) => {
    const isInside = insideOf([network]);
    return nodes.find(({ host }) => isInside(host.advertise)) ?? [];
  });
  const targets = new Map<string, readonly Host[]>();
  for (const own of groupBy(nodes, ({ datacenter }) => datacenter.name).values())
    for (const [node, peers] of samplesOf(own, isServer)) {
      const all = new Set([...peers, ...(isServer(node) ? servers : []), ...ofNetworks]);
      all.delete(node);
      targets.set(
        node.host.name,
        [...all].map(({ host }) => host),
      );
    }
  return (host) => targets.get(host.name) ?? others(host);
}

/** Refuses a document that is too large to deploy from one computer. @throws RaftyardError blocked */
export function refuseOversized(topology: Topology): void {
  const count = topology.hosts.length;
  if (count > MAX_MANAGED_HOSTS)
    throw new RaftyardError(
      'blocked',
      msg`the document has ${count} hosts, and Raftyard manages at most ${MAX_MANAGED_HOSTS}`,
      { hint: msg`Export an Ansible playbook, and run it from a machine near the hosts.` },
    );
  if (hasPeerRules(topology)) refuseTooManyPeers(topology);
}
