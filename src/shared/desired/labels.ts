/** Labels and names that mark what Raftyard creates on a host. */

/** The cluster's id, on containers and volumes. */
export const CLUSTER_LABEL = 'raftyard.cluster';
/** The node's name, on containers and volumes. */
export const NODE_LABEL = 'raftyard.node';
/** Digest of what a container was created from, on containers. */
export const CONFIG_LABEL = 'raftyard.config';
/** Digest over the configuration files that a container was started with, on containers that have such files. */
export const FILES_LABEL = 'raftyard.files';
/** Name of the volume from which a container's data was copied, on containers that started on such a copy. */
export const COPIED_FROM_LABEL = 'raftyard.copied-from';

/**
 * Returns whether a named volume belongs to a cluster. Docker creates a missing volume without labels, so the
 * name decides if there is no label.
 */
export function isOwnVolume(
  clusterId: string,
  name: string,
  labels: Readonly<Record<string, string>> | null | undefined,
): boolean {
  const owner = labels?.[CLUSTER_LABEL];
  return owner === undefined ? name.startsWith(`raftyard-${clusterId.slice(0, 8)}-`) : owner === clusterId;
}

/** Returns the name of a container while its replacement is being started. */
export function backupContainerName(name: string): string {
  return `${name}-before`;
}
