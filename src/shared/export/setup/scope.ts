/** Decides which documents get the set-up scripts. */
import { savesDaily } from '../../desired/snapshot-folder.js';
import type { Topology } from '../../topology/types.js';

export const SETUP_SCRIPT = 'consul-setup.sh';
export const CLUSTER_SCRIPT = 'consul-cluster.sh';

/** Returns whether the scripts create a document's tokens. They cannot wait for replication, or judge an adopted cluster's tokens. */
export const createsTokens = ({ secure, datacenters, keptSecurity }: Topology): boolean =>
  secure.acl && datacenters.length === 1 && keptSecurity === undefined;

/** Returns whether a document needs more than consul-start.sh and consul-dns.sh, and the set-up scripts can provide it. */
export function hasSetup(topology: Topology): boolean {
  const { secure, registerContainers, applications = [], autopilot } = topology;
  if (secure.acl) return createsTokens(topology);
  return (registerContainers ?? applications[0] ?? autopilot) !== undefined || savesDaily(topology);
}
