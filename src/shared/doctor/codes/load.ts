/** The codes of findings about the load on a cluster. */
import { msg } from '../../text/index.js';
import { entry } from './entry.js';

export const LOAD_FAULTS = {
  'dns-loop': entry(
    msg`An agent and its recursor forward DNS queries to each other`,
    msg`Set recursors to a DNS server that does not forward to Consul, or remove the setting. Let resolvers forward only Consul’s domain to the agent.`,
    'recurse failed',
  ),
  'cpu-limit': entry(
    msg`An agent is throttled at its CPU limit`,
    msg`Reduce the requests, or raise the agent’s limit (CPUQuota, or docker update --cpus).`,
  ),
  'memory-limit': entry(
    msg`An agent is at its memory limit`,
    msg`Raise the agent’s limit (MemoryMax, or docker update --memory), or remove data that Consul need not keep.`,
  ),
  'disk-slow': entry(
    msg`A server’s disk is too slow for its writes`,
    msg`Reduce the number or size of the writes, or give the data directory a faster disk that it does not share.`,
  ),
  'follower-lagging': entry(
    msg`A server cannot keep up with the leader`,
    msg`Check the server’s disk and its network link to the leader, or reduce the writes. If it keeps installing snapshots, raise raft_trailing_logs.`,
  ),
  'writes-slow': entry(
    msg`The servers commit writes slowly`,
    msg`Reduce the writes, and check the network between the servers and the disks of the followers.`,
    'timed out enqueuing operation',
  ),
  'dns-timeouts': entry(
    msg`An agent answers DNS queries late or not at all`,
    msg`Reduce the queries with a caching resolver and dns_config.service_ttl, and keep dns_config.allow_stale enabled.`,
    'all resolvers failed',
  ),
  'reads-slow': entry(
    msg`An agent answers reads slowly`,
    msg`Reduce the number or size of the reads. Add the query parameter stale, so that any server can answer them.`,
  ),
} as const;

export const LOAD_RISKS = {
  'caller-busy': entry(
    msg`One caller sends far more requests than it should need`,
    msg`Run doctor with --load to find the program and its requests.`,
  ),
  'checks-busy': entry(
    msg`An agent’s checks run or change very often`,
    msg`Lengthen the intervals of the checks, or remove those that are not needed.`,
  ),
  'connections-many': entry(
    msg`One program holds many connections to an agent`,
    msg`Let the program close or reuse its connections, or watch fewer keys and services. If it needs them all, raise limits.http_max_conns_per_client.`,
  ),
  'raft-log-large': entry(
    msg`Raft’s log is large`,
    msg`Look for large or frequent writes with --load, and check raft_snapshot_threshold and raft_trailing_logs. The file raft.db reuses its space, but never shrinks.`,
  ),
} as const;

export const LOAD_NOTES = {
  'load-elsewhere': entry(
    msg`A server gets many requests from agents that doctor did not examine`,
    msg`Run doctor on the hosts of the client agents too, to find where the requests come from.`,
  ),
} as const;
