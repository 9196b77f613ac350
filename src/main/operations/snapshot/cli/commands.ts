/** `raftyard snapshot save|list|upload|download|inspect|verify|delete` */

import { dirname, resolve } from 'node:path';
import { savesDaily } from '../../../../shared/desired/index.js';
import { RaftyardError, toEnvelope } from '../../../../shared/errors.js';
import {
  type BucketAccess,
  type DrillRecord,
  isTooOld,
  unlistedText,
} from '../../../../shared/snapshots/index.js';
import { keyCountText, OTHER_CLUSTER_MARK, reasonText } from '../../../../shared/snapshots/label.js';
import { ago, type Message, msg, sizeText } from '../../../../shared/text/index.js';
import type { Topology } from '../../../../shared/topology/types.js';
import type { App } from '../../../cli/app.js';
import { loadTopology } from '../../../cli/documents.js';
import { declined, EXIT } from '../../../cli/exit.js';
import { table } from '../../../cli/print/style.js';
import { hasVaultPassphrase, type VaultOptions } from '../../../cli/vault.js';
import { kitOf, readSnapshot, recordOf } from '../../../store/snapshots/index.js';
import { removeSnapshot } from '../delete/index.js';
import * as snapshots from '../operations.js';

export interface SaveOptions extends VaultOptions {
  readonly out?: string;
  readonly datacenter?: string;
  readonly stale?: boolean;
  readonly keep?: number;
  /** For the cluster's recovery kit. */
  readonly encrypt?: boolean;
  /** Address of S3-compatible storage. */
  readonly bucket?: string;
}

export type DownloadOptions = Pick<SaveOptions, 'out' | 'encrypt' | 'bucket'>;

/** The document of the cluster that has the snapshot. */
export interface WhereOptions {
  readonly of?: string;
}

export interface DeleteOptions extends WhereOptions {
  readonly yes?: boolean;
}

const KEEP_SAFE = msg`It contains all of the cluster’s keys and tokens. Store it where only you can read it.`;

const documentOf = async (file: string | undefined): Promise<Topology | undefined> =>
  file === undefined ? undefined : await loadTopology(file);

/** Returns a bucket with the access key from the standard S3 environment variables. @throws RaftyardError usage */
export function accessTo({ io: { env } }: App, url: string): BucketAccess {
  const {
    AWS_ACCESS_KEY_ID: accessKeyId,
    AWS_SECRET_ACCESS_KEY: secretAccessKey,
    AWS_SESSION_TOKEN: sessionToken,
    AWS_REGION: region,
  } = env;
  if (!accessKeyId || !secretAccessKey)
    throw new RaftyardError(
      'usage',
      msg`bucket access requires AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY in the environment`,
    );
  return {
    url,
    accessKeyId,
    secretAccessKey,
    ...(sessionToken ? { sessionToken } : {}),
    ...(region ? { region } : {}),
  };
}

/** `raftyard snapshot upload FILE ARCHIVE --bucket URL` */
export async function uploadSnapshot(
  app: App,
  file: string,
  wanted: string,
  bucket: string,
): Promise<number> {
  const access = accessTo(app, bucket);
  const topology = await loadTopology(file);
  const uploaded = await snapshots.upload(await app.cluster(), topology, wanted, access, app.signal);
  if (app.json) app.result<'snapshot upload'>({ uploaded });
  else app.out.line(uploaded);
  return EXIT.good;
}

/** `raftyard snapshot save FILE`: takes a consistent snapshot, verifies it and stores it with its restore metadata. */
export async function saveSnapshot(app: App, file: string, options: SaveOptions): Promise<number> {
  const topology = await loadTopology(file);
  const { datacenter, stale, encrypt, out, keep, bucket } = options;
  const access = bucket === undefined ? undefined : accessTo(app, bucket);
  const request = { datacenter, stale, encrypt, ...(out === undefined ? {} : { out: resolve(out) }) };
  const cluster = await app.cluster();
  const { secrets } = cluster;
  // Open the vault explicitly: a cluster without ACLs would not, and its recovery kit is stored next to the snapshot.
  if (hasVaultPassphrase(options)) await secrets.of(topology, { create: false });
  const onGap = (note: Message): void => app.note(note);
  const saved = await snapshots.backUp(cluster, topology, { ...request, keep, access, onGap }, app.signal);
  const { uploaded, deleted } = saved;
  if (app.json) app.result<'snapshot save'>(saved);
  else {
    const size = sizeText(saved.size);
    app.out.line(msg`Saved ${saved.datacenter} of ${topology.name}, ${size}, index ${saved.index}:`);
    app.out.line(saved.path);
    if (uploaded !== undefined) app.out.line(uploaded);
    for (const path of deleted) app.notify(msg`Deleted ${path}`);
    if (encrypt !== true) app.notify(KEEP_SAFE);
  }
  return EXIT.good;
}

