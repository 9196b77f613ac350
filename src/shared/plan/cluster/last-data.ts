/** Returned servers that may have the last data of their datacenter. */
import { DEFAULT_DATACENTER } from '../../consul/index.js';
import { groupBy } from '../../group-by.js';
import type { Topology } from '../../topology/types.js';
import type { Facts } from '../facts.js';
import { type FoundServer, serversOn } from '../server-data.js';
import { serverSide } from '../server-side.js';

export interface LastData {
  readonly datacenter: string;
  readonly returned: readonly FoundServer[];
}

/** Returns whether a server's own answer, or else its files, prove that it has Raft data. */
function hasData({ host, agent, container }: FoundServer, facts: Facts): boolean {
  if (agent !== undefined) return agent.peers.length > 0;
  const found = facts[host];
  const voters = found?.reachable ? (found.raftStatus?.voters ?? []) : [];
  return container?.hasRaftData === true || voters.length > 0;
}

/** Returns the servers that were not declared lost, and provably have Raft data. */
export function provenServers(topology: Topology, facts: Facts): readonly FoundServer[] {
  const believed = serverSide(topology, facts);
  return serversOn(topology, facts).filter(
    (one) => !one.returned && believed.has(one.host) && hasData(one, facts),
  );
}

export const datacenterOfServer = ({ datacenter }: FoundServer): string => datacenter ?? DEFAULT_DATACENTER;

/** Returns the datacenters that have returned servers, and no other server that provably has Raft data. */
export function lastDataOf(topology: Topology, facts: Facts): readonly LastData[] {
  const returned = serversOn(topology, facts).filter((one) => one.returned);
  if (returned.length === 0) return [];
  const safe = new Set(provenServers(topology, facts).map(datacenterOfServer));
  return [...groupBy(returned, datacenterOfServer)].flatMap(([datacenter, servers]) =>
    safe.has(datacenter) ? [] : { datacenter, returned: servers },
  );
}
