/** Saves the displayed plan to a file, and opens saved plans. The files are those of `raftyard plan --out`. */
import { type Message, msg } from '../../shared/text/index.js';
import { call } from '../lib/ipc.js';
import { openClusterId } from '../stores/cluster-id.js';
import { isDirty, useDocument } from '../stores/document.js';
import { canApply, type RunState, useRun } from '../stores/run.js';
import { openFile, saveFile, showSavedPlan } from './files.js';
import { notify, notifyError } from './notify.js';

/** Returns why the plan cannot be saved; undefined if it can. */
export function whyNotSavable(run: RunState, text: string): Message | undefined {
  if (!canApply(run, text)) return msg`Create a plan with changes first`;
  return run.view?.savable === true ? undefined : msg`This kind of plan cannot be saved`;
}

/** Returns the name of {@link savePlan}. @param dirty the document has unsaved changes */
export const savePlanLabel = (dirty: boolean): Message =>
  dirty ? msg`Save document and plan…` : msg`Save plan…`;

/** Saves the plan. An edited document is saved first, because the plan is later compared with the document's file. */
export async function savePlan(): Promise<void> {
  if (whyNotSavable(useRun.getState(), useDocument.getState().text) !== undefined) return;
  if (isDirty(useDocument.getState()) && !(await saveFile())) return;
  const { view } = useRun.getState();
  const { path, text } = useDocument.getState();
  if (view === null || path === null) return;
  try {
    const saved = await call('cluster:save-plan', { plan: view.plan.id, text, path });
    if (saved !== null) notify(msg`The plan was saved to ${saved.path}`);
  } catch (error) {
    notifyError(error);
  }
}

/** Shows a saved plan if it is still valid. A plan of another cluster opens its document: the file, or else the copy in the plan. */
export async function openSavedPlan(): Promise<void> {
  try {
    const saved = await call('cluster:open-plan');
    if (saved === null) return;
    const { clusterId, document, ...plan } = saved;
    if (clusterId === openClusterId()) showSavedPlan(plan);
    else openFile({ path: document.path, orText: document.text, plan });
  } catch (error) {
    notifyError(error);
  }
}
