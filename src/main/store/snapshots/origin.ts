/** Decides which deployment a snapshot was saved from. */
import type { SnapshotRecord } from '../../../shared/snapshots/index.js';
import { type RecordedCluster, shareServer } from '../cluster-identities.js';

export type Origin = Pick<SnapshotRecord, 'cluster' | 'lineage' | 'datacenter' | 'nodes' | 'serverIds'>;

export const serverIdsOf = ({
  nodes,
  serverIds = [],
}: Pick<Origin, 'nodes' | 'serverIds'>): readonly string[] =>
  serverIds.length > 0 ? serverIds : nodes.flatMap(({ id, server }) => (server && id !== '' ? id : []));

/** Returns whether a snapshot is not of the cluster that its document's address stands for. One without IDs counts as the first cluster's. */
export function isOfOtherCluster(snapshot: Origin, known: RecordedCluster | null): boolean {
  if (known === null || snapshot.lineage !== undefined) return false;
  const ids = serverIdsOf(snapshot);
  return ids.length === 0 ? known.number > 0 : !shareServer(ids, [...known.servers, ...known.federated]);
}

/** Returns whether two snapshots have a common server, or servers that were seen to replace each other in a running cluster. */
export const haveSameServers = (a: Origin, b: Origin, known: RecordedCluster | null): boolean =>
  shareServer(serverIdsOf(a), serverIdsOf(b)) ||
  [a, b].every((one) => shareServer(serverIdsOf(one), known?.servers ?? []));

/** Returns whether two snapshots are of one deployment. Without lineages, only their servers prove it. */
export function haveSameOrigin(a: Origin, b: Origin, known: RecordedCluster | null): boolean {
  if (a.datacenter !== b.datacenter) return false;
  if (a.lineage !== undefined && b.lineage !== undefined) return a.lineage === b.lineage;
  return haveSameServers(a, b, known);
}
