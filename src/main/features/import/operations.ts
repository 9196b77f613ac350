/** Imports a running cluster. */

import type { Host, Topology } from '../../../shared/topology/types.js';
import type { ClusterOperations } from '../../cluster/index.js';
import { type Imported, importCluster } from './index.js';

/** Creates a document from the Consul agents running on these hosts. Changes nothing. @throws RaftyardError cancelled … */
export async function importDocument(
  cluster: ClusterOperations,
  hosts: readonly Host[],
  signal: AbortSignal,
  connected?: Topology,
): Promise<Imported> {
  const found = await cluster.connections.use({ hosts }, signal, (context) =>
    importCluster(hosts, context, connected),
  );
  signal.throwIfAborted();
  return found;
}
