/** Decides which failures of containers are news to a watcher. Pure. */
import { groupBy } from '../group-by.js';
import type { CrashedContainer, LiveProblem, LiveState } from './types.js';

export type Failure = Pick<CrashedContainer, 'endedAt' | 'restarting' | 'running'>;

const hasCrashedSince = (before: Failure, now: Failure): boolean =>
  (now.endedAt ?? 0) > (before.endedAt ?? 0);

/** Returns whether a container whose failure was told has failed in a new way. A crash that Docker repairs again is not new. */
export function isRelapse(told: Failure, now: Failure): boolean {
  const staysDown = now.restarting === undefined && now.running === undefined;
  const hasTurnedUnhealthy = now.running === 'unhealthy' && told.running !== 'unhealthy';
  return (staysDown && hasCrashedSince(told, now)) || hasTurnedUnhealthy;
}

/** Returns whether a container that had failed before the watch has failed during it. A loop that goes on has not. */
export const hasFailedAgain = (earlier: Failure, now: Failure): boolean =>
  isRelapse(earlier, now) || (earlier.restarting === undefined && hasCrashedSince(earlier, now));

/**
 * A failed worker is a note, and so is a labeled container whose names do not suffer. A watcher warns of those that fail while it watches,
 * until they are neither red nor amber.
 */
export class NewFailures {
  /** The failures in the first reading of each node, by container ID, for as long as they last. */
  readonly #earlier = new Map<string, Map<string, Failure>>();

  /**
   * Returns the problems, with a warning in place of the note of each new failure.
   * @param isReported whether a warning of this problem is open, perhaps from an earlier watch
   */
  withWarnings(liveState: LiveState, isReported: (problem: LiveProblem) => boolean): LiveProblem[] {
    this.#remember(liveState);
    return liveState.problems.map((problem) => {
      const { severity, node = '', container } = problem;
      if (severity !== 'note' || container === undefined || container.muted) return problem;
      const isNew = this.#earlier.get(node)?.has(container.id) === false;
      return isNew || isReported(problem) ? { ...problem, severity: 'warning' } : problem;
    });
  }

  #remember({ problems, datacenters, unreadContainers = [] }: LiveState): void {
    const unread = new Set(unreadContainers.map(({ node }) => node));
    const failures = groupBy(problems, ({ node }) => node);
    for (const { name } of datacenters.flatMap(({ nodes }) => nodes)) {
      if (unread.has(name)) continue;
      const containers = failures.get(name)?.flatMap(({ container }) => container ?? []) ?? [];
      const now = new Map<string, Failure>(containers.map((container) => [container.id, container]));
      const earlier = this.#earlier.get(name) ?? now;
      for (const [id, failure] of earlier) {
        const current = now.get(id);
        if (current === undefined || hasFailedAgain(failure, current)) earlier.delete(id);
      }
      this.#earlier.set(name, earlier);
    }
  }
}
