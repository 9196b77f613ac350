import type { Definition } from '../lib/service-definitions.js';
import { useUi } from '../stores/ui.js';

declare module '../stores/ui.js' {
  interface FeatureDialogs {
    readonly service: { readonly kind: 'service'; readonly which: 'edit' | 'remove'; readonly key: string };
  }
}

/** Opens the dialog that edits or removes a service of the document. */
export function changeService(which: 'edit' | 'remove', { key }: Definition): void {
  useUi.getState().show('services');
  useUi.getState().openDialog({ kind: 'service', which, key });
}
