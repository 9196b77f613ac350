/** The one state of a failed container, whether it has a label or not. Pure. */

/**
 * `down`: it has ended, and stays so. `not-started`: Docker could not start it, or did not after a shutdown. `cut-off`: it runs, but has
 * lost the network that it shares. `looping`: Docker keeps starting it. `unhealthy`: a worker fails its HEALTHCHECK. `restarted`: it works,
 * but has crashed within the last hour.
 */
export const FAILURE_STATES = [
  'down',
  'not-started',
  'cut-off',
  'looping',
  'unhealthy',
  'restarted',
] as const;
export type FailureState = (typeof FAILURE_STATES)[number];

/** A container's failure, or else what Docker lists it as. */
export type Condition = FailureState | 'running' | 'stopped';

/** Returns whether a container does its job. `status`, `expect` and the window all ask this. */
export const works = (condition: Condition): boolean => condition === 'running' || condition === 'restarted';

/** Returns whether a container still has its process and its network. Every other failure counts as a crash. */
export const stillRuns = (condition: Condition): condition is 'running' | 'unhealthy' | 'restarted' =>
  works(condition) || condition === 'unhealthy';

/** Returns whether `docker start` would do anything. */
export const isStartable = ({ state }: { readonly state: FailureState }): boolean =>
  state === 'down' || state === 'not-started';

/** A failure as a report or a watcher's file has it. Earlier releases stored only the flags. */
interface StoredFailure {
  readonly state?: FailureState;
  readonly restarting?: true;
  readonly running?: 'unhealthy' | 'restarted';
  readonly notStarted?: true;
  readonly kind?: string;
}

/** Gives a stored failure its state, so that nothing else reads the flags. */
export function withState<T extends StoredFailure>(stored: T): T & { readonly state: FailureState } {
  const { kind, running, restarting, notStarted } = stored;
  const ofFlags = running ?? (restarting ? 'looping' : notStarted ? 'not-started' : 'down');
  return { ...stored, state: stored.state ?? (kind === 'restarted' ? kind : ofFlags) };
}

/** Returns a state with the flags that `--json` has for it. */
export const withFlags = (state: FailureState) => ({
  state,
  ...(state === 'looping' && { restarting: true as const }),
  ...(stillRuns(state) && { running: state }),
});
