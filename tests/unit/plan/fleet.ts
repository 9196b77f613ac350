/** Clusters of any size, with generated facts. */
import type { Facts, ReachableFacts } from '../../../src/shared/plan/facts.js';
import { planApply } from '../../../src/shared/plan/index.js';
import { routeTargets } from '../../../src/shared/plan/scale.js';
import type { Topology } from '../../../src/shared/topology/types.js';
import { newTopology } from '../../support/plain-topology.js';
import { appliedFacts, bareFacts, threeServers } from './fixture.js';

/** Includes every address of {@link fleet}. */
export const NETWORKS = ['198.18.0.0/16'];

/** Returns three servers and clients, on the hosts h1, h2 … */
export function fleet(count: number, change: Partial<Topology> = {}): Topology {
  const { hosts } = newTopology({
    name: 'fleet',
    hosts: Array.from({ length: count }, (_, i) => ({
      name: `h${i + 1}`,
      address: `198.18.${Math.floor(i / 250)}.${(i % 250) + 1}`,
    })),
  });
  const nodes = hosts.map(({ name }, i) => ({
    name: `n${i + 1}`,
    host: name,
    role: i < 3 ? ('server' as const) : ('client' as const),
    bootstrap: i === 0,
    container: `consul-n${i + 1}`,
    agentOptions: [],
  }));
  return threeServers({ hosts, datacenters: [{ name: 'dc1', nodes }], ...change });
}

/** Returns bare hosts with the routes that preflight looks up. */
export function fleetFacts(topology: Topology): Record<string, ReachableFacts> {
  const peersOf = routeTargets(topology);
  return Object.fromEntries(
    topology.hosts.flatMap((host) =>
      Object.entries(bareFacts({ ...topology, hosts: [host] })).map(([name, facts]) => [
        name,
        {
          ...facts,
          sourceTowards: Object.fromEntries(peersOf(host).map((peer) => [peer.name, host.advertise])),
        },
      ]),
    ),
  );
}

/** Returns the hosts after the document was applied. */
export function deployed(topology: Topology, bare: Facts = fleetFacts(topology)): Facts {
  const peers = topology.hosts.slice(0, 3).map(({ advertise }) => `${advertise}:8300`);
  const reached = Object.fromEntries(
    Object.values(bare).flatMap((one) => (one.reachable ? [[one.host, one]] : [])),
  );
  return Object.fromEntries(
    Object.entries(appliedFacts(topology, reached, planApply(topology, bare))).map(([host, found]) => [
      host,
      found.reachable && found.agent !== undefined ? { ...found, agent: { ...found.agent, peers } } : found,
    ]),
  );
}

/** Returns the facts with other values on one host. */
export function changed(
  facts: Facts,
  host: string,
  change: (found: ReachableFacts) => Partial<ReachableFacts>,
): Facts {
  const found = facts[host];
  if (found?.reachable !== true) throw new Error(`${host} is not reachable`);
  return { ...facts, [host]: { ...found, ...change(found) } };
}

/** Returns the facts with a host that does not respond. */
export const unreachable = (facts: Facts, host: string): Facts => ({
  ...facts,
  [host]: {
    host,
    reachable: false,
    error: { code: 'host-unreachable', message: 'no response', retryable: true },
  },
});
