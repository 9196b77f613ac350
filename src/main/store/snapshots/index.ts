/** The snapshots on this computer: each archive with a file of restore metadata. */
import { existsSync, realpathSync } from 'node:fs';
import { copyFile, readdir, rm, stat } from 'node:fs/promises';
import { basename, join, resolve } from 'node:path';
import { z } from 'zod';
import { RaftyardError, toEnvelope } from '../../../shared/errors.js';
import { complete, gapOf, partial, type Reading, unavailable, visibleIn } from '../../../shared/reading.js';
import type {
  FoundSnapshots,
  SnapshotContent,
  SnapshotRecord,
  StoredSnapshot,
} from '../../../shared/snapshots/index.js';
import { keyCountOf } from '../../../shared/snapshots/label.js';
import { msg, suggest } from '../../../shared/text/index.js';
import { jsonAs } from '../../lib/json.js';
import { writeFileAtomic, writeStreamAtomic } from '../atomic.js';
import { acceptedCluster } from '../cluster-identities.js';
import { fileError } from '../file-error.js';
import { readPersistentFile } from '../json-file.js';
import { raftyardHome } from '../paths.js';
import { decrypted, encrypted } from './encrypted.js';
import { isOfOtherCluster } from './origin.js';

export { encryptionOf } from './encrypted.js';

/** Loaded on demand: listing snapshots needs neither tar nor MessagePack. */
export const readSnapshot: typeof import('./archive.js').readSnapshot = async (...all) =>
  (await import('./archive.js')).readSnapshot(...all);

const EXTENSION = '.snap';
/** Suffix of archives that are encrypted for the cluster's recovery kit. */
const ENCRYPTED = '.snap.enc';
/** An archive has all tokens and keys of the cluster. */
export const PRIVATE = 0o600;

/** Cluster metadata that does not depend on an individual snapshot. */
const clusterSchema = z.object({
  cluster: z.object({ id: z.string(), name: z.string() }),
  lineage: z.string().exactOptional(),
  datacenter: z.string(),
  nodes: z.array(z.object({ name: z.string(), id: z.string(), address: z.string(), server: z.boolean() })),
  keys: z.array(z.string()).exactOptional(),
  document: z.string(),
});
export type ClusterRecord = Pick<
  SnapshotRecord,
  'cluster' | 'lineage' | 'datacenter' | 'nodes' | 'keys' | 'document'
>;

const recordSchema: z.ZodType<SnapshotRecord> = clusterSchema.extend({
  takenAt: z.string(),
  consul: z.string(),
  stale: z.boolean(),
  reason: z.string().exactOptional(),
  beforeLoss: z.literal(true).exactOptional(),
  keyCount: z.number().exactOptional(),
  index: z.number(),
  serverIds: z.array(z.string()).exactOptional(),
  managementToken: z.string().exactOptional(),
  drill: z.object({ at: z.string(), consul: z.string(), good: z.boolean() }).exactOptional(),
});

/** Parses a host's cluster record; null if it is absent or invalid. */
export function parseClusterRecord(text: string | null): ClusterRecord | null {
  return jsonAs(clusterSchema, text) ?? null;
}

/** Returns the path of an archive's record. */
export const recordPath = (archive: string): string => `${archive}.json`;
/** Returns the path of the recovery kit beside an archive. */
export const kitPath = (archive: string): string => `${archive}.kit.json`;
const storeFolder = (): string => join(raftyardHome(), 'snapshots');

/** Returns where this computer keeps the snapshots of a cluster. @param cluster its ID */
export const snapshotFolder = (cluster: string): string => join(storeFolder(), cluster);

/** Returns an archive's record; null for an archive that Raftyard did not save. @throws RaftyardError io if it is damaged */
export const recordOf = (archive: string): SnapshotRecord | null =>
  readPersistentFile(recordPath(archive), recordSchema);

/** Returns the path of the recovery kit that was saved with an archive; null if there is none. */
export const kitOf = (archive: string): string | null =>
  existsSync(kitPath(archive)) ? kitPath(archive) : null;

/**
 * Decrypts an archive to a file, with its companion files.
 * @throws RaftyardError io if it was changed, the seal is of another kit, or the disk is full
 */
export async function decryptSnapshot(path: string, seal: string, to: string): Promise<void> {
  try {
    await writeStreamAtomic(to, decrypted(path, seal), PRIVATE, async () => undefined);
    for (const beside of [recordPath, kitPath])
      if (existsSync(beside(path))) await copyFile(beside(path), beside(to));
  } catch (error) {
    throw fileError(msg`cannot write to ${to}`, error);
  }
}

