import { Button } from '@mantine/core';
import { useState } from 'react';
import { msg, nameList } from '../../../shared/text/index.js';
import { withNewId } from '../../../shared/topology/index.js';
import { saveFile } from '../../commands/files.js';
import { useSay } from '../../i18n/index.js';
import { call } from '../../lib/ipc.js';
import { documentName, fileName, isDirty, useDocument } from '../../stores/document.js';
import { unwrittenIn, useKeyDrafts } from '../../stores/key-drafts.js';
import { closeDialog, useUi } from '../../stores/ui.js';
import { ActionButton } from '../../ui/buttons.js';
import { Dialog } from '../../ui/dialogs.js';
import { RangeDialog } from './RangeDialog.js';
import styles from './welcome.module.css';

/** Mounts the dialogs for the practice hosts, and for copied and unsaved documents. */
export function WelcomeDialogs() {
  const dialog = useUi((state) => state.dialog);
  return (
    <>
      {dialog?.kind === 'range' && <RangeDialog />}
      {dialog?.kind === 'copy' && <CopyDialog original={dialog.original} />}
      {dialog?.kind === 'unsaved' && <UnsavedDialog next={dialog.next} />}
    </>
  );
}

/** Asks what a copy of a known file is: the same cluster in two files, or the start of a new one. */
function CopyDialog({ original }: { readonly original: string }) {
  const say = useSay();
  const edit = useDocument((state) => state.edit);
  const renew = (): void => {
    edit(withNewId);
    closeDialog();
  };
  return (
    <Dialog onClose={closeDialog} title={msg`This document is a copy`}>
      <p className={styles.dialogText}>
        {say(
          msg`This file has the same cluster ID as ${original}, so both describe the same cluster: applying one changes what the other describes.`,
        )}
      </p>
      <div className="dialog-buttons">
        <ActionButton label={msg`Keep as the same cluster`} onClick={closeDialog} />
        <Button data-autofocus onClick={renew} data-testid="new-id">
          {say(msg`Make it a separate cluster`)}
        </Button>
      </div>
    </Dialog>
  );
}

/** Asks before unsaved changes are discarded. */
function UnsavedDialog({ next }: { readonly next: () => void }) {
  const say = useSay();
  const name = useDocument(documentName);
  // The question stays the same if the file comes back meanwhile.
  const [dirty] = useState(() => isDirty(useDocument.getState()));
  const file = useDocument(fileName);
  const missing = useDocument(({ disk }) => disk?.kind === 'missing');
  const keys = unwrittenIn(useKeyDrafts()).map(({ key }) => key);
  const stay = (): void => {
    closeDialog();
    void call('app:close', 'stay');
  };
  const go = (): void => {
    closeDialog();
    next();
  };
  const save = async (): Promise<void> => {
    if (await saveFile()) go();
    // A question about the file has replaced this dialog.
    else if (useUi.getState().dialog?.kind !== 'unsaved') void call('app:close', 'stay');
  };
  return (
    <Dialog onClose={stay} title={dirty ? msg`Save “${name}”?` : msg`Discard the edited values?`}>
      {dirty && (
        <p className={styles.dialogText}>
          {say(
            missing
              ? msg`${file} was deleted or moved. This window may have the only copy.`
              : msg`Unsaved changes will be lost.`,
          )}
        </p>
      )}
      {keys.length > 0 && (
        <p className={styles.dialogText}>
          {say(msg`Your edits of ${nameList(keys)} are not written to Consul, and will be lost.`)}
        </p>
      )}
      <div className="dialog-buttons">
        <Button variant="subtle" color="red" className="first-button" onClick={go} data-testid="discard">
          {say(dirty ? msg`Do not save` : msg`Discard`)}
        </Button>
        <ActionButton label={msg`Keep open`} onClick={stay} />
        {dirty && (
          <Button data-autofocus onClick={() => void save()} data-testid="save-and-go">
            {say(msg`Save`)}
          </Button>
        )}
      </div>
    </Dialog>
  );
}
