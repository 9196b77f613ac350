/** Selections on the pages of a cluster. They outlive a visit to another page, and commands can set them. */

import { useEffect } from 'react';
import { create } from 'zustand';
import { useDocument } from './document.js';
import { type Dialog, useUi } from './ui.js';

declare module './ui.js' {
  interface FeatureDialogs {
    readonly backups: { readonly kind: 'backups'; readonly which: 'save' | 'restore' | 'schedule' };
    readonly addService: { readonly kind: 'add-service' };
  }
}

interface PagesStore {
  readonly servicesTab: 'services' | 'containers' | 'health' | 'look-up';
  /** Without a datacenter: the first service of that name. */
  readonly service: { readonly name: string; readonly datacenter?: string | undefined } | null;
  readonly kv: { readonly prefix: string; readonly key: string | null };
  readonly accessTab: 'applications' | 'keys';
  /** Nodes whose logs are merged; empty: all. */
  readonly logNodes: readonly string[];
}

const INITIAL: PagesStore = {
  servicesTab: 'services',
  service: null,
  kv: { prefix: '', key: null },
  accessTab: 'applications',
  logNodes: [],
};

export const usePages = create<PagesStore>(() => INITIAL);

/** Makes the node that is selected on the canvas the choice for the log. */
function followSelection(): void {
  const [first] = useUi.getState().selection;
  if (first?.kind !== 'node') return;
  const name = useDocument.getState().shown.draft.datacenters[first.datacenter]?.nodes[first.node]?.name;
  if (name !== undefined) usePages.setState({ logNodes: [name] });
}

followSelection();
useUi.subscribe((state, before) => {
  if (state.selection !== before.selection) followSelection();
});

useDocument.subscribe((state, before) => {
  if (state.key !== before.key) usePages.setState(INITIAL);
});

/**
 * Returns the open dialog if it is of this kind. Closes it with the page that mounts it, which the menu can replace at any time, and while
 * the document has errors. Call it in a component that is also mounted then: a dialog that nothing shows would block commands.
 */
export function usePageDialog<Kind extends Dialog['kind']>(
  kind: Kind,
): Extract<Dialog, { kind: Kind }> | null {
  const dialog = useUi((state) => state.dialog);
  const valid = useDocument((state) => state.model.topology !== undefined);
  useEffect(() => {
    if (!valid && dialog?.kind === kind) useUi.getState().closeDialog();
  }, [valid, dialog, kind]);
  useEffect(
    () => () => {
      const ui = useUi.getState();
      if (ui.dialog?.kind === kind) ui.closeDialog();
    },
    [kind],
  );
  return dialog?.kind === kind ? (dialog as Extract<Dialog, { kind: Kind }>) : null;
}
