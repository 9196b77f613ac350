/** The paths of the locks on a host, and of the records that they guard. */

/** Returns the path of a cluster's lock on a host. /run is emptied by a reboot, so a lock never outlives the boot in which it was taken. */
export function lockPath(clusterId: string): string {
  return `/run/raftyard-${clusterId.slice(0, 8)}.lock`;
}

/** Lock for host-wide changes (firewall, engine, resolver), since two clusters may share a host. */
export const HOST_LOCK = '/run/raftyard-host.lock';

/** Returns the start of the paths of a cluster's records of unfinished changes. Unlike the locks, they survive a reboot. */
export const workPrefix = (clusterId: string): string => `/var/lib/raftyard-work-${clusterId.slice(0, 8)}-`;

/** Returns the path of the list of agents that the resolver's watchdog must leave stopped. It exists only on a host with that watchdog. */
export const keptStoppedPath = (clusterId: string): string =>
  `/run/raftyard-resolver-${clusterId.slice(0, 8)}.kept`;
