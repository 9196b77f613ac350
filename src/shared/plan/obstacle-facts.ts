/** Facts about what keeps root from writing Raftyard's files on a host. */

export interface Obstacle {
  readonly file: string;
  readonly problem: 'read-only' | 'full' | 'not-a-directory' | 'directory';
  /** The path that has the problem: the file itself, or the nearest existing one above it. */
  readonly at: string;
}

/** Both fields are absent on a host without such problems. */
export interface ObstacleFacts {
  readonly obstacles?: readonly Obstacle[];
  readonly missingPrograms?: readonly string[];
}
