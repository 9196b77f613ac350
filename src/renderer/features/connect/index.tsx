import { useUi } from '../../stores/ui.js';
import { AdoptionDialog } from './AdoptionDialog.js';
import { ConnectDialog } from './ConnectDialog.js';

/** Mounts the dialogs for clusters that Raftyard did not create. */
export function ConnectDialogs() {
  const dialog = useUi((state) => state.dialog);
  if (dialog?.kind === 'adoption') return <AdoptionDialog />;
  return dialog?.kind === 'connect' ? <ConnectDialog edit={dialog.edit} /> : null;
}
