/** Reads the keys that a folder is compared with: those of a snapshot, or of another cluster. */
import { basename } from 'node:path';
import { RaftyardError } from '../../../shared/errors.js';
import { isFolder, likePair, shownPath } from '../../../shared/live/key-paths.js';
import type { Gap } from '../../../shared/reading.js';
import type { BucketAccess } from '../../../shared/snapshots/index.js';
import { type Message, msg } from '../../../shared/text/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import { isDenied } from '../../consul/reading.js';
import type { ClusterSession } from '../../engine/session.js';
import { acceptedCluster } from '../../store/cluster-identities.js';
import { isOfOtherCluster } from '../../store/snapshots/origin.js';
import { completeness, Keys, scopeOf } from './changes.js';
import { SnapshotReader, type SourceKeys } from './history.js';
import type { KeySource } from './operation.js';

/** How a front end reaches other clusters and buckets. */
export interface SourceAccess {
  open(document: string): Promise<{ readonly cluster: ClusterSession; readonly topology: Topology }>;
  bucket(url: string): BucketAccess;
}

/** All keys have the names that they get in the target. */
interface Source {
  readonly title: Message;
  readonly stored: SourceKeys;
  readonly gap?: Gap | undefined;
  readonly warnings: readonly Message[];
  /** Warnings that a confirmation given in advance does not cover. */
  readonly risks: readonly Message[];
  /** Returns whether these keys are known to be absent, and not just hidden. */
  lacks(keys: readonly string[]): Promise<boolean>;
}

/** Returns the keys of a datacenter, by default the first. @throws RaftyardError usage */
export async function keysAt(
  cluster: ClusterSession,
  topology: Topology,
  wanted: string | undefined,
  signal: AbortSignal,
): Promise<Keys> {
  const datacenter = await cluster.open(topology, (access) => access.datacenter(wanted), {
    signal,
    unlock: false,
  });
  return new Keys(cluster, topology, datacenter, signal);
}

async function fromSnapshot(
  keys: Keys,
  path: string,
  place: string,
  access: BucketAccess | undefined,
): Promise<Source> {
  const reader = new SnapshotReader(keys, (key) => (isFolder(path) ? key.startsWith(path) : key === path));
  const { stored, record } = await reader.read(place, access);
  const warnings: Message[] = [];
  if (record !== null && (record.cluster.id !== keys.topology.id || record.datacenter !== keys.datacenter))
    warnings.push(
      msg`The snapshot is of another cluster or datacenter: ${record.cluster.name} (${record.datacenter}).`,
    );
  if (record?.stale === true)
    warnings.push(msg`The snapshot was saved without a leader, and may lack the last writes before it.`);
  return {
    title: msg`Restore ${shownPath(path)} from ${basename(place)}`,
    stored,
    warnings,
    risks:
      record?.cluster.id === keys.topology.id && isOfOtherCluster(record, acceptedCluster(record.cluster.id))
        ? [msg`It is a snapshot of another cluster.`]
        : [],
    lacks: async () => true,
  };
}

/** Reads a source's counterpart of a path. @throws RaftyardError usage; errors of {@link Keys} and {@link SnapshotReader} */
export async function readSource(
  keys: Keys,
  path: string,
  source: KeySource,
  access: SourceAccess,
): Promise<Source> {
  if (source.kind === 'snapshot')
    return await fromSnapshot(
      keys,
      path,
      source.place,
      source.bucket === undefined ? undefined : access.bucket(source.bucket),
    );
  const { cluster, topology } = source.document === undefined ? keys : await access.open(source.document);
  const wanted = source.datacenter ?? (source.document === undefined ? keys.datacenter : undefined);
  const other = await keysAt(cluster, topology, wanted, keys.signal);
  const there = likePair({ from: path, to: source.path ?? path }).to;
  const overlap = isFolder(path) ? path.startsWith(there) || there.startsWith(path) : path === there;
  if (overlap && topology.id === keys.topology.id && other.datacenter === keys.datacenter)
    throw new RaftyardError('usage', msg`the source and the target overlap at ${shownPath(there)}`);
  const { stored, gap } = await other.read(scopeOf([there]));
  const renamed = new Map(
    [...stored].map(([key, one]) => [path + key.slice(there.length), { ...one, origin: key }]),
  );
  // The key that stands for a folder has no counterpart at the root.
  renamed.delete('');
  return {
    title: msg`Copy ${shownPath(there)} from ${topology.name} (${other.datacenter}) to ${shownPath(path)}`,
    stored: renamed,
    gap,
    warnings: completeness(gap).warnings,
    risks: source.document === undefined ? [] : await other.otherClusterWarnings(),
    // A list leaves out hidden keys silently, but reading one by its name is denied.
    lacks: (names) =>
      other.read({ folders: [], keys: names.flatMap((key) => there + key.slice(path.length) || []) }).then(
        (found) => found.stored.size === 0,
        (error: unknown) => (isDenied(error) ? false : Promise.reject(error)),
      ),
  };
}
