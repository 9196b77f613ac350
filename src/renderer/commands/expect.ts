/** Opens the dialog of the document's `expect`, and saves what the user chose there. */
import { msg } from '../../shared/text/index.js';
import { type ExpectChange, withExpectations } from '../../shared/topology/expect-edits.js';
import { useDocument } from '../stores/document.js';
import { closeDialog, useUi } from '../stores/ui.js';
import { saveFile } from './files.js';
import { notify, notifyWarning } from './notify.js';

declare module '../stores/ui.js' {
  interface FeatureDialogs {
    readonly expect: { readonly kind: 'expect' };
  }
}

export const EXPECT = msg`Expect…`;

export const showExpect = (): void => useUi.getState().openDialog({ kind: 'expect' });

/** Saves at once, because notifications and `status` read the file. @throws RaftyardError `invalid-topology` */
export async function saveExpectations(change: ExpectChange): Promise<void> {
  useDocument.getState().edit((text) => withExpectations(text, change));
  // Saving may ask a question in a dialog of its own.
  closeDialog();
  if (await saveFile()) notify(msg`Saved what is expected. No apply is needed.`);
  else notifyWarning(msg`The document is not saved, so only this window knows what is expected.`);
}
