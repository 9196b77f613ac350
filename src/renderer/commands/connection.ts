/** Opens the dialogs that lead from an address to a managed cluster: connect, import, adopt. */
import { useUi } from '../stores/ui.js';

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
