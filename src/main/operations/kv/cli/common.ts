/** Turns the arguments of `raftyard kv` into paths, clusters and sources. */
import { resolve } from 'node:path';
import { RaftyardError } from '../../../../shared/errors.js';
import { isFolder } from '../../../../shared/live/key-paths.js';
import type { Gap } from '../../../../shared/reading.js';
import { msg } from '../../../../shared/text/index.js';
import { App, type CommonOptions } from '../../../cli/app.js';
import { loadTopology } from '../../../cli/documents.js';
import { accessTo } from '../../snapshot/cli/commands.js';
import { placeOf } from '../../snapshot/operations.js';
import { refuseAmbiguous } from '../ambiguous.js';
import { completeness, type Keys } from '../changes.js';
import type { KeySource } from '../operation.js';
import { keysAt, type SourceAccess } from '../sources.js';

export interface KvOptions {
  readonly datacenter?: string;
  readonly yes?: boolean;
  readonly anyway?: boolean;
  readonly verbose?: boolean;
  readonly detailedExitcode?: boolean;
  readonly to?: string;
  readonly into?: string;
  readonly snapshot?: string;
  readonly bucket?: string;
  readonly from?: string;
  readonly fromDatacenter?: string;
  readonly fromPath?: string;
  readonly fromVault?: string;
  readonly fromPassphraseFile?: string;
  readonly prune?: boolean;
  readonly only?: readonly string[];
  readonly discard?: boolean;
  readonly allowPartial?: boolean;
  readonly recurse?: boolean;
  readonly keys?: boolean;
  readonly detailed?: boolean;
  readonly base64?: boolean;
}

export const incomplete = (gap: Gap): RaftyardError =>
  new RaftyardError('blocked', msg`the keys may be incomplete; use --allow-partial to accept that`, {
    hint: completeness(gap).warnings[0],
  });

/** Drops a leading slash, as Consul's command line does. An empty word is more likely an unset variable than the root. @throws RaftyardError usage */
export function pathFrom(word: string): string {
  if (word === '') throw new RaftyardError('usage', msg`the path is empty; use / for all keys`);
  return word.replace(/^\//, '');
}

export function folderFrom(word = '/'): string {
  const path = pathFrom(word);
  return isFolder(path) ? path : `${path}/`;
}

/** @throws RaftyardError usage */
export function keyFrom(word: string): string {
  if (isFolder(word)) throw new RaftyardError('usage', msg`${JSON.stringify(word)} is not the name of a key`);
  return pathFrom(word);
}

/** @param changed the paths of a change, as they were typed */
export async function keysOf(
  app: App,
  file: string,
  { datacenter }: KvOptions,
  changed: readonly string[] = [],
): Promise<Keys> {
  const topology = await loadTopology(file);
  const keys = await keysAt(await app.cluster(), topology, datacenter, app.signal);
  await refuseAmbiguous(keys, changed);
  return keys;
}

/** @throws RaftyardError usage, io */
export async function sourceOf(
  { topology }: Keys,
  { snapshot, bucket, from, fromDatacenter, fromPath }: KvOptions,
): Promise<KeySource> {
  if (snapshot !== undefined) {
    if (bucket !== undefined) return { kind: 'snapshot', place: snapshot, bucket };
    return { kind: 'snapshot', place: await placeOf(snapshot, topology) };
  }
  if (bucket !== undefined || (from ?? fromDatacenter ?? fromPath) === undefined)
    throw new RaftyardError('usage', msg`the source is missing`, {
      hint: msg`Name another cluster with --from, or, for kv diff and kv restore, a snapshot with --snapshot.`,
    });
  return {
    kind: 'cluster',
    document: from === undefined ? undefined : resolve(from),
    datacenter: fromDatacenter,
    path: fromPath === undefined ? undefined : pathFrom(fromPath),
  };
}

/** Returns the options with the other cluster's vault. A file descriptor can be read only once. */
function forOtherVault(
  { vaultPassphraseFd: _fd, ...own }: CommonOptions,
  { fromVault, fromPassphraseFile }: KvOptions,
): CommonOptions {
  const { vaultPassphraseCommand: _command, ...rest } = own;
  return {
    ...(fromPassphraseFile === undefined ? own : { ...rest, vaultPassphraseFile: fromPassphraseFile }),
    ...(fromVault === undefined ? {} : { vault: fromVault }),
  };
}

/** Runs work that may read another cluster or a bucket. */
export async function withSources<T>(
  app: App,
  options: KvOptions,
  work: (access: SourceAccess) => Promise<T>,
): Promise<T> {
  const apart = (options.fromVault ?? options.fromPassphraseFile) !== undefined;
  const other = apart
    ? new App(app.io, app.services, forOtherVault(app.options, options), app.language)
    : app;
  try {
    return await work({
      async open(document) {
        const topology = await loadTopology(document);
        other.documents.set(topology.id, document);
        return { cluster: await other.cluster(), topology };
      },
      bucket: (url) => accessTo(app, url),
    });
  } finally {
    if (apart) await other.close();
  }
}