const drilled = ({ good }: DrillRecord, when: string): Message =>
  good ? msg`restored in a drill ${when}` : msg`incomplete in a drill ${when}`;

/** `raftyard snapshot list FILE`: those on this computer, and those that the servers' hosts have saved; or those in a bucket. */
export async function listOfSnapshots(app: App, file: string, { bucket }: DownloadOptions): Promise<number> {
  const topology = await loadTopology(file);
  if (bucket !== undefined) {
    const names = await snapshots.inBucket(topology, accessTo(app, bucket), app.signal);
    if (app.json) app.result<'snapshot list'>(names.map((name) => ({ name })));
    else for (const name of names) app.out.line(name);
    if (names.length === 0) app.notify(msg`No snapshots of ${topology.name}.`);
    return EXIT.good;
  }
  const { snapshots: all, unread, gap } = await snapshots.find(await app.cluster(), topology, app.signal);
  if (unread.length > 0) app.note(msg`Could not list snapshots on these hosts: ${unread}.`);
  if (gap !== undefined) app.note(unlistedText(gap));
  const exit = gap === undefined ? EXIT.good : EXIT.failed;
  if (app.json) {
    app.result<'snapshot list'>(all);
    return exit;
  }
  const now = Date.now();
  for (const row of table(
    all.map(({ name, consul, index, size, takenAt, drill, keyCount, stale, ...rest }) => [
      name,
      consul === '' ? '' : `Consul ${consul}`,
      app.style.say(msg`index ${index}`),
      sizeText(size),
      ago(takenAt, now, app.language),
      app.style.say(reasonText(rest) ?? ''),
      keyCount === undefined ? '' : app.style.say(keyCountText(keyCount, app.language)),
      stale ? app.style.say(msg`stale{#snapshot}`) : '',
      ...(rest.otherCluster ? [app.style.say(OTHER_CLUSTER_MARK)] : []),
      drill === undefined ? '' : app.style.say(drilled(drill, ago(drill.at, now, app.language))),
    ]),
  ))
    app.out.line(row);
  const [latest] = all;
  const here = all.find(({ host }) => host === undefined);
  if (latest === undefined && gap === undefined && unread.length === 0)
    app.notify(msg`No snapshots of ${topology.name}.`);
  if (here !== undefined) app.notify(msg`Local snapshots are in ${dirname(here.path)}.`);
  if (latest !== undefined && savesDaily(topology) && isTooOld(latest.takenAt, now))
    app.note(msg`The latest snapshot was taken ${ago(latest.takenAt, now, app.language)}: save a new one.`);
  return exit;
}

/** `raftyard snapshot download FILE ARCHIVE`: copies a snapshot from a host or a bucket to this computer, and verifies it. */
export async function downloadSnapshot(
  app: App,
  file: string,
  wanted: string,
  { out, bucket, encrypt = bucket !== undefined }: DownloadOptions,
): Promise<number> {
  const topology = await loadTopology(file);
  const cluster = await app.cluster();
  const request = { encrypt, ...(out === undefined ? {} : { out: resolve(out) }) };
  const saved = await (bucket === undefined
    ? snapshots.download(cluster, topology, wanted, request, app.signal)
    : snapshots.fromBucket(
        cluster,
        topology,
        wanted,
        { ...request, access: accessTo(app, bucket) },
        app.signal,
      ));
  if (app.json) app.result<'snapshot download'>(saved);
  else {
    app.out.line(saved.path);
    if (encrypt !== true) app.notify(KEEP_SAFE);
  }
  return EXIT.good;
}

