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

/** A failure as a report, a watcher's file or `--json` has it. Earlier releases stored only the flags. */
export interface StoredFailure {
  readonly state?: FailureState;
  readonly restarting?: true;
  readonly running?: 'unhealthy' | 'restarted';
  readonly notStarted?: true;
  readonly kind?: string;
}

export function stateOf({ state, restarting, running, notStarted, kind }: StoredFailure): FailureState {
  if (state !== undefined) return state;
  if (kind === 'restarted') return kind;
  return running ?? (restarting ? 'looping' : notStarted ? 'not-started' : 'down');
}

/** Returns whether a container still has its process and its network. Every other failure counts as a crash. */
export const stillRuns = (state: FailureState): state is 'unhealthy' | 'restarted' =>
  state === 'unhealthy' || state === 'restarted';

/** Returns whether `docker start` would do anything. */
export const isStartable = (failure: StoredFailure): boolean =>
  ['down', 'not-started'].includes(stateOf(failure));

/** Returns a state with the flags that `--json` has for it. */
export const withFlags = (state: FailureState): Pick<StoredFailure, 'state' | 'restarting' | 'running'> => ({
  state,
  ...(state === 'looping' && { restarting: true }),
  ...(stillRuns(state) && { running: state }),
});
