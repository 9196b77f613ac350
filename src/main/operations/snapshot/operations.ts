/** Operations on Consul snapshots on this computer, on hosts and in buckets. */

import { createReadStream } from 'node:fs';
import { basename, join } from 'node:path';
import { hasSecrets } from '../../../shared/desired/index.js';
import { RaftyardError, toEnvelope } from '../../../shared/errors.js';
import type {
  BucketAccess,
  FoundSnapshots,
  PlannedRestore,
  SavedSnapshot,
  SnapshotRecord,
} from '../../../shared/snapshots/index.js';
import { msg, suggest } from '../../../shared/text/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import type { SecretAccess } from '../../engine/secrets/access.js';
import { kitNotCopied } from '../../engine/secrets/kits.js';
import type { ClusterSession } from '../../engine/session.js';
import { requireKit, type SnapshotRequest, saveSnapshot } from '../../engine/snapshots/save.js';
import { readVaultText, sealedVault } from '../../store/secrets/vault.js';
import { Bucket } from '../../store/snapshots/bucket.js';
import { decrypted } from '../../store/snapshots/encrypted.js';
import {
  decryptSnapshot,
  encryptionOf,
  findSnapshot,
  keepSnapshot,
  kitOf,
  kitPath,
  newSnapshotPath,
  recordOf,
  type SnapshotKeys,
} from '../../store/snapshots/index.js';
import { pruneSnapshots } from '../../store/snapshots/prune.js';
import { inFolder } from '../../store/snapshots/temporary.js';
import { downloadSnapshot, findSnapshots, isOnHost } from './on-hosts.js';

/** Returns the document, which is required to locate a host. @throws RaftyardError usage */
export function documentOf(wanted: string, topology: Topology | undefined): Topology {
  if (topology !== undefined) return topology;
  throw new RaftyardError('usage', msg`${wanted} is on a host: specify its document with --of FILE`);
}

/** Returns the record of a cluster's archive, whose values become the name of a file. @throws RaftyardError usage for any other archive */
function ownRecord({ id, name }: Topology, archive: string): SnapshotRecord {
  const record = recordOf(archive);
  if (record?.cluster.id === id && /^[\w-]+ [\dT:.-]+Z$/.test(`${record.datacenter} ${record.takenAt}`))
    return record;
  throw new RaftyardError(
    'usage',
    msg`${basename(archive)} is not a snapshot that Raftyard saved for ${name}`,
  );
}

/** Saves a snapshot of a datacenter on this computer. @throws RaftyardError secrets-needed, consul-api, io, cancelled … */
export async function save(
  cluster: ClusterSession,
  topology: Topology,
  request: SnapshotRequest,
  signal: AbortSignal,
): Promise<SavedSnapshot> {
  const secrets = await cluster.secrets.forQueries(topology);
  const keys = await (request.encrypt
    ? encryptionKeys(cluster, topology)
    : keysIfUnlocked(cluster.secrets, topology, request.onGap));
  return await cluster.connections.use(topology, signal, (context) =>
    saveSnapshot(topology, { ...request, keys }, context, secrets),
  );
}

export interface BackupRequest extends SnapshotRequest {
  /** Number of the datacenter's latest snapshots to keep in the store; absent: all. */
  readonly keep?: number | undefined;
  /** Also copies the snapshot to this bucket. */
  readonly access?: BucketAccess | undefined;
}

/**
 * Saves a snapshot and uploads it. Older ones are deleted only after both have succeeded.
 * @throws RaftyardError usage; errors of {@link save} and {@link upload}
 */
export async function backUp(
  cluster: ClusterSession,
  topology: Topology,
  { keep, access, ...request }: BackupRequest,
  signal: AbortSignal,
): Promise<SavedSnapshot & { readonly uploaded: string | undefined; readonly deleted: readonly string[] }> {
  if (keep !== undefined && request.out !== undefined)
    throw new RaftyardError(
      'usage',
      msg`--keep applies to snapshots in the Raftyard data directory and cannot be used with --out`,
    );
  const saved = await save(cluster, topology, request, signal);
  const uploaded = access && (await upload(cluster, topology, saved.path, access, signal));
  const deleted = keep === undefined ? [] : await pruneSnapshots(saved, keep);
  return { ...saved, uploaded, deleted };
}