/** `raftyard snapshot inspect ARCHIVE` */
export async function inspectSnapshot(app: App, wanted: string, { of }: WhereOptions): Promise<number> {
  const cluster = await app.cluster();
  const topology = await documentOf(of);
  const path = await snapshots.placeOf(wanted, topology);
  const { content, record, kit } = await snapshots.open(
    cluster,
    path,
    topology,
    app.signal,
    async (archive) => ({
      content: await readSnapshot(archive, app.signal),
      record: recordOf(archive),
      kit: kitOf(archive) !== null,
    }),
  );
  if (app.json) {
    app.result<'snapshot inspect'>({ path, ...record, kit, ...content });
    return EXIT.good;
  }
  const { say } = app.style;
  const rows = [
    [say(msg`archive`), path],
    ...(record === null
      ? []
      : [
          [say(msg`cluster`), `${record.cluster.name}, ${record.datacenter}`],
          [say(msg`taken`), `${record.takenAt} (${ago(record.takenAt, Date.now(), app.language)})`],
          ['Consul', record.consul || '?'],
          ...(record.keys === undefined || record.keys.length === 0
            ? []
            : [
                [
                  say(msg`cluster secrets`),
                  say(kit ? msg`in the recovery kit next to it` : msg`no recovery kit next to it`),
                ],
              ]),
        ]),
    [say(msg`index`), String(content.index)],
    [say(msg`state`), sizeText(content.stateSize)],
    ...Object.entries(content.records ?? {})
      .sort(([, a], [, b]) => b - a)
      .map(([type, count]) => [`  ${type}`, String(count)]),
  ];
  for (const row of table(rows)) app.out.line(row);
  if (record === null)
    app.note(msg`This archive was not saved by Raftyard, so its Consul version and datacenter are unknown.`);
  return EXIT.good;
}

/** `raftyard snapshot verify ARCHIVE…`: checks all of them, and fails if one is damaged. */
export async function verifySnapshots(
  app: App,
  wanted: readonly string[],
  { of }: WhereOptions,
): Promise<number> {
  const cluster = await app.cluster();
  const topology = await documentOf(of);
  const results = [];
  for (const one of wanted) {
    app.signal.throwIfAborted();
    const result = await snapshots
      .open(cluster, one, topology, app.signal, (path) => readSnapshot(path, app.signal))
      .then(
        ({ index }) => ({ archive: one, good: true, index }) as const,
        (error: unknown) => ({ archive: one, good: false, error: toEnvelope(error) }) as const,
      );
    results.push(result);
    if (app.json) continue;
    if (result.good) app.out.line(msg`${one} is valid: index ${result.index}`);
    else {
      const { message, hint } = result.error;
      app.err.line(`${app.errStyle('red', msg`error:`)} ${app.errStyle.say(message)}`);
      if (hint !== undefined) app.err.line(hint);
    }
  }
  if (app.json) app.result<'snapshot verify'>(results);
  return results.every(({ good }) => good) ? EXIT.good : EXIT.failed;
}

/** `raftyard snapshot delete ARCHIVE…` */
export async function deleteSnapshots(
  app: App,
  wanted: readonly string[],
  { yes, of }: DeleteOptions,
): Promise<number> {
  const cluster = await app.cluster();
  const topology = await documentOf(of);
  const paths: string[] = [];
  for (const one of wanted) paths.push(await snapshots.placeOf(one, topology, { ownOnly: true }));
  app.requireConfirmable(yes, 'snapshot delete');
  if (app.dryRun) {
    for (const path of paths) app.err.line(path);
    if (app.json) app.result<'snapshot delete'>({ deleted: [] as string[] });
    app.notifyUnchanged();
    return EXIT.good;
  }
  if (yes !== true) {
    for (const path of paths) app.err.line(path);
    if (!(await app.confirm(paths.length === 1 ? msg`Delete this snapshot?` : msg`Delete these snapshots?`)))
      throw declined();
  }
  for (const path of paths) await removeSnapshot(cluster, path, topology, app.signal);
  if (app.json) app.result<'snapshot delete'>({ deleted: paths });
  else for (const path of paths) app.out.line(msg`Deleted ${path}`);
  return EXIT.good;
}
