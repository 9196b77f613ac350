/** Deletes a snapshot from this computer or from a host. */

import type { Topology } from '../../../../shared/topology/types.js';
import { deleteSnapshot, findSnapshot } from '../../../store/snapshots/index.js';
import type { ClusterOperations } from '../../cluster.js';
import { isOnHost } from '../on-hosts.js';
import { documentOf } from '../operations.js';

/** With a document, a name never means another cluster's snapshot. @throws RaftyardError io, usage, sudo-denied, cancelled … */
export async function removeSnapshot(
  cluster: ClusterOperations,
  name: string,
  topology: Topology | undefined,
  signal: AbortSignal,
): Promise<void> {
  if (isOnHost(name)) await cluster.run('snapshot-delete', documentOf(name, topology), { name }, { signal });
  else await deleteSnapshot(await findSnapshot(name, topology?.id, { ownOnly: true }));
}
