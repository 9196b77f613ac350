/** What the window asks and learns when the user starts a crashed container. */
import type { Message } from '../../text/index.js';

export interface ContainerTarget {
  readonly host: string;
  /** Docker's full ID, which alone selects the container. */
  readonly id: string;
  /** The name under which the user saw it. */
  readonly name: string;
}

/** A reason to ask first: another instance of one of the container's services, a place where one may run unseen, or that it is a worker, which may be a job. */
export interface Rival {
  /** Identifies it in the user's confirmation. */
  readonly key: string;
  readonly kind: 'instance' | 'unread' | 'worker';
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
