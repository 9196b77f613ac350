/** Starts, restarts or stops containers, and follows that in a dialog until their names answer. */
import type { ListedContainer } from '../../shared/capabilities/registrar/live/containers.js';
import { isLost, type Replica } from '../../shared/capabilities/registrar/live/table-rows.js';
import type { Workload } from '../../shared/capabilities/registrar/live/workloads.js';
import { type ErrorEnvelope, toEnvelope } from '../../shared/errors.js';
import { isStartable } from '../../shared/live/failure.js';
import {
  type ContainerRequest,
  type ContainerTarget,
  hasEnded,
  type NameAnswer,
  type Rival,
} from '../../shared/operations/start-container/types.js';
import { type Message, msg } from '../../shared/text/index.js';
import { call, cancelTask, listen, newTask } from '../lib/ipc.js';
import { refreshHostContainers } from '../stores/host-containers.js';
import { closeDialog, useUi } from '../stores/ui.js';
import { notify, notifyError } from './notify.js';

export type StartStep =
  | { readonly at: 'starting'; readonly turn?: Message }
  | { readonly at: 'asking'; readonly rivals: readonly Rival[] }
  | { readonly at: 'waiting'; readonly wasRunning: boolean; readonly isWorker: boolean }
  | { readonly at: 'done'; readonly wasRunning: boolean; readonly answer: NameAnswer }
  | { readonly at: 'stopped' }
  | { readonly at: 'failed'; readonly error: ErrorEnvelope };

export interface StartDialog {
  readonly kind: 'start-container';
  readonly task: string;
  readonly request: ContainerRequest;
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

type Change = ContainerRequest['change'];

/** In the table, a workload comes with the state of its host. */
export type PlacedWorkload = Workload & { readonly place?: Pick<Replica['place'], 'state'> };

/** Returns how a container can be interrupted. One that loops is also listed as running between its crashes. */
export function changesOfListed({
  state,
  crash,
}: Pick<ListedContainer, 'state' | 'crash'>): readonly Change[] {
  if (state === 'restarting' || crash?.cause === 'restart-loop') return ['stop'];
  return state === 'running' ? ['restart', 'stop'] : [];
}

/** Returns what can be done to a workload's container. What was last known of a lost host allows nothing. */
export function changesOf(workload: PlacedWorkload): readonly Change[] {
  const { place, crash, listed } = workload;
  if (place !== undefined && isLost(place)) return [];
  if (startableId(workload) !== undefined) return ['start'];
  if (crash?.state === 'looping') return ['stop'];
  return listed === undefined ? [] : changesOfListed(listed);
}

/** Closing the dialog cancels a start that has not happened yet. Any other work goes on, and its result becomes a notification. */
export function closeStart({ task, step, request }: StartDialog): void {
  if (step.at === 'starting' && request.change === 'start') cancelTask(task);
  closeDialog();
}

export const startContainer = (target: ContainerTarget): Promise<void> =>
  changeContainers({ change: 'start', targets: [target] });

/** Returns the command that restarts the containers, if there are several. */
export function restartAll(containers: readonly ContainerTarget[]): (() => void) | undefined {
  const [first, ...more] = containers.map(({ host, id, name }) => ({ host, id, name }));
  if (first === undefined || more.length === 0) return undefined;
  return () => void changeContainers({ change: 'restart', targets: [first, ...more] });
}

/** @param confirmed the reasons to ask that the user has seen */
export async function changeContainers(
  request: ContainerRequest,
  confirmed: readonly Rival[] = [],
): Promise<void> {
  const task = newTask('start-container');
  // The hosts before the last one have already been verified.
  const target = request.targets.at(-1) ?? request.targets[0];
  const refresh = (): void => {
    for (const { host } of request.targets) refreshHostContainers(host);
  };
  const open = (step: StartStep): void =>
    useUi.getState().openDialog({ kind: 'start-container', task, request, step });
  /** Returns false if the dialog has been closed. */
  const show = (step: StartStep): boolean => {
    const { dialog } = useUi.getState();
    const isOpen = dialog?.kind === 'start-container' && dialog.task === task;
    if (isOpen) open(step);
    return isOpen;
  };
  open({ at: 'starting' });
  const unlisten = listen('task:note', (note) => {
    if (note.task === task) show({ at: 'starting', turn: msg`${note.title}` });
  });
  try {
    const result = await call('live:start-container', {
      task,
      ...request,
      confirmed: confirmed.map(({ key }) => key),
    });
    if (result.state === 'needs-confirmation') {
      show({ at: 'asking', rivals: result.rivals });
      return;
    }
    if (result.state === 'stopped') {
      if (!show({ at: 'stopped' })) notify(msg`The container ${target.name} was stopped.`, 'done');
      return;
    }
    const wasRunning = result.state === 'already-running';
    refresh();
    show({ at: 'waiting', wasRunning, isWorker: confirmed.some(({ kind }) => kind === 'worker') });
    const answer = await call('live:await-container', { task: newTask('await-container'), ...target });
    if (!show({ at: 'done', wasRunning, answer }))
      notify(answer.message, answer.state === 'answers' ? 'done' : 'warning');
  } catch (cause) {
    const error = toEnvelope(cause);
    if (!show({ at: 'failed', error })) notifyError(cause);
    else if (error.code === 'cancelled') closeDialog();
  } finally {
    unlisten();
    refresh();
  }
}
