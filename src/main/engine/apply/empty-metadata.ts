/** Keeps a change from stopping a server that could not start again. */
import { imageFamily } from '../../../shared/consul/index.js';
import { RaftyardError } from '../../../shared/errors.js';
import { emptyMetadataText } from '../../../shared/plan/cluster/rejoin-age.js';
import { throughDocker } from '../../probes/container/mounted-files.js';
import { emptyMetadataIn } from '../../probes/data-directory/empty-metadata.js';
import type { GateContext } from './context.js';

/**
 * @param id the server's container, if it may have another name than the document's
 * @throws RaftyardError blocked if its server_metadata.json is empty
 */
export async function refuseEmptyMetadata(
  { connection, nodes }: Pick<GateContext, 'connection' | 'nodes'>,
  node: string,
  id?: string,
): Promise<void> {
  const place = nodes.get(node);
  if (place?.role !== 'server') return;
  const read = async (): Promise<string | undefined> => {
    const info = await (await connection.docker()).getContainer(id ?? place.container).inspect();
    return await emptyMetadataIn(throughDocker(connection), info, imageFamily(info.Config.Image).dataDir);
  };
  // Docker cannot read a container while it restarts it, and the change may be its repair. A failed start names the file too.
  const path = await read().catch(() => undefined);
  if (path === undefined) return;
  const { message, hint } = emptyMetadataText(node, path);
  throw new RaftyardError('blocked', message, { host: place.host, hint });
}