/** Returns the snapshots on this computer and on the servers' hosts. @throws RaftyardError io, cancelled */
export function find(
  cluster: ClusterSession,
  topology: Topology,
  signal?: AbortSignal,
): Promise<FoundSnapshots> {
  return cluster.connections.use(topology, signal, (context) => findSnapshots(topology, context));
}

/**
 * Downloads and verifies a snapshot from a host.
 * @param wish.out file to write; absent: one in the store
 * @throws RaftyardError io, conflict, sudo-denied, secrets-needed, cancelled …
 */
export async function download(
  cluster: ClusterSession,
  topology: Topology,
  name: string,
  { out, encrypt = false }: Pick<SnapshotRequest, 'out' | 'encrypt'>,
  signal: AbortSignal,
): Promise<SavedSnapshot> {
  const keys = encrypt ? await encryptionKeys(cluster, topology) : undefined;
  return await cluster.connections.use(topology, signal, (context) =>
    downloadSnapshot(topology, name, { out, keys }, context),
  );
}

/**
 * Calls `use` with the path of an archive. One on a host is downloaded, and an encrypted one decrypted, for that time.
 * @param wanted a path, or a name in the list
 * @param topology needed for a snapshot on a host
 * @throws RaftyardError io, usage, sudo-denied, secrets-needed, cancelled …; errors of `use`
 */
export async function open<T>(
  cluster: ClusterSession,
  wanted: string,
  topology: Topology | undefined,
  signal: AbortSignal,
  use: (path: string) => Promise<T>,
): Promise<T> {
  const here = isOnHost(wanted) ? null : await findSnapshot(wanted, topology?.id);
  const seal = here === null ? null : await sealOf(cluster, here, topology);
  if (here !== null && seal === null) return await use(here);
  return await inFolder(async (folder) => {
    const out = join(folder, wanted.slice(wanted.indexOf(':') + 1).replace(/^.*[/\\]/, ''));
    if (here !== null && seal !== null) await decryptSnapshot(here, seal, out);
    else await download(cluster, documentOf(wanted, topology), wanted, { out }, signal);
    return await use(out);
  });
}

/**
 * Verifies a snapshot, encrypts it, and copies it to a bucket.
 * @param wanted as {@link open} finds it
 * @returns the address of the copy
 * @throws RaftyardError usage, secrets-needed, io, cancelled …
 */
export async function upload(
  cluster: ClusterSession,
  topology: Topology,
  wanted: string,
  access: BucketAccess,
  signal: AbortSignal,
): Promise<string> {
  const bucket = new Bucket(access, topology.id, signal);
  const { kit, seal } = await encryptionKeys(cluster, topology, await placeOf(wanted, topology));
  return await inFolder(async (folder) => {
    const { path } = await open(cluster, wanted, topology, signal, (archive) => {
      const record = ownRecord(topology, archive);
      const copy = join(folder, basename(newSnapshotPath(record, true)));
      return keepSnapshot(copy, createReadStream(archive), record, { kit, seal, signal });
    });
    return await bucket.put(path);
  });
}

/** Returns the names of a cluster's snapshots in a bucket. @throws RaftyardError usage, io, cancelled */
export async function inBucket(
  { id }: Topology,
  access: BucketAccess,
  signal: AbortSignal,
): Promise<readonly string[]> {
  return await new Bucket(access, id, signal).list();
}

/**
 * Copies a snapshot from a bucket to this computer, where it stays encrypted. Successful decryption verifies that the holder of the
 * recovery kit wrote it.
 * @param wish.out file to write; absent: one in the store
 * @throws RaftyardError usage, secrets-needed, conflict, io, cancelled
 */
export function fromBucket(
  cluster: ClusterSession,
  topology: Topology,
  name: string,
  { out, access }: Pick<SnapshotRequest, 'out'> & { readonly access: BucketAccess },
  signal: AbortSignal,
): Promise<SavedSnapshot> {
  return inFolder(async (folder) => {
    const archive = await new Bucket(access, topology.id, signal).get(name, folder);
    const record = ownRecord(topology, archive);
    const seal = await sealOf(cluster, archive, topology);
    if (seal === null)
      throw new RaftyardError('io', msg`${name} was modified, or is encrypted with another recovery kit`);
    const kit = readVaultText(kitPath(archive));
    return await keepSnapshot(out ?? newSnapshotPath(record, true), decrypted(archive, seal), record, {
      kit,
      seal,
      signal,
    });
  });
}