/** Secret data that a restore on other machines needs. */
export interface SnapshotKeys {
  /** Names of the secrets. */
  readonly names: readonly string[];
  /** Content of the recovery kit, encrypted with its passphrase; absent if none was ever made. */
  readonly kit?: string;
  /** Encrypts for that kit; secret. */
  readonly seal?: string;
}

/** Returns the path for a new snapshot in the store. */
export const newSnapshotPath = (
  { cluster, datacenter, takenAt }: Pick<SnapshotRecord, 'cluster' | 'datacenter' | 'takenAt'>,
  encrypts = false,
): string =>
  join(
    storeFolder(),
    cluster.id,
    `${datacenter}-${takenAt.replace(/\.\d+/, '').replaceAll(':', '-')}${encrypts ? ENCRYPTED : EXTENSION}`,
  );

async function stored(path: string): Promise<StoredSnapshot | null> {
  const record = recordOf(path);
  const size = (await stat(path).catch(() => null))?.size;
  if (record === null || size === undefined) return null;
  const { document: _, ...rest } = record;
  return { ...rest, name: basename(path), path, size };
}

function counted(content: SnapshotContent): Pick<SnapshotRecord, 'keyCount'> {
  const keyCount = keyCountOf(content);
  return keyCount === undefined ? {} : { keyCount };
}

interface KeepOptions {
  /** Returns the `serverIds` of the record, for the verified archive. */
  readonly identify?: (content: SnapshotContent) => Promise<Pick<SnapshotRecord, 'serverIds'>>;
  /** Content of the recovery kit, kept beside the archive. */
  readonly kit?: string | undefined;
  /** Encrypts the archive for the kit with this seal. */
  readonly seal?: string | undefined;
  readonly signal?: AbortSignal | undefined;
}

/**
 * Writes and verifies a new archive, readable only by this user, with its record and recovery kit. An invalid archive is discarded.
 * @param content bytes from Consul, whose stream can end too early without an error
 * @throws RaftyardError conflict if the file exists, io, cancelled
 */
export async function keepSnapshot(
  path: string,
  content: AsyncIterable<Uint8Array>,
  record: Omit<SnapshotRecord, 'index'>,
  { kit, seal, signal, identify }: KeepOptions = {},
): Promise<StoredSnapshot & SnapshotContent> {
  if (existsSync(path))
    throw new RaftyardError('conflict', msg`${path} already exists`, { hint: msg`Choose another --out.` });
  try {
    const written = seal === undefined ? content : encrypted(content, seal);
    const found = await writeStreamAtomic(path, written, PRIVATE, async (temporary) => {
      const read = await readSnapshot(temporary, signal, { name: path, seal });
      const origin = await identify?.(read);
      // Write the record before the archive gets its final name, so that no archive is ever without one.
      const whole: SnapshotRecord = { ...record, ...origin, index: read.index, ...counted(read) };
      if (kit !== undefined) await writeFileAtomic(kitPath(path), kit, PRIVATE);
      await writeFileAtomic(recordPath(path), `${JSON.stringify(whole, null, 2)}\n`, PRIVATE);
      return { ...read, ...origin };
    });
    const { size } = await stat(path);
    const { document: _, ...rest } = record;
    return { ...rest, ...found, ...counted(found), name: basename(path), path, size };
  } catch (error) {
    throw fileError(msg`cannot write to ${path}`, error);
  }
}

/** @throws RaftyardError io if the folder or the cluster's identity cannot be read */
async function scanFolder(cluster: string): Promise<{ snapshots: StoredSnapshot[]; damaged: string[] }> {
  const folder = snapshotFolder(cluster);
  const names = await readdir(folder).catch((error: NodeJS.ErrnoException) => {
    if (error.code === 'ENOENT') return [];
    throw fileError(msg`cannot read ${folder}`, error);
  });
  const paths = names
    .filter((name) => name.endsWith(EXTENSION) || name.endsWith(ENCRYPTED))
    .map((name) => join(folder, name));
  const found = await Promise.allSettled(paths.map(stored));
  const known = acceptedCluster(cluster);
  return {
    snapshots: found
      .flatMap((one) => (one.status === 'fulfilled' ? (one.value ?? []) : []))
      .map((one): StoredSnapshot => (isOfOtherCluster(one, known) ? { ...one, otherCluster: true } : one))
      .sort((a, b) => b.takenAt.localeCompare(a.takenAt)),
    damaged: paths.filter((_, at) => found[at]?.status === 'rejected').map(recordPath),
  };
}

