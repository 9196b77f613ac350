/** Imports a running cluster. */

import { readTopology } from '../../../shared/topology/index.js';
import type { Host, Topology } from '../../../shared/topology/types.js';
import type { ClusterOperations } from '../../operations/cluster.js';
import { addressToken } from './connected.js';
import { type Imported, importCluster } from './index.js';
import { ImportToken } from './token.js';

/** Creates a document from the Consul agents running on these hosts. Changes nothing. @throws RaftyardError cancelled … */
export async function importDocument(
  cluster: ClusterOperations,
  hosts: readonly Host[],
  signal: AbortSignal,
  connected?: Topology,
): Promise<Imported> {
  const prompts = hosts.some(({ token }) => token === 'prompt');
  const token = new ImportToken(
    prompts && connected !== undefined ? await addressToken(cluster, connected, signal) : undefined,
  );
  const found = await cluster.connections.use({ hosts }, signal, (context) =>
    importCluster(hosts, context, connected, token),
  );
  signal.throwIfAborted();
  const { reusable } = token;
  if (reusable !== null) {
    const { topology } = readTopology(found.text);
    if (topology !== undefined) cluster.connections.reuseToken(topology, reusable);
  }
  return found;
}