/** Returns the path of a snapshot on this computer, or its name if a host has it. @throws as {@link findSnapshot} */
export function placeOf(
  wanted: string,
  topology: Topology | undefined,
  options?: { readonly ownOnly: boolean },
): Promise<string> {
  return isOnHost(wanted) ? Promise.resolve(wanted) : findSnapshot(wanted, topology?.id, options);
}

/**
 * Verifies that a snapshot can be restored into the cluster. Changes nothing.
 * @param datacenter default: that of the snapshot
 * @throws RaftyardError io, usage, blocked, secrets-needed, cancelled …
 */
export async function planRestore(
  cluster: ClusterSession,
  topology: Topology,
  archive: string,
  datacenter: string | undefined,
  signal: AbortSignal,
): Promise<PlannedRestore> {
  const { planRestore: checkRestore } = await import('./restore.js');
  const secrets = await cluster.secrets.forQueries(topology);
  return await cluster.connections.use(topology, signal, (context) =>
    checkRestore(topology, archive, datacenter, context, secrets),
  );
}

/**
 * Returns the path of the snapshot to restore, or its name if it is on a host.
 * @throws RaftyardError usage; io, with the other ways to end an unfinished restore if it is the snapshot of one
 */
export async function findToRestore(
  cluster: ClusterSession,
  wanted: string,
  topology: Topology,
  signal: AbortSignal,
): Promise<string> {
  if (isOnHost(wanted)) return wanted;
  return await findSnapshot(wanted, topology.id).catch(async (cause: unknown) => {
    // A record has the whole path, which may be one of another operating system.
    if (!/[/\\]/.test(wanted)) throw cause;
    const { previewOpenWork } = await import('./restore-record.js');
    const open = await cluster.connections.use(topology, signal, (context) =>
      previewOpenWork(topology, context),
    );
    const work = open.find((one) => one.operation === 'restore' && one.arguments?.[0] === wanted);
    if (work === undefined) throw cause;
    throw new RaftyardError('io', msg`there is no snapshot ${wanted}`, {
      cause,
      hint: msg`Get a copy from ${work.who}, who started the restore, or finish it with another snapshot${suggest('snapshot-list')}. To keep the data that Consul has now, abandon the restore${suggest('abandon')}.`,
    });
  });
}

/** Returns the seal that decrypts an archive; null if it is not encrypted. @throws RaftyardError secrets-needed, cancelled, io */
async function sealOf(
  { secrets }: ClusterSession,
  path: string,
  topology?: Topology,
): Promise<string | null> {
  const encryption = await encryptionOf(path);
  return encryption && (await secrets.sealOf(encryption.kit, kitOf(path), topology?.id, path));
}

/**
 * Returns the keys that encrypt for the cluster's recovery kit. A cluster without secrets gets an empty kit, with a passphrase from the user.
 * @param original the snapshot that is being copied; if it is encrypted, that kit keeps its passphrase
 * @throws RaftyardError secrets-needed, usage, cancelled, io
 */
async function encryptionKeys(
  cluster: ClusterSession,
  topology: Topology,
  original?: string,
): Promise<SnapshotKeys> {
  const { secrets } = cluster;
  if (hasSecrets(topology))
    return requireKit(topology, await (await secrets.of(topology, { create: false }))?.forSnapshot());
  const present =
    original === undefined || isOnHost(original) ? null : await sealOf(cluster, original, topology);
  const seal = present ?? (await secrets.newSnapshotSeal(topology));
  return { names: [], seal, kit: sealedVault(seal, {}) };
}

/** Returns the keys to store beside an archive. A locked or broken store must stop neither a backup nor a restore. */
export async function keysIfUnlocked(
  access: SecretAccess,
  topology: Topology,
  onGap: SnapshotRequest['onGap'],
): Promise<SnapshotKeys | undefined> {
  try {
    const secrets = await access.opened(topology);
    if (secrets === null)
      onGap?.(kitNotCopied(msg`the cluster’s secrets are locked, or not on this computer`));
    return await secrets?.forSnapshot();
  } catch (error) {
    onGap?.(kitNotCopied(toEnvelope(error).message));
    return undefined;
  }
}