/** Reads a cluster's snapshots in the store, newest first. The reading is partial if a record is damaged. */
export async function readSnapshots(cluster: string): Promise<Reading<readonly StoredSnapshot[]>> {
  try {
    const { snapshots, damaged } = await scanFolder(cluster);
    if (damaged.length === 0) return complete(snapshots);
    return partial(snapshots, {
      cause: 'failed',
      reason: msg`these snapshot records are damaged or unreadable: ${damaged}`,
      hint: msg`Repair or delete these files. An archive can be restored by its path without its record.`,
    });
  } catch (error) {
    const { message, hint } = toEnvelope(error);
    return unavailable({ cause: 'failed', reason: message, hint });
  }
}

/** Returns the snapshots whose records can be read. To conclude that there is no other, use {@link readSnapshots}. @throws RaftyardError io */
export const listSnapshots = async (cluster: string): Promise<readonly StoredSnapshot[]> =>
  (await scanFolder(cluster)).snapshots;

/** Bytes of archives that one listing may read to count their keys. */
const MAX_COUNTED_BYTES = 2 << 20;

/** Like {@link readSnapshots}, and counts the keys of the latest archives whose records, from earlier versions, have no count. */
export async function listCountedSnapshots(cluster: string): Promise<FoundSnapshots> {
  const reading = await readSnapshots(cluster);
  const all: StoredSnapshot[] = [];
  let left = MAX_COUNTED_BYTES;
  for (const one of visibleIn(reading) ?? []) {
    const reads = one.keyCount === undefined && !one.name.endsWith(ENCRYPTED) && one.size <= left;
    if (reads) left -= one.size;
    // A damaged archive stays in the list, where it can be verified and deleted.
    all.push(reads ? { ...one, ...(await readSnapshot(one.path).then(counted, () => ({}))) } : one);
  }
  return { snapshots: all, unread: [], gap: gapOf(reading) };
}

/** Returns the files that a name can mean: one in the working directory or the cluster's folder, or else those of other clusters. */
async function filesNamed(name: string, cluster: string | undefined, ownOnly: boolean): Promise<string[]> {
  const pathIn = (id: string): string => join(snapshotFolder(id), name);
  const near = [resolve(name), ...(cluster === undefined ? [] : [pathIn(cluster)])].filter(existsSync);
  if (near.length > 0 || (ownOnly && cluster !== undefined))
    return [...new Map(near.map((path) => [realpathSync(path), path])).values()];
  return (await readdir(storeFolder()).catch(() => [])).map(pathIn).filter(existsSync);
}

/**
 * Returns the path of a snapshot, given by its path or by its name in the store. Clusters that are saved in the same second have equal names.
 * @param cluster ID of the cluster whose snapshots come first; with `ownOnly`, no other cluster's are found
 * @throws RaftyardError io if there is none, usage if there are several
 */
export async function findSnapshot(
  wanted: string,
  cluster?: string,
  { ownOnly = false } = {},
): Promise<string> {
  const isName = basename(wanted) === wanted && !/^\.*$/.test(wanted);
  const found = isName ? await filesNamed(wanted, cluster, ownOnly) : [wanted].filter(existsSync);
  if (found.length > 1)
    throw new RaftyardError('usage', msg`several snapshots are named ${wanted}`, {
      hint: msg`Give the path of the one that you mean: ${found}`,
    });
  if (found[0] !== undefined) return resolve(found[0]);
  throw new RaftyardError('io', msg`there is no snapshot ${wanted}`, {
    hint: msg`Select one from the list of the cluster’s snapshots${suggest('snapshot-list')}.`,
  });
}

/** Changes the record of an archive; does nothing for one that Raftyard did not save. @throws RaftyardError io */
export async function amendRecord(
  archive: string,
  fields: Pick<SnapshotRecord, 'drill' | 'beforeLoss'>,
): Promise<void> {
  const record = recordOf(archive);
  if (record === null) return;
  await writeFileAtomic(
    recordPath(archive),
    `${JSON.stringify({ ...record, ...fields }, null, 2)}\n`,
    PRIVATE,
  );
}

/** Deletes an archive that Raftyard saved, and its record. @throws RaftyardError usage for any other file, io */
export async function deleteSnapshot(path: string): Promise<void> {
  if (!existsSync(recordPath(path)))
    throw new RaftyardError('usage', msg`${path} was not saved by Raftyard`, {
      hint: msg`Delete the file yourself.`,
    });
  try {
    await rm(path, { force: true });
    await rm(kitPath(path), { force: true });
    await rm(recordPath(path), { force: true });
  } catch (error) {
    throw fileError(msg`cannot delete ${path}`, error);
  }
}
