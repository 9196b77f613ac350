/** Credentials for other tools. */

import type { ExportedFile } from '../../../shared/export/types.js';
import type { Topology } from '../../../shared/topology/types.js';
import type { ClusterOperations } from '../../cluster/index.js';
import { scrapeCredentials } from './prometheus.js';

/** Returns the files that Prometheus needs for a secured cluster: see {@link scrapeCredentials}. */
export async function prometheusFiles(
  cluster: ClusterOperations,
  topology: Topology,
  renew: boolean,
  signal: AbortSignal,
): Promise<readonly ExportedFile[]> {
  const secrets = await cluster.secrets.of(topology, { create: false });
  return await cluster.connections.use(topology, signal, (context) =>
    scrapeCredentials(topology, context, secrets, renew),
  );
}
