/** What the window asks and learns when the user starts a container. */
import type { Message } from '../../text/index.js';

/** Returns whether Docker can start a container in this state. */
export const hasEnded = (dockerState: string): boolean =>
  dockerState === 'exited' || dockerState === 'created';

export interface ContainerTarget {
  readonly host: string;
  /** Docker's full ID, which alone selects the container. */
  readonly id: string;
  /** The name under which the user saw it. */
  readonly name: string;
}

/** A reason to ask first: another instance of one of the container's services, a place where one may run unseen, that it is a worker, which may be a job, or that it has not crashed. */
export interface Rival {
  /** Identifies it in the user's confirmation. */
  readonly key: string;
  readonly kind: 'instance' | 'unread' | 'worker' | 'stopped';
  readonly message: Message;
}

export type StartResult =
  | { readonly state: 'started' | 'already-running' }
  /** Nothing was started. */
  | { readonly state: 'needs-confirmation'; readonly rivals: readonly Rival[] };

/** What became of a started container. `answers`: for a worker, it runs or has finished. `silent`: it runs, but its name does not lead to it. */
export interface NameAnswer {
  readonly state: 'answers' | 'ended' | 'silent' | 'unknown';
  readonly message: Message;
}
