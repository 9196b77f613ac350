/** What the window asks and learns when the user starts, restarts or stops containers. */
import { type Message, msg, nameList } from '../../text/index.js';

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

export interface ContainerRequest {
  readonly change: 'start' | 'restart' | 'stop';
  /** Only a restart has several. */
  readonly targets: readonly [ContainerTarget, ...ContainerTarget[]];
}

export function titleOf({ change, targets }: ContainerRequest): Message {
  const [{ name, host }] = targets;
  if (change === 'start') return msg`Start the container ${name} on ${host}`;
  if (change === 'stop') return msg`Stop the container ${name} on ${host}`;
  if (targets.length === 1) return msg`Restart the container ${name} on ${host}`;
  const listOf = (key: 'name' | 'host') => nameList([...new Set(targets.map((one) => one[key]))]);
  return msg`Restart ${listOf('name')} on ${listOf('host')}`;
}

/** A reason to ask first: an outage, another effect or a harmless note of a restart or a stop, another instance of one of the container's services, a place where one may run unseen, that it is a worker, which may be a job, or that it has not crashed. */
export interface Rival {
  /** Identifies it in the user's confirmation. */
  readonly key: string;
  readonly kind: 'instance' | 'unread' | 'worker' | 'stopped' | 'outage' | 'effect' | 'note';
  readonly message: Message;
}

export type StartResult =
  | { readonly state: 'started' | 'already-running' | 'stopped' }
  /** Nothing was changed. */
  | { readonly state: 'needs-confirmation'; readonly rivals: readonly Rival[] };

/** What became of a started container. `answers`: for a worker, it runs or has finished. `silent`: it runs, but its name does not lead to it. */
export interface NameAnswer {
  readonly state: 'answers' | 'ended' | 'silent' | 'unknown';
  readonly message: Message;
}
