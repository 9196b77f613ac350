/** What a host says about its folder of daily snapshots. */

/** An archive that may be the last copy of a datacenter's data. */
export interface FolderArchive {
  /** Its name, which is its time. */
  readonly file: string;
  /** Raft index; 0 if the archive is damaged. */
  readonly index: number;
  /** IDs of the servers in its Raft configuration. */
  readonly servers: readonly string[];
  /** It is marked as the last one from before a loss of data. */
  readonly beforeLoss: boolean;
  /** By the host's clock, its time is still to come. */
  readonly future?: true;
}

export interface FolderFacts {
  /** ID of the cluster that saved the archives; absent if that is not recorded. */
  readonly owner?: string;
  /** Raftyard removed that cluster from the host, and left the folder. */
  readonly left?: true;
  /** The login may not read the folder. */
  readonly unread?: true;
  /** The newest archive, the newest intact one, and the earlier ones from before a loss, newest first. */
  readonly archives: readonly FolderArchive[];
}

/** Returns the time of an archive in ISO 8601, parsed from its name. */
export const timeOfArchive = (file: string): string =>
  file.replace(/^(\d{4}-\d\d-\d\dT\d\d)-(\d\d)-(\d\d)Z\.snap$/, '$1:$2:$3.000Z');

/** Returns whether a name is that of an archive with a possible time. */
export const isArchiveName = (file: string): boolean =>
  /^20\d\d-\d\d-\d\dT\d\d-\d\d-\d\dZ\.snap$/.test(file) && !Number.isNaN(Date.parse(timeOfArchive(file)));

/** Returns whether a folder is a cluster's own. If it names no owner, the host's record decides. */
export const isFolderOf = (
  { owner }: FolderFacts,
  clusterId: string,
  state: { readonly clusterId: string; readonly snapshots?: true } | undefined,
): boolean => (owner ?? (state?.snapshots && state.clusterId)) === clusterId;
