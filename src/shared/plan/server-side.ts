/** Which hosts may speak for the servers. Root on a client's host can write any record there. */
import { oncePer } from '../memo.js';
import { placedHosts } from '../topology/index.js';
import type { Topology } from '../topology/types.js';
import { addressOf, sameAddress } from '../values/index.js';
import type { Facts, ReachableFacts } from './facts.js';
import { addressesIn, hostsOfCluster, serverHosts } from './lineage/find.js';

/** Returns the hosts that are believed without a witness. If the document moves all servers, their new hosts know nothing yet. */
function witnesses(topology: Topology, facts: Facts): readonly ReachableFacts[] {
  const [servers, placed] = [serverHosts(topology), placedHosts(topology)];
  const all = hostsOfCluster(topology, facts);
  const ofServers = all.filter(({ host }) => servers.has(host));
  if (ofServers.length > 0) return ofServers;
  const spare = all.filter(({ host }) => !placed.has(host));
  if (spare.length > 0) return spare;
  return [...servers].every((host) => facts[host]?.reachable) ? all : [];
}

function hostsOf(topology: Topology, facts: Facts): ReadonlySet<string> {
  const believed = witnesses(topology, facts);
  const addresses = believed.flatMap(({ workdir: { lineage }, agent }) => [
    ...(lineage === undefined ? [] : addressesIn(lineage)),
    ...(agent?.peers ?? []).map(addressOf),
  ]);
  const distinct = [...new Set(addresses)];
  const named = topology.hosts.filter(({ advertise }) => distinct.some((one) => sameAddress(one, advertise)));
  return new Set([
    ...serverHosts(topology),
    ...believed.map(({ host }) => host),
    ...named.map(({ name }) => name),
  ]);
}

const cached = oncePer((facts: Facts) => oncePer((topology: Topology) => hostsOf(topology, facts)));

/**
 * Returns the names of the hosts whose records may direct changes on other hosts: those of the document's servers,
 * and those that they still know as servers.
 */
export const serverSide = (topology: Topology, facts: Facts): ReadonlySet<string> => cached(facts)(topology);
