/** Opens, saves and closes documents, and asks before unsaved changes are lost. */

import type { RestoredDocument, SecretsFileCopy } from '../../shared/ipc/documents.js';
import type { OpenedDocument, Opening, Request } from '../../shared/ipc/index.js';
import { msg } from '../../shared/text/index.js';
import { call } from '../lib/ipc.js';
import { useWork } from '../lib/work.js';
import { isDirty, useDocument } from '../stores/document.js';
import { saveDocument } from '../stores/file.js';
import { hasKeyDrafts } from '../stores/key-drafts.js';
import { useLive } from '../stores/live.js';
import { type Closing, useQuestions } from '../stores/questions.js';
import { useRun } from '../stores/run.js';
import { showOwnTab } from '../stores/tabs.js';
import { useUi } from '../stores/ui.js';
import { beginVisit, lastView, wasConnected } from '../stores/visit.js';
import { useNodeOperations } from './nodes.js';
import { notify, notifyError, notifyLatest, notifyWarning } from './notify.js';
import { watch } from './watch.js';

/** Shows a document in this tab. The caller must have handled unsaved changes. */
export function show(document: RestoredDocument): void {
  void useLive.getState().stop();
  useLive.getState().clear();
  useRun.getState().reset();
  useDocument.getState().open(document);
  const first = beginVisit(document);
  const view = (document.resume === true && lastView(document)) || first;
  useUi.setState({ view, selection: [], reveal: null, dialog: null, lab: false });
  if (document.copyOf !== undefined) useUi.getState().openDialog({ kind: 'copy', original: document.copyOf });
  void findLastValid();
  if (document.resume === true && wasConnected(document)) void watch();
  begin(document);
}

/** Does what a document was opened for. */
export function begin({ connect, resume, plan }: Opening): void {
  if (connect === true && resume !== true) useUi.getState().show('overview');
  if (connect === true && !useLive.getState().watching) void watch();
  if (plan !== undefined) showSavedPlan(plan);
}

/** Plans with the options of a saved plan, which shows whether it is still valid. */
export function showSavedPlan(saved: NonNullable<Opening['plan']>): void {
  useUi.getState().show('plan');
  if (useRun.getState().phase !== 'idle') {
    notifyWarning(msg`The saved plan was not opened, because this cluster has work in progress.`);
    return;
  }
  useRun.getState().reset();
  void useRun.getState().plan(saved.options, saved);
}

/** Shows a document that the main process sends to this tab, which may not have reported a recovered draft yet. */
export function showRequested(document: OpenedDocument): void {
  guarded(() => show(document));
}

/** Looks up the last valid version of a document that was saved with errors. */
async function findLastValid(): Promise<void> {
  const { key, path, text, valid } = useDocument.getState();
  if (valid !== null || path === null) return;
  const found = await call('document:last-valid', { path, text }).catch(() => null);
  if (found && useDocument.getState().key === key) useDocument.getState().restoreValid(found);
}

const isWorking = (): boolean =>
  useRun.getState().phase !== 'idle' ||
  useNodeOperations.getState().pending.size > 0 ||
  useWork.getState().work.length > 0;

function askIfUnsaved(next: () => void): void {
  if (isDirty(useDocument.getState()) || hasKeyDrafts())
    useUi.getState().openDialog({ kind: 'unsaved', next });
  else next();
}

/** Runs `close` immediately, or after the user has decided about running work and unsaved changes. */
export function guarded(close: () => void, what: Closing['what'] = 'tab'): void {
  const next = (): void => askIfUnsaved(close);
  if (isWorking()) useQuestions.setState({ closing: { what, next } });
  else next();
}

/** Opens a file in its own tab, or shows the tab that has it. Without a path, asks for the file. */
export function openFile(request: Request<'document:open'> = {}): void {
  call('document:open', request).catch(notifyError);
}

/** Saves the document and returns whether it is on disk now. */
export async function saveFile(as = false): Promise<boolean> {
  try {
    return await saveDocument(as, reportSecretsFile);
  } catch (error) {
    notifyError(error);
    return false;
  }
}

function reportSecretsFile({ path, problem }: SecretsFileCopy): void {
  if (problem === undefined) notify(msg`The secrets file was copied to ${path}.`);
  else
    notifyWarning(
      msg`The secrets file was not copied: ${problem}. Put it at ${path} yourself, or this document may use outdated secrets.`,
    );
}

/** Closes the cluster from the strip. An open dialog may have input that would be lost, so it is shown instead. */
export function closeFromStrip(): void {
  if (isWorking() || document.querySelector('[aria-modal="true"]') === null) closeDocument();
  else {
    showOwnTab();
    notifyLatest(msg`Close the dialog first, then the cluster.`);
  }
}

/** Closes the tab's cluster, after the user has decided about running work and unsaved changes. */
export function closeDocument(): void {
  guarded(() => {
    void useLive.getState().stop();
    useLive.getState().clear();
    useRun.getState().reset();
    useDocument.getState().close();
    useUi.setState({ view: 'topology', selection: [], dialog: null });
    call('tabs:closed').catch(notifyError);
  });
  if (useDocument.getState().key !== null) showOwnTab();
}
