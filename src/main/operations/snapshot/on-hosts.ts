/** The daily snapshots on the servers' hosts: found, downloaded and deleted. */

import { RaftyardError } from '../../../shared/errors.js';
import type { FoundSnapshots, SavedSnapshot, StoredSnapshot } from '../../../shared/snapshots/index.js';
import { newestFirst } from '../../../shared/snapshots/label.js';
import { msg, suggest } from '../../../shared/text/index.js';
import { allNodes, serialiseTopology } from '../../../shared/topology/index.js';
import type { Host, Topology } from '../../../shared/topology/types.js';
import {
  archiveContent,
  deleteArchive,
  type HostArchive,
  readFolder,
  type SnapshotFolder,
} from '../../engine/snapshots/host-folder.js';
import type { HostConnection } from '../../host/types.js';
import { type HostContext, withHost } from '../../host/with-host.js';
import {
  keepSnapshot,
  listCountedSnapshots,
  listSnapshots,
  newSnapshotPath,
  readSnapshot,
  type SnapshotKeys,
} from '../../store/snapshots/index.js';

/** Returns whether a name is that of a snapshot on a host: `docker01:2026-12-23T03-12-00Z.snap`. */
export const isOnHost = (name: string): boolean => /^[^/\\]+:20[\d-]{8}T[\d-]{8}Z\.snap$/.test(name);

interface ServerHost {
  readonly host: Host;
  readonly datacenter: string;
}

/** Returns the hosts that have servers. */
const serverHosts = (topology: Topology): readonly ServerHost[] => [
  ...new Map(
    allNodes(topology).flatMap(({ node, host, datacenter }) =>
      node.role === 'server' ? [[host.name, { host, datacenter: datacenter.name }] as const] : [],
    ),
  ).values(),
];

/** Returns the snapshots of a cluster on this computer and on its servers' hosts. @throws RaftyardError io, cancelled */
export async function findSnapshots(topology: Topology, context: HostContext): Promise<FoundSnapshots> {
  const { signal } = context;
  const unread: string[] = [];
  const cluster = { id: topology.id, name: topology.name };
  const onHost = async ({ host: { name: host }, datacenter }: ServerHost, connection: HostConnection) => {
    const { archives, record } = await readFolder(connection, topology, signal);
    const nodes = record?.nodes ?? [];
    return archives.map(({ file, ...archive }): StoredSnapshot => {
      return {
        ...archive,
        cluster,
        datacenter,
        nodes,
        stale: false,
        reason: 'scheduled',
        host,
        name: `${host}:${file}`,
      };
    });
  };
  const onHosts = await Promise.all(
    serverHosts(topology).map((place) =>
      withHost(place.host, context, (connection) => onHost(place, connection)).catch(() => {
        unread.push(place.host.name);
        return [];
      }),
    ),
  );
  signal?.throwIfAborted();
  const { snapshots, gap } = await listCountedSnapshots(topology.id);
  const all = [...snapshots, ...onHosts.flat()];
  return { snapshots: newestFirst(all, Date.now()), unread, gap };
}

interface Found extends SnapshotFolder {
  readonly connection: HostConnection;
  readonly archive: HostArchive;
  readonly datacenter: string;
}

/** Connects to the host of a snapshot while `use` runs. @throws RaftyardError io if there is none; errors of `use` */
async function withFound<T>(
  topology: Topology,
  name: string,
  context: HostContext,
  use: (found: Found) => Promise<T>,
): Promise<T> {
  const none = (): RaftyardError =>
    new RaftyardError('io', msg`there is no snapshot ${name}`, {
      hint: msg`Select one from the list of the cluster’s snapshots${suggest('snapshot-list')}.`,
    });
  const place = serverHosts(topology).find(({ host }) => name.startsWith(`${host.name}:`));
  if (place === undefined) throw none();
  const { host, datacenter } = place;
  return await withHost(host, context, async (connection) => {
    const folder = await readFolder(connection, topology, context.signal);
    const archive = folder.archives.find(({ file }) => name === `${host.name}:${file}`);
    if (archive === undefined) throw none();
    return await use({ ...folder, connection, archive, datacenter });
  });
}

interface DownloadOptions {
  /** File to write; absent: one in the store, which is returned if it is there already. */
  readonly out?: string | undefined;
  /** Encrypts the copy for this recovery kit, which is stored next to it. */
  readonly keys?: SnapshotKeys | undefined;
}

/**
 * Downloads and verifies a snapshot from a host, with its companion files.
 * @param name as in the list, `host:file`
 * @throws RaftyardError io, conflict, cancelled, and connection errors
 */
export async function downloadSnapshot(
  topology: Topology,
  name: string,
  { out, keys }: DownloadOptions,
  context: HostContext,
): Promise<SavedSnapshot> {
  const { signal } = context;
  const seal = keys?.seal;
  return await withFound(
    topology,
    name,
    context,
    async ({ connection, archive, datacenter, record, kit }) => {
      const { takenAt, consul } = archive;
      const cluster = { id: topology.id, name: topology.name };
      const path = out ?? newSnapshotPath({ cluster, datacenter, takenAt }, seal !== undefined);
      const present = (await listSnapshots(topology.id)).find((one) => one.path === path);
      // With a passphrase of its own, the new seal would not open an earlier copy.
      if (present !== undefined && out === undefined && keys?.names.length !== 0)
        return { ...present, ...(await readSnapshot(path, signal, { seal })) };
      const known = record ?? { nodes: [], document: serialiseTopology(topology) };
      return await keepSnapshot(
        path,
        archiveContent(connection, archive, signal),
        {
          ...known,
          cluster,
          datacenter,
          takenAt,
          consul,
          stale: false,
          reason: 'scheduled',
          ...(archive.beforeLoss && { beforeLoss: true }),
        },
        { kit: keys?.kit ?? kit ?? undefined, seal, signal },
      );
    },
  );
}

/** Deletes a snapshot from a host. @param name as in the list @throws RaftyardError io, and connection errors */
export async function deleteHostSnapshot(
  topology: Topology,
  name: string,
  context: HostContext,
): Promise<void> {
  await withFound(topology, name, context, ({ connection, archive }) =>
    deleteArchive(connection, topology, archive.file),
  );
}
