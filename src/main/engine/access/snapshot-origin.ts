/** Compares the servers in an archive with the cluster behind an address. Over SSH, host keys and the lineage identify a cluster. */
import type { PlannedRestore, SnapshotContent, SnapshotRecord } from '../../../shared/snapshots/index.js';
import { addressHost } from '../../host/address/connection.js';
import { withHost } from '../../host/with-host.js';
import { acceptedCluster, recordCluster, shareServer } from '../../store/cluster-identities.js';
import { findCluster, idsOf } from './identity.js';
import type { ClusterAccess } from './index.js';

/**
 * Verifies that a new archive is of the document's cluster. It names its servers even to a token that cannot read them otherwise.
 * @param isLocal whether it is of the agent's own datacenter; the servers of another one are recorded as a part of the cluster
 * @throws RaftyardError blocked, io
 */
export async function verifyOrigin(
  { topology: { id, connection }, context }: ClusterAccess,
  { servers }: SnapshotContent,
  isLocal: boolean,
): Promise<Pick<SnapshotRecord, 'serverIds'>> {
  if (connection === undefined) return {};
  const serverIds = idsOf(servers);
  const known = acceptedCluster(id);
  const unnamed = servers.map((server) => ({ ...server, name: '' }));
  if (isLocal)
    await withHost(addressHost(connection), context, async (link) =>
      context.connector.verifyServers?.(link, unnamed),
    );
  else if (known !== null && serverIds.some((one) => !known.federated.includes(one)))
    await recordCluster(id, { servers: known.servers, federated: serverIds });
  return { serverIds };
}

/** Returns whether an archive is of another cluster than the one that answers; nothing if their servers do not show that. */
export async function compareOrigin(
  { topology: { id, name, connection }, query }: ClusterAccess,
  { servers }: SnapshotContent,
  isLocal: boolean,
): Promise<Pick<PlannedRestore, 'otherCluster'>> {
  const saved = idsOf(servers);
  if (connection === undefined || saved.length === 0) return {};
  const found = await query({}, ({ api }) => findCluster({ id, name, connection }, api));
  if (found.match === 'other') return { otherCluster: !shareServer(saved, idsOf(found.servers)) };
  const known = acceptedCluster(id);
  if (known === null) return {};
  if (shareServer(saved, [...known.servers, ...known.federated])) return { otherCluster: false };
  // The servers of another datacenter are known only once it has been saved.
  return isLocal || known.number > 0 ? { otherCluster: true } : {};
}
