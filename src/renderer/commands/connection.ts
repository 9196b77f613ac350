/** Opens the dialogs that lead from an address to a managed cluster: connect, import, adopt. */

import { call } from '../lib/ipc.js';
import { useDocument, validText } from '../stores/document.js';
import { useUi } from '../stores/ui.js';
import { notifyError } from './notify.js';
import { startCluster } from './start-cluster.js';
import { watchAnew } from './watch.js';

declare module '../stores/ui.js' {
  interface FeatureDialogs {
    /** With `edit`, it changes the connection of the open document. */
    readonly connect: { readonly kind: 'connect'; readonly edit: boolean };
    /** With `connected`, it gives the open document its hosts. */
    readonly import: { readonly kind: 'import'; readonly connected: boolean };
    readonly adoption: { readonly kind: 'adoption' };
  }
}

export const connectByAddress = (): void => startCluster('connect');
export const editConnection = (): void => useUi.getState().openDialog({ kind: 'connect', edit: true });
export const importCluster = (): void => startCluster('import');
/** Imports the open cluster if it is connected by address, and otherwise a new one. */
export function importOverSsh(): void {
  if (useDocument.getState().valid?.topology.connection === undefined) importCluster();
  else useUi.getState().openDialog({ kind: 'import', connected: true });
}
export const askAdoption = (): void => useUi.getState().openDialog({ kind: 'adoption' });

/** Replaces the open document with one that reaches its cluster in another way. What was read before is discarded. */
export async function reconnect(text: string): Promise<void> {
  const restarted = watchAnew();
  useDocument.getState().change({ text });
  await restarted;
}

/** Shows the servers that now answer at the document's address, and asks whether to accept them. */
export async function reviewNewCluster(): Promise<void> {
  if (await call('connect:accept-cluster', { text: validText() }).catch(notifyError)) await watchAnew();
}
