/** Passes the events of a run to the journal and to the caller. */
import type { Journal } from '../state/journal.js';
import type { ProgressEvent, UseCaseContext } from '../types.js';

/** Wraps `emit` to drop progress events that repeat the previous event of the same step. */
export function dropRepeatedProgress(emit: (event: ProgressEvent) => void): (event: ProgressEvent) => void {
  const last = new Map<string, string>();
  return (event) => {
    if (event.type === 'step') {
      const serialised = JSON.stringify(event);
      if (event.state === 'running' && last.get(event.step) === serialised) return;
      last.set(event.step, serialised);
    }
    emit(event);
  };
}

export const eventWriter = (
  journal: Journal,
  { onEvent }: UseCaseContext,
): ((event: ProgressEvent) => void) =>
  dropRepeatedProgress((event) => {
    journal.write(event);
    try {
      onEvent?.(event);
    } catch {
      // A failing listener must not stop the run.
    }
  });
