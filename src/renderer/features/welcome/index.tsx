import { Button, Modal } from '@mantine/core';
import { useTranslation } from 'react-i18next';
import { withNewId } from '../../../shared/topology/index.js';
import { saveFile } from '../../commands/files.js';
import { call } from '../../lib/ipc.js';
import { documentName, isDirty, useDocument } from '../../stores/document.js';
import { useRun } from '../../stores/run.js';
import { useUi } from '../../stores/ui.js';
import { RangeDialog } from './RangeDialog.js';
import { TemplateDialog } from './TemplateDialog.js';
import styles from './welcome.module.css';

/** Mounts the dialogs for creating, copying and closing documents. */
export function WelcomeDialogs() {
  const dialog = useUi((state) => state.dialog);
  return (
    <>
      {dialog?.kind === 'templates' && <TemplateDialog initial={dialog.template} />}
      {dialog?.kind === 'range' && <RangeDialog />}
      {dialog?.kind === 'copy' && <CopyDialog original={dialog.original} />}
      {dialog?.kind === 'unsaved' && <UnsavedDialog next={dialog.next} />}
    </>
  );
}

/** Asks what a copy of a known file is: the same cluster in two files, or the start of a new one. */
function CopyDialog({ original }: { readonly original: string }) {
  const { t } = useTranslation('welcome');
  const closeDialog = useUi((state) => state.closeDialog);
  const edit = useDocument((state) => state.edit);
  const renew = (): void => {
    edit(withNewId);
    closeDialog();
  };
  return (
    <Modal opened onClose={closeDialog} title={<strong>{t('copyTitle')}</strong>} size="md">
      <p className={styles.dialogText}>{t('copyText', { original })}</p>
      <div className="dialog-buttons">
        <Button variant="default" onClick={closeDialog}>
          {t('copySame')}
        </Button>
        <Button data-autofocus onClick={renew} data-testid="new-id">
          {t('copyOther')}
        </Button>
      </div>
    </Modal>
  );
}

/** Asks before unsaved changes are discarded or a run is interrupted. */
function UnsavedDialog({ next }: { readonly next: () => void }) {
  const { t } = useTranslation('welcome');
  const closeDialog = useUi((state) => state.closeDialog);
  const name = useDocument(documentName);
  const dirty = useDocument(isDirty);
  const running = useRun((state) => state.phase !== 'idle');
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
  };
  return (
    <Modal
      opened
      onClose={stay}
      title={<strong>{dirty ? t('unsavedTitle', { name }) : t('runningTitle')}</strong>}
      size="md"
    >
      {dirty && <p className={styles.dialogText}>{t('unsavedText')}</p>}
      {running && <p className={styles.dialogText}>{t('runningText')}</p>}
      <div className="dialog-buttons">
        <Button variant="subtle" color="red" className="first-button" onClick={go} data-testid="discard">
          {dirty ? t('discardChanges') : t('leaveRunning')}
        </Button>
        <Button variant="default" onClick={stay}>
          {t('stay')}
        </Button>
        {dirty && (
          <Button data-autofocus onClick={() => void save()} data-testid="save-and-go">
            {t('save')}
          </Button>
        )}
      </div>
    </Modal>
  );
}
