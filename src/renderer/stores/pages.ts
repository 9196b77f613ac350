/** Selections on the pages of a cluster. They outlive a visit to another page, and commands can set them. */

import { useEffect } from 'react';
import { create } from 'zustand';
import { type DocumentState, useDocument } from './document.js';
import { closeDialog, type Dialog, useUi } from './ui.js';

declare module './ui.js' {
  interface FeatureDialogs {
    readonly backups: {
      readonly kind: 'backups';
      readonly which: 'save' | 'restore' | 'schedule';
      readonly snapshot?: { readonly name: string };
    };
    readonly addService: { readonly kind: 'add-service' };
  }
}

export type KvTask =
  | 'new-key'
  | 'search-values'
  | 'key-history'
  | 'compare-snapshot'
  | 'compare-cluster'
  | `${'import' | 'export' | 'copy' | 'move' | 'delete'}-keys`;

/** Tasks that a command asks the page with their controls to begin. */
type PageRequest = KvTask | 'all-secrets' | 'limit-hosts' | 'show-snippet';

export interface ShownLog {
  /** That of the only container, or of their service. */
  readonly name: string;
  readonly containers: readonly { readonly host: string; readonly name: string }[];
}

interface PagesStore {
  readonly request: PageRequest | null;
  /** Without a name: the first. */
  readonly application: string | null;
  /** `nodes`: the catalog, grouped by node. null: the catalog. */
  readonly servicesTab: 'services' | 'nodes' | 'look-up' | null;
  /** The service to open. Without a datacenter: the first of that name. */
  readonly service: { readonly name: string; readonly datacenter?: string | undefined } | null;
  /** Where a lookup begins. Without a container: in the preferred one; null: on the host itself. */
  readonly lookupFrom: { readonly host: string; readonly container?: string | null } | null;
  readonly kv: { readonly prefix: string; readonly key: string | null };
  readonly accessTab: 'applications' | 'keys';
  /** Nodes whose logs are merged; empty: all. */
  readonly logNodes: readonly string[];
  /** The containers whose logs are shown in a drawer, until the user leaves the page. */
  readonly logContainer: ShownLog | null;
}

const INITIAL: PagesStore = {
  request: null,
  application: null,
  servicesTab: null,
  service: null,
  lookupFrom: null,
  kv: { prefix: '', key: null },
  accessTab: 'applications',
  logNodes: [],
  logContainer: null,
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
  if (state.view !== before.view) usePages.setState({ request: null, logContainer: null });
});

useDocument.subscribe((state, before) => {
  if (state.key !== before.key) usePages.setState(INITIAL);
});

/** Calls `begin` once for each request of this kind. */
export function usePageRequest(kind: PageRequest, begin: () => void): void {
  const requested = usePages(({ request }) => request === kind);
  useEffect(() => {
    if (!requested || usePages.getState().request !== kind) return;
    usePages.setState({ request: null });
    begin();
  });
}

/**
 * Returns the open dialog if it is of this kind. Closes it with the page that mounts it, which the menu can replace at any time, and while
 * it cannot be shown. Call it in a component that is also mounted then: a dialog that nothing shows would block commands.
 *
 * @param canShow default: the document has a valid version
 */
export function usePageDialog<Kind extends Dialog['kind']>(
  kind: Kind,
  canShow = (state: DocumentState): boolean => state.valid !== null,
): Extract<Dialog, { kind: Kind }> | null {
  const dialog = useUi((state) => state.dialog);
  const valid = useDocument(canShow);
  useEffect(() => {
    if (!valid && dialog?.kind === kind) closeDialog();
  }, [valid, dialog, kind]);
  useEffect(
    () => () => {
      if (useUi.getState().dialog?.kind === kind) closeDialog();
    },
    [kind],
  );
  return dialog?.kind === kind ? (dialog as Extract<Dialog, { kind: Kind }>) : null;
}
