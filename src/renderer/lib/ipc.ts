/** Communication with the main process. */
import { RaftyardError } from '../../shared/errors.js';
import type {
  Channel,
  EventName,
  Events,
  RaftyardBridge,
  Request,
  Response,
} from '../../shared/ipc/index.js';
import { LARGE_EVENTS } from '../../shared/ipc/large-events.js';
import { noteWork } from './work.js';

declare global {
  interface Window {
    readonly raftyard: RaftyardBridge;
  }
}

type Arguments<C extends Channel> = Request<C> extends undefined ? [] : [request: Request<C>];

/**
 * Calls the main process.
 *
 * @throws RaftyardError with the code from the main process
 */
export async function call<C extends Channel>(channel: C, ...request: Arguments<C>): Promise<Response<C>> {
  const ended = noteWork(channel, request[0]);
  try {
    const answer = await window.raftyard.invoke(channel, request[0] as Request<C>);
    if (!answer.ok) throw new RaftyardError(answer.error.code, answer.error.message, answer.error);
    return answer.value;
  } finally {
    ended?.();
  }
}

/** Subscribes to an event; returns the function that unsubscribes. */
export function listen<E extends EventName>(event: E, listener: (payload: Events[E]) => void): () => void {
  return window.raftyard.on(event, (sent) =>
    listener(LARGE_EVENTS.has(event) && typeof sent === 'string' ? JSON.parse(sent) : sent),
  );
}

/** Returns a name for a task, stream or draft that is unique in this session. */
export function newTask(prefix: string): string {
  return `${prefix}-${crypto.randomUUID()}`;
}

/** Asks the main process to cancel a task. A task that has already ended is ignored. */
export const cancelTask = (task: string): void => void call('task:cancel', { task }).catch(() => undefined);

/** Runs work as a new task, which is cancelled when the signal aborts. */
export async function cancellable<T>(
  prefix: string,
  signal: AbortSignal | undefined,
  work: (task: string) => Promise<T>,
): Promise<T> {
  const task = newTask(prefix);
  const cancel = (): void => cancelTask(task);
  signal?.addEventListener('abort', cancel, { once: true });
  try {
    return await work(task);
  } finally {
    signal?.removeEventListener('abort', cancel);
  }
}
