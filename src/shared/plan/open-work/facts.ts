/** What the facts of a plan say about unfinished changes. */
import type { Topology } from '../../topology/types.js';
import { quorumOf } from '../../values/index.js';
import type { Facts } from '../facts.js';
import { findAgentContainer, isInspected } from '../host/containers.js';
import { serverSide } from '../server-side.js';
import { credibleCopies, recordsOn } from './claims.js';
import { type OpenWork, openAmong } from './rules.js';

/** Returns the open records of the reachable hosts, newest first. */
export function openIn(topology: Topology, facts: Facts): OpenWork[] {
  const hosts = Object.values(facts).flatMap((found) =>
    found.reachable && found.work ? recordsOn(topology, found.host, found.work) : [],
  );
  return hosts.length === 0 ? [] : openAmong(credibleCopies(hosts, serverSide(topology, facts)));
}

/** Returns the datacenters that are known to have no leader. An agent that runs and cannot be read, as after a restore, may have one. */
export const withoutLeader = ({ datacenters }: Topology, facts: Facts): string[] =>
  datacenters.flatMap(({ name, nodes }) => {
    const servers = nodes.flatMap(({ role, host }) => (role === 'server' ? [facts[host]] : []));
    const seen = servers.filter(isInspected);
    if (seen.some(({ agent, acl }) => agent?.leader || acl !== undefined)) return [];
    const stopped = seen.filter(({ containers }) => findAgentContainer(containers) === undefined);
    const lacksQuorum = servers.length - stopped.length < quorumOf(servers.length).needed;
    return lacksQuorum || seen.some(({ agent }) => agent?.leader === '') ? name : [];
  });
