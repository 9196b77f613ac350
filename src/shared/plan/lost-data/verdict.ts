/** Decides whether a datacenter has lost its data. Plans, `status` and `doctor` share this rule. */

import { type FolderArchive, type FolderFacts, timeOfArchive } from '../../probes/snapshot-folder.js';

/** What is proven about the data of a server. Without any of these, it is unknown. */
export interface ServerData {
  /** It has no Raft data. */
  readonly isEmpty?: boolean | undefined;
  /** Its last Raft index, if it follows a leader among the datacenter's servers. */
  readonly index?: number | undefined;
  /** Its node ID, if it rejects all of the cluster's tokens. */
  readonly rejectingId?: string | undefined;
}

/** A folder of the cluster's own snapshots. */
export interface HostFolder extends FolderFacts {
  readonly host: string;
}

/**
 * `empty`: no server has data. `restarted`: the servers have formed a new cluster by themselves. `without-tokens`: they have, and its ACLs
 * are not set up.
 */
export type Loss = 'empty' | 'restarted' | 'without-tokens';

const newestOfEach = (folders: readonly HostFolder[]): FolderArchive[] =>
  folders.flatMap(({ archives: [newest] }) => (newest !== undefined && newest.index > 0 ? newest : []));

/** Returns the highest Raft index of the servers that have data; undefined unless all of them report one. */
export function indexOf(servers: readonly ServerData[]): number | undefined {
  const withData = servers.filter(({ isEmpty }) => !isEmpty);
  const indexes = withData.flatMap(({ index }) => index ?? []);
  return indexes.length > 0 && indexes.length === withData.length ? Math.max(...indexes) : undefined;
}

/**
 * A Raft index never goes back, not even in a restore. One host's archive proves nothing, because a returned server may have saved it.
 * @param folders those on the servers' hosts
 * @param hasRun a host still has the record or the archives of the datacenter
 */
export function lossOf(
  servers: readonly ServerData[],
  folders: readonly HostFolder[],
  hasRun: boolean,
): Loss | undefined {
  if (servers.length === 0) return undefined;
  if (servers.every(({ isEmpty }) => isEmpty)) return hasRun ? 'empty' : undefined;
  const newest = newestOfEach(folders);
  if (newest.length === 0) return undefined;
  const isNew = (id: string): boolean =>
    newest.every(({ servers: ids }) => ids.length > 0 && !ids.includes(id));
  if (
    servers.every(({ isEmpty, rejectingId }) => isEmpty || (rejectingId !== undefined && isNew(rejectingId)))
  )
    return 'without-tokens';
  const index = indexOf(servers);
  const isBehind = index !== undefined && newest.every((one) => !one.beforeLoss && index < one.index);
  return isBehind ? 'restarted' : undefined;
}

/** A snapshot by the name that `snapshot restore` takes. */
export interface NamedSnapshot {
  readonly name: string;
  /** ISO 8601 */
  readonly takenAt: string;
}

const named = (host: string, { file }: FolderArchive): NamedSnapshot => ({
  name: `${host}:${file}`,
  takenAt: timeOfArchive(file),
});

const newestOf = (snapshots: readonly NamedSnapshot[]): NamedSnapshot | undefined =>
  snapshots.toSorted((a, b) => b.takenAt.localeCompare(a.takenAt))[0];

/** Returns the newest snapshot on these hosts or on this computer. A damaged one, or one that is dated in the future, is the last choice. */
export function newestSnapshot(
  folders: readonly HostFolder[],
  here: readonly NamedSnapshot[],
): NamedSnapshot | undefined {
  const onHosts = (test: (archive: FolderArchive) => boolean): NamedSnapshot[] =>
    folders.flatMap(({ host, archives }) => archives.filter(test).map((one) => named(host, one)));
  const sound = onHosts(({ index, future }) => index > 0 && !future);
  return newestOf([...sound, ...here]) ?? newestOf(onHosts(() => true));
}

/**
 * Returns the newest archive from before a loss that the running servers have not got back. They soon pass the index of a young cluster, so
 * until the next daily snapshot, the lack of a restore counts too.
 * @param restores when each host saw Raftyard's last restore of the datacenter, ISO 8601
 * @param index the servers' highest Raft index; without it, only the newest archives count
 */
export function unrestoredSnapshot(
  folders: readonly HostFolder[],
  restores: readonly string[],
  index = Number.POSITIVE_INFINITY,
): NamedSnapshot | undefined {
  const restoredAt = restores.toSorted().at(-1) ?? '';
  const isMissing = (one: FolderArchive, position: number): boolean =>
    one.beforeLoss && timeOfArchive(one.file) > restoredAt && (one.index > index || position === 0);
  return newestOf(
    folders.flatMap(({ host, archives }) => archives.filter(isMissing).map((one) => named(host, one))),
  );
}
