/** Starts a crashed or stopped container, and follows it in a dialog until its name answers. */

import type { Workload } from '../../shared/capabilities/registrar/live/workloads.js';
import { type ErrorEnvelope, toEnvelope } from '../../shared/errors.js';
import { isStartable } from '../../shared/live/failure.js';
import {
  type ContainerTarget,
  hasEnded,
  type NameAnswer,
  type Rival,
} from '../../shared/operations/start-container/types.js';
import { call, cancelTask, newTask } from '../lib/ipc.js';
import { refreshHostContainers } from '../stores/host-containers.js';
import { closeDialog, useUi } from '../stores/ui.js';
import { notify, notifyError } from './notify.js';

export type StartStep =
  | { readonly at: 'starting' }
  | { readonly at: 'asking'; readonly rivals: readonly Rival[] }
  | { readonly at: 'waiting'; readonly wasRunning: boolean; readonly isWorker: boolean }
  | { readonly at: 'done'; readonly wasRunning: boolean; readonly answer: NameAnswer }
  | { readonly at: 'failed'; readonly error: ErrorEnvelope };

export interface StartDialog {
  readonly kind: 'start-container';
  readonly task: string;
  readonly target: ContainerTarget;
  readonly step: StartStep;
}

declare module '../stores/ui.js' {
  interface FeatureDialogs {
    readonly 'start-container': StartDialog;
  }
}

/** Returns the ID of a workload's container if the user can start it. Docker restarts a looping one by itself. */
export function startableId({ state, crash, listed }: Workload): string | undefined {
  if (crash !== undefined) return isStartable(crash) ? crash.id : undefined;
  return state === 'stopped' && listed !== undefined && hasEnded(listed.state) ? listed.id : undefined;
}

/** Closing the dialog cancels a start that has not happened yet. After the start, the result becomes a notification. */
export function closeStart({ task, step }: StartDialog): void {
  if (step.at === 'starting') cancelTask(task);
  closeDialog();
}

/** @param confirmed the reasons to ask that the user has seen */
export async function startContainer(
  target: ContainerTarget,
  confirmed: readonly Rival[] = [],
): Promise<void> {
  const task = newTask('start-container');
  const open = (step: StartStep): void =>
    useUi.getState().openDialog({ kind: 'start-container', task, target, step });
  /** Returns false if the dialog has been closed. */
  const show = (step: StartStep): boolean => {
    const { dialog } = useUi.getState();
    const isOpen = dialog?.kind === 'start-container' && dialog.task === task;
    if (isOpen) open(step);
    return isOpen;
  };
  open({ at: 'starting' });
  try {
    const result = await call('live:start-container', {
      task,
      ...target,
      confirmed: confirmed.map(({ key }) => key),
    });
    if (result.state === 'needs-confirmation') {
      show({ at: 'asking', rivals: result.rivals });
      return;
    }
    const wasRunning = result.state === 'already-running';
    refreshHostContainers(target.host);
    show({ at: 'waiting', wasRunning, isWorker: confirmed.some(({ kind }) => kind === 'worker') });
    const answer = await call('live:await-container', { task: newTask('await-container'), ...target });
    if (!show({ at: 'done', wasRunning, answer }))
      notify(answer.message, answer.state === 'answers' ? 'done' : 'warning');
  } catch (cause) {
    const error = toEnvelope(cause);
    if (!show({ at: 'failed', error })) notifyError(cause);
    else if (error.code === 'cancelled') closeDialog();
  } finally {
    refreshHostContainers(target.host);
  }
}
