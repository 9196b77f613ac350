/** Finds the lineage of a document's cluster, on its hosts or in this computer's records. */
import { CLUSTER_LABEL } from '../../desired/labels.js';
import { allNodes } from '../../topology/index.js';
import { isKnownAs } from '../../topology/tunnel.js';
import type { Topology } from '../../topology/types.js';
import type { Facts, ReachableFacts } from '../facts.js';
import type { KnownClusters, Lineage, ServerAddresses } from './types.js';

/** Returns the record that was changed last. */
export const latest = <T extends Pick<Lineage, 'updated'>>(records: readonly T[]): T | undefined =>
  records.toSorted((a, b) => b.updated.localeCompare(a.updated))[0];

/** Returns whether a host has a container, a volume or the state of a cluster. */
export const hasCluster = (found: ReachableFacts, id: string): boolean =>
  found.workdir.state?.clusterId === id ||
  found.volume?.labels[CLUSTER_LABEL] === id ||
  found.containers.some(({ labels }) => labels[CLUSTER_LABEL] === id);

/** Returns the reachable hosts that have anything of the document's cluster. */
export const hostsOfCluster = ({ id }: Topology, facts: Facts): readonly ReachableFacts[] =>
  Object.values(facts).flatMap((found) => (found.reachable && hasCluster(found, id) ? [found] : []));

/** Returns the names of the hosts of the document's servers. */
export const serverHosts = (topology: Topology): ReadonlySet<string> =>
  new Set(allNodes(topology).flatMap(({ node }) => (node.role === 'server' ? [node.host] : [])));

/** Returns the addresses of the document's servers. */
export function serverAddresses(topology: Topology): readonly ServerAddresses[] {
  const servers = allNodes(topology).filter(({ node }) => node.role === 'server');
  return topology.datacenters.map(({ name }) => ({
    datacenter: name,
    addresses: servers.flatMap(({ datacenter, host }) => (datacenter.name === name ? [host.advertise] : [])),
  }));
}

/** Returns the recorded addresses of one datacenter's servers, or of all. */
export const addressesIn = ({ servers }: Pick<Lineage, 'servers'>, name?: string): readonly string[] =>
  servers.flatMap(({ datacenter, addresses }) =>
    name === undefined || datacenter === name ? addresses : [],
  );

/** Returns the lineage that the hosts record. If they disagree, the hosts of the document's servers decide. */
export function lineageOnHosts(topology: Topology, facts: Facts): Lineage | undefined {
  const hosts = hostsOfCluster(topology, facts);
  const servers = serverHosts(topology);
  const recorded = (some: readonly ReachableFacts[]): Lineage[] =>
    some.flatMap(({ workdir }) => (workdir.state?.clusterId === topology.id && workdir.lineage) || []);
  const all = recorded(hosts);
  const chosen = latest(recorded(hosts.filter(({ host }) => servers.has(host)))) ?? latest(all);
  return latest(all.filter(({ id }) => id === chosen?.id));
}

/** Returns whether the document lists the host of a recorded server. */
export const sharesHost = (record: Pick<Lineage, 'servers'>, { hosts }: Pick<Topology, 'hosts'>): boolean =>
  addressesIn(record).some((address) => hosts.some((host) => isKnownAs(host, address)));

/** Returns whether a record describes a deployed cluster with another name and no host in common: the document is a copy. */
export const isAnotherCluster = (record: Pick<Lineage, 'name' | 'servers'>, topology: Topology): boolean =>
  record.servers.length > 0 && record.name !== topology.name && !sharesHost(record, topology);

/** Returns whether two lineages are the same, or one took over from the other. */
export const areRelated = (a: Lineage, b: Lineage): boolean =>
  a.id === b.id || a.follows.includes(b.id) || b.follows.includes(a.id);

/** Returns the known lineages that no other one has taken over from. */
export const currentLineages = ({ lineages }: KnownClusters): readonly Lineage[] =>
  lineages.filter(({ id }) => !lineages.some(({ follows }) => follows.includes(id)));

/** Returns the lineage that a run continues; undefined if it creates one. */
export function continuedLineage(
  topology: Topology,
  facts: Facts,
  known: KnownClusters,
): Lineage | undefined {
  const onHosts = lineageOnHosts(topology, facts);
  // A client's host may have missed a move of the servers.
  if (onHosts !== undefined)
    return latest([onHosts, ...known.lineages.filter(({ id }) => id === onHosts.id)]);
  const candidates = currentLineages(known);
  // The hosts have no record after an interrupted first apply, after a destroy that kept the data, or after an earlier version rewrote it.
  const isDeployed = hostsOfCluster(topology, facts).length > 0;
  return latest(
    candidates.filter((one) =>
      one.id === known.unfinished && one.servers.length === 0
        ? true
        : isDeployed && sharesHost(one, topology),
    ),
  );
}
