import { useUi } from '../../stores/ui.js';
import { ConnectDialog } from './ConnectDialog.js';
import { NamingDialog } from './Naming.js';

/** Mounts the dialogs that connect to a cluster by address, and that change a cluster's name and label. */
export function ConnectDialogs() {
  const dialog = useUi((state) => state.dialog);
  if (dialog?.kind === 'naming') return <NamingDialog />;
  return dialog?.kind === 'connect' ? <ConnectDialog edit={dialog.edit} /> : null;
}
