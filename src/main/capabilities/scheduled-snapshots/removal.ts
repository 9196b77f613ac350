/** Deletes a host's daily snapshots, after the last copies among them are on this computer. */

import { existsSync } from 'node:fs';
import { snapshotPaths } from '../../../shared/desired/snapshot-folder.js';
import { RaftyardError } from '../../../shared/errors.js';
import { quote } from '../../../shared/shell/quote.js';
import { msg, suggest } from '../../../shared/text/index.js';
import { serialiseTopology } from '../../../shared/topology/index.js';
import { errorText } from '../../engine/agents/servers.js';
import { type Action, type StepContext, stopIfCancelled } from '../../engine/apply/context.js';
import {
  archiveContent,
  type HostArchive,
  leaveFolder,
  readFolder,
  removeFolder,
  type SnapshotFolder,
} from '../../engine/snapshots/host-folder.js';
import { keepSnapshot, newSnapshotPath, readSnapshot } from '../../store/snapshots/index.js';

type Download = NonNullable<Action<'snapshot-timer'>['download']>;

/** Returns the datacenter of a host's archives. The host's own word counts only for a node that the document no longer has. */
function datacenterOf({ topology, connection }: StepContext, { record }: SnapshotFolder): string {
  const { datacenters } = topology;
  const written = datacenters.find(({ nodes }) => nodes.some(({ host }) => host === connection.host.name));
  const claimed = /^[\w-]{1,64}$/.exec(record?.datacenter ?? '')?.[0];
  return written?.name ?? claimed ?? datacenters[0]?.name ?? '';
}

/** Downloads and verifies an archive with the folder's recovery kit, and returns its path. @throws RaftyardError io, and connection errors */
async function download(context: StepContext, folder: SnapshotFolder, archive: HostArchive): Promise<string> {
  const { topology, connection, signal } = context;
  const { takenAt, consul, beforeLoss } = archive;
  const record = {
    ...(folder.record ?? { nodes: [], document: serialiseTopology(topology) }),
    cluster: { id: topology.id, name: topology.name },
    datacenter: datacenterOf(context, folder),
    takenAt,
    consul,
    stale: false,
    reason: 'last-copy',
    ...(beforeLoss && { beforeLoss }),
  };
  // Several hosts may have saved theirs in the same second.
  const path = newSnapshotPath(record).replace(
    /(?=\.snap$)/,
    `-${connection.host.name.replace(/[^\w-]/g, '_')}`,
  );
  const content = archiveContent(connection, archive, signal);
  // An interrupted run may have downloaded it.
  const { index } = existsSync(path)
    ? await readSnapshot(path, signal)
    : await keepSnapshot(path, content, record, { kit: folder.kit ?? undefined, signal });
  if (index !== archive.index) throw new RaftyardError('io', msg`${path} differs from ${archive.path}`);
  return path;
}

async function downloadLastCopies(context: StepContext, wanted: Download): Promise<void> {
  const { topology, connection, signal } = context;
  const folder = await readFolder(connection, topology, signal);
  // An archive that is dated in the future may really be the newest.
  const mayBeNewest = ({ file }: HostArchive): boolean => file >= (folder.newest ?? '');
  for (const archive of folder.archives) {
    if (!archive.beforeLoss && !(wanted === 'newest' && mayBeNewest(archive))) continue;
    const path = await download(context, folder, archive);
    context.output(`${path}\n`);
    context.apply.notes?.push(
      msg`The snapshot ${archive.file} from ${connection.host.name} is saved in ${path}. You can restore it into a running cluster${suggest('snapshot-restore', quote(path))}.`,
    );
  }
}

/** Deletes the folder. If a download fails, it leaves the folder and says so in the run's summary. @param wanted absent: downloads nothing */
export async function removeSnapshots(context: StepContext, wanted: Download | undefined): Promise<void> {
  const { topology, connection } = context;
  try {
    if (wanted !== undefined) await downloadLastCopies(context, wanted);
  } catch (error) {
    stopIfCancelled(context);
    await leaveFolder(connection, topology);
    const { folder } = snapshotPaths(topology.id, topology.workdir);
    context.apply.notes?.push(
      msg`${folder} stays on ${connection.host.name}, because it may have the last copy of the data, and the download failed: ${errorText(error)}. Copy what you need from it, and then delete it.`,
    );
    return;
  }
  await removeFolder(connection, topology);
}
