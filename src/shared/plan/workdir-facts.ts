/** Facts of a host on which the cluster has files in another directory than the document's `workdir`. */

export interface WorkdirMove {
  /** The document's directory has the state and the files; only the removal of the previous one is left. */
  readonly copied: boolean;
  /** Raftyard's files in the previous directory, relative to it; without `.raftyard` and the snapshots. */
  readonly files: readonly string[];
  /** Those of them that were edited manually. */
  readonly edited: readonly string[];
  /** Those of them whose place in the document's directory is taken by a file that is not Raftyard's. */
  readonly taken: readonly string[];
  /** Applications that have an env file in the previous directory. */
  readonly applications: readonly string[];
  /** Raftyard created the previous directory. */
  readonly made: boolean;
  /** Part of the previous path that another user could replace. */
  readonly changeable?: string;
  /** A third directory with this cluster's state, from a move that was not finished. */
  readonly unfinished?: string;
}

/** Steps that move a host's working directory. `files` are relative to it. */
export type WorkdirAction =
  /** Copies the state and these files, and moves the daily snapshots. */
  | {
      readonly kind: 'workdir-copy';
      readonly from: string;
      readonly to: string;
      readonly files: readonly string[];
      /** Raftyard creates `to`. */
      readonly makes: boolean;
    }
  /** Removes the state and these files from the previous directory, once no container of the cluster mounts it. */
  | {
      readonly kind: 'workdir-remove';
      readonly from: string;
      readonly to: string;
      readonly files: readonly string[];
      /** Also removes the directory itself, if it is empty. */
      readonly directory: boolean;
    };
