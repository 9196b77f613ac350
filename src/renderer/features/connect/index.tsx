import { useUi } from '../../stores/ui.js';
import { ConnectDialog } from './ConnectDialog.js';

/** Mounts the dialog that connects to a cluster that Raftyard did not create. */
export function ConnectDialogs() {
  const dialog = useUi((state) => state.dialog);
  return dialog?.kind === 'connect' ? <ConnectDialog edit={dialog.edit} /> : null;
}
