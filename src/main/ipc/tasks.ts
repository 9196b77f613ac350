/** Long-running tasks: named by the renderer, cancelled by name, with throttled progress events. */
import { RaftyardError } from '../../shared/errors.js';
import type { ProgressEvent } from '../../shared/run/types.js';
import { english, msg, type Text } from '../../shared/text/index.js';
import { defined } from '../../shared/values/defined.js';
import type { Outbox, SomeHandlers } from './gateway.js';

/** Minimum time between progress values of a step, in milliseconds; state changes are sent immediately. */
const PACE_MS = 33;

export interface Note {
  readonly title: Text;
  readonly detail?: Text;
  /** 0 to 1, if known. */
  readonly progress?: number;
  /** The change is complete, and cancelling only ends the wait for the cluster. */
  readonly waiting?: true;
}

export class Tasks {
  readonly #running = new Map<string, AbortController>();
  readonly #works = new Set<Promise<unknown>>();
  readonly #outbox: Outbox;

  constructor(outbox: Outbox) {
    this.#outbox = outbox;
  }

  get running(): boolean {
    return this.#running.size > 0;
  }

  cancel(task: string): void {
    this.#running.get(task)?.abort(new RaftyardError('cancelled', msg`cancelled`));
  }

  /**
   * Lets a task end by itself: from now on it cannot be cancelled, and its error is reported. Returns a function that makes it cancellable
   * again, and passes on a cancellation that was requested meanwhile.
   */
  complete(task: string): () => void {
    const [own, standIn] = [this.#running.get(task), new AbortController()];
    if (own !== undefined) this.#running.set(task, standIn);
    return () => {
      if (own === undefined || !this.#running.has(task)) return;
      this.#running.set(task, own);
      if (standIn.signal.aborted) this.cancel(task);
    };
  }

  cancelAll(): void {
    for (const task of this.#running.keys()) this.cancel(task);
  }

  /** Cancels all tasks, and resolves when they have ended: steps on hosts finish, and locks are released. */
  async end(): Promise<void> {
    this.cancelAll();
    await Promise.allSettled(this.#works);
  }

  /**
   * Runs a task under a name.
   *
   * @throws RaftyardError usage when the name is in use, cancelled when the task was cancelled, else what `work` throws
   */
  async run<T>(task: string, work: (signal: AbortSignal) => Promise<T>): Promise<T> {
    if (this.#running.has(task)) throw new RaftyardError('usage', msg`the task ${task} is already running`);
    const controller = new AbortController();
    this.#running.set(task, controller);
    const running = (async () => await work(controller.signal))();
    this.#works.add(running);
    try {
      return await running;
    } catch (error) {
      throw controller.signal.aborted
        ? new RaftyardError('cancelled', msg`cancelled`, { cause: error })
        : error;
    } finally {
      this.#running.delete(task);
      this.#works.delete(running);
    }
  }

  /** Returns a listener that sends the progress of work without steps; frequent updates with the same title are throttled. */
  note(task: string): (note: Note) => void {
    let last = { title: '', at: 0 };
    return ({ title, detail, progress, waiting }) => {
      const now = Date.now();
      const text = english(title);
      if (!waiting && text === last.title && now - last.at < PACE_MS) return;
      last = { title: text, at: now };
      this.#outbox.send('task:note', { task, title, ...defined({ detail, progress, waiting }) });
    };
  }

  /** Returns a listener that sends a task's progress to the window; frequent values are throttled. */
  progress(task: string): (event: ProgressEvent) => void {
    const lastSent = new Map<string, { readonly at: number; readonly state: string }>();
    return (event) => {
      if (event.type === 'step') {
        const last = lastSent.get(event.step);
        const now = Date.now();
        if (event.state === 'running' && last?.state === 'running' && now - last.at < PACE_MS) return;
        lastSent.set(event.step, { at: now, state: event.state });
      }
      // The plan and the summary are part of the response.
      if (event.type === 'step' || event.type === 'output')
        this.#outbox.send('task:progress', { task, event });
    };
  }
}

export function taskHandlers(tasks: Tasks) {
  return {
    'task:cancel': ({ task }) => {
      tasks.cancel(task);
    },
  } satisfies SomeHandlers;
}
