/** Opens the dialogs for pulling and for overriding a plan's blockers, and completes a pull. */
import type { RevisionSummary } from '../../shared/features/pull/text.js';
import type { HostInput } from '../../shared/ipc/index.js';
import { call } from '../lib/ipc.js';
import { isDirty, useDocument } from '../stores/document.js';
import { type Dialog, useUi } from '../stores/ui.js';
import { saveFile } from './files.js';
import { startCluster } from './start-cluster.js';

declare module '../stores/ui.js' {
  interface FeatureDialogs {
    /** Without a host, the document's servers are asked. */
    readonly pull: { readonly kind: 'pull'; readonly host?: HostInput };
    /** Asks for a host to recover a document from, or to merge from. */
    readonly 'pull-host': { readonly kind: 'pull-host'; readonly merge: boolean };
    readonly 'new-id': { readonly kind: 'new-id' };
    readonly overwrite: { readonly kind: 'overwrite' };
    readonly 'start-empty': { readonly kind: 'start-empty' };
  }
}

const opens = (dialog: Dialog) => (): void => useUi.getState().openDialog(dialog);

export const pullDocument = opens({ kind: 'pull' });
export const pullFromHost = opens({ kind: 'pull-host', merge: true });
export const recoverFromHost = (): void => startCluster('recover');
export const askNewId = opens({ kind: 'new-id' });
export const askOverwrite = opens({ kind: 'overwrite' });
export const askStartEmpty = opens({ kind: 'start-empty' });

/** Saves the open document, and only then marks the revision in it as seen. Returns whether it did. */
export async function savePulled(revision: RevisionSummary): Promise<boolean> {
  const { text } = useDocument.getState();
  if (isDirty(useDocument.getState()) && !(await saveFile())) return false;
  // Saving can end with the file's own content instead.
  if (useDocument.getState().savedText !== text) return false;
  await call('pull:saved', { revision: revision.id });
  return true;
}
