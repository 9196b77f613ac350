/** Reads keys from snapshots, without restoring them. */
import { basename, join } from 'node:path';
import { RaftyardError, toEnvelope } from '../../../shared/errors.js';
import { type KeyContent, sameContent } from '../../../shared/live/index.js';
import type { KeyHistory, KeyVersion } from '../../../shared/live/key-operations.js';
import type { BucketAccess, SnapshotRecord } from '../../../shared/snapshots/index.js';
import { ownSnapshots } from '../../../shared/snapshots/label.js';
import type { ArchivedKey } from '../../../shared/snapshots/state.js';
import { msg } from '../../../shared/text/index.js';
import { stopIfAborted } from '../../lib/wait.js';
import { encryptionOf, kitOf, readSnapshot, recordOf } from '../../store/snapshots/index.js';
import { inFolder } from '../../store/snapshots/temporary.js';
import { isOnHost } from '../snapshot/on-hosts.js';
import * as snapshots from '../snapshot/operations.js';
import type { Keys } from './changes.js';

/** The content of a key in another place, with its name there, if that differs, and the session that locks it. */
export type SourceKeys = ReadonlyMap<
  string,
  KeyContent & { readonly origin?: string; readonly session?: string }
>;

interface Archived {
  readonly stored: SourceKeys;
  /** null if Raftyard did not save the snapshot. */
  readonly record: SnapshotRecord | null;
}

/** Reads some keys from any number of snapshots. */
export class SnapshotReader {
  /** By kit, so that the snapshots on this computer share one prompt for its passphrase. */
  readonly #seals = new Map<string, Promise<string>>();

  constructor(
    readonly keys: Keys,
    readonly wanted: (key: string) => boolean,
  ) {}

  /**
   * @param place a file, `host:file`, or with `access` a name in the bucket
   * @throws RaftyardError io, secrets-needed, cancelled, and connection errors
   */
  read(place: string, access?: BucketAccess): Promise<Archived> {
    const { cluster, topology, signal } = this.keys;
    if (access !== undefined)
      return inFolder(async (folder) => {
        const out = join(folder, basename(place));
        await snapshots.fromBucket(cluster, topology, place, { out, access }, signal);
        return await this.#file(out, place);
      });
    return isOnHost(place)
      ? snapshots.open(cluster, place, topology, signal, (path) => this.#file(path, place))
      : this.#file(place, place);
  }

  /** An encrypted archive is decrypted in memory only. */
  async #file(path: string, name: string): Promise<Archived> {
    const { cluster, topology, signal } = this.keys;
    const kit = (await encryptionOf(path))?.kit;
    if (kit !== undefined && !this.#seals.has(kit))
      this.#seals.set(kit, cluster.secrets.sealOf(kit, kitOf(path), topology.id, path));
    const seal = kit === undefined ? undefined : await this.#seals.get(kit);
    const stored = new Map<string, KeyContent>();
    const onKey = ({ key, value, ...rest }: ArchivedKey): void => {
      if (this.wanted(key)) stored.set(key, { base64: Buffer.from(value).toString('base64'), ...rest });
    };
    const { records } = await readSnapshot(path, signal, { name, seal, onKey });
    if (records === null) throw new RaftyardError('io', msg`${name} stores its keys in an unknown format`);
    return { stored, record: recordOf(path) };
  }
}

interface HistoryOptions {
  /** Also reads the snapshots in this bucket. */
  readonly access?: BucketAccess | undefined;
  readonly onProgress?: (done: number, total: number) => void;
}

/** Returns the values that a key has in the datacenter's snapshots, also while the cluster is down. @throws RaftyardError io, cancelled */
export async function keyHistory(
  keys: Keys,
  key: string,
  { access, onProgress }: HistoryOptions,
): Promise<KeyHistory> {
  const { cluster, topology, datacenter, signal } = keys;
  const found = await snapshots.find(cluster, topology, signal);
  const unread: KeyHistory['unread'][number][] = found.unread.map((name) => ({
    name,
    reason: msg`its snapshots could not be listed`,
  }));
  const skip =
    (name: string) =>
    (error: unknown): null => {
      stopIfAborted({ signal });
      unread.push({ name, reason: toEnvelope(error).message });
      return null;
    };
  const reader = new SnapshotReader(keys, (other) => other === key);
  const inBucket = access === undefined ? [] : await snapshots.inBucket(topology, access, signal);
  const all = [
    ...ownSnapshots(found.snapshots)
      .filter((one) => one.datacenter === datacenter)
      .map(({ name, host, path }) => ({ name, read: () => reader.read(host === undefined ? path : name) })),
    ...inBucket
      .filter(
        (name) => name.startsWith(`${datacenter}-`) && !found.snapshots.some((one) => one.name === name),
      )
      .map((name) => ({ name, read: () => reader.read(name, access) })),
  ];
  const now = await keys.read({ folders: [], keys: [key] }, { stale: true }).catch(skip(topology.name));
  const values: { name: string; takenAt: string; content: KeyContent | null }[] = [];
  for (const [done, { name, read }] of all.entries()) {
    onProgress?.(done, all.length);
    const archived = await read().catch(skip(name));
    if (archived?.record?.datacenter !== datacenter) continue;
    const one = archived.stored.get(key);
    values.push({
      name,
      takenAt: archived.record.takenAt,
      content: one ? { base64: one.base64, flags: one.flags } : null,
    });
  }
  const versions: KeyVersion[] = [];
  for (const { content, ...snapshot } of values.sort((a, b) => b.takenAt.localeCompare(a.takenAt))) {
    const last = versions.at(-1);
    const newer = last !== undefined && sameContent(last.content, content) ? versions.pop() : undefined;
    const current = now !== null && sameContent(now.stored.get(key) ?? null, content);
    versions.push({ content, current, snapshots: [...(newer?.snapshots ?? []), snapshot] });
  }
  return { versions, unread };
}
