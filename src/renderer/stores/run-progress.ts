/** The progress of the current run. */
import type { ProgressEvent } from '../../shared/run/types.js';
import { listen } from '../lib/ipc.js';
import type { RunState } from './run-state.js';
import { stepAfter } from './step-run.js';

interface RunStore {
  getState(): RunState;
  setState(change: Pick<RunState, 'steps'>): void;
}

/** Each update copies the state of all steps, so the events of a larger plan are collected first. */
const MAX_STEPS_UNBATCHED = 200;
const BATCH_MS = 250;

/** Updates the steps of the current run with progress events from the main process. */
export function followProgress(store: RunStore): void {
  let batch: { readonly task: string; readonly event: ProgressEvent; readonly at: number }[] = [];
  const flush = (): void => {
    const { steps: before, stepsOf } = store.getState();
    const steps = { ...before };
    // The response of a run can arrive before its last events, which still count.
    const own = batch.filter(({ task }) => task === stepsOf);
    batch = [];
    for (const { event, at } of own) {
      if (event.type !== 'step' && event.type !== 'output') continue;
      const next = stepAfter(steps[event.step], event, at);
      if (next !== null) steps[event.step] = next;
    }
    if (own.length > 0) store.setState({ steps });
  };
  listen('task:progress', ({ task, event }) => {
    batch.push({ task, event, at: performance.now() });
    if ((store.getState().view?.plan.steps.length ?? 0) <= MAX_STEPS_UNBATCHED) flush();
    else if (batch.length === 1) setTimeout(flush, BATCH_MS);
  });
}
