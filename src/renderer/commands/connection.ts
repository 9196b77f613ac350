/** Opens the dialogs that lead from an address to a managed cluster: connect, import, adopt. */

import { call } from '../lib/ipc.js';
import { validText } from '../stores/document.js';
import { useUi } from '../stores/ui.js';
import { notifyError } from './notify.js';
import { watchAnew } from './watch.js';

declare module '../stores/ui.js' {
  interface FeatureDialogs {
    /** With `edit`, it changes the connection of the open document. */
    readonly connect: { readonly kind: 'connect'; readonly edit: boolean };
    readonly adoption: { readonly kind: 'adoption' };
  }
}

export const connectByAddress = (): void => useUi.getState().openDialog({ kind: 'connect', edit: false });
export const editConnection = (): void => useUi.getState().openDialog({ kind: 'connect', edit: true });
export const importOverSsh = (): void => useUi.getState().openDialog({ kind: 'import' });
export const askAdoption = (): void => useUi.getState().openDialog({ kind: 'adoption' });

/** Shows the servers that now answer at the document's address, and asks whether to accept them. */
export async function reviewNewCluster(): Promise<void> {
  if (await call('connect:accept-cluster', { text: validText() }).catch(notifyError)) await watchAnew();
}
