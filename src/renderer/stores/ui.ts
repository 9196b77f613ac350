/** UI state of the window: view, selection, panels, the open dialog. */

import { create } from 'zustand';
import type { ExportFormat } from '../../shared/export/types.js';

/** The views of a cluster, in the groups of the navigation: the site, Consul, export. Some share a page (navigation.ts). */
export const VIEW_GROUPS = [
  ['overview', 'topology', 'plan', 'history', 'services'],
  ['kv', 'access', 'backups', 'metrics', 'logs', 'consul-ui'],
  ['export'],
] as const;
export const VIEWS = VIEW_GROUPS.flat();
export type View = (typeof VIEWS)[number];
export type DrawerTab = 'problems' | 'events' | 'yaml';

/** Items selected on the canvas. Nodes and datacenters are identified by their index in the document. */
export type Selected =
  | { readonly kind: 'node'; readonly datacenter: number; readonly node: number }
  | { readonly kind: 'datacenter'; readonly datacenter: number }
  | { readonly kind: 'host'; readonly host: number };

/** The dialogs of features, by kind. A feature adds its own by augmenting this interface with `declare module`. */
export interface FeatureDialogs {
  readonly destroy: { readonly kind: 'destroy' };
}

/** The open dialog, one at a time; questions of hosts are shown above it (stores/questions). */
export type Dialog =
  | { readonly kind: 'settings' }
  | { readonly kind: 'shortcuts' }
  | { readonly kind: 'about' }
  | { readonly kind: 'palette' }
  | { readonly kind: 'pending-changes' }
  | { readonly kind: 'add-hosts'; readonly tab?: 'form' | 'paste' | 'ssh-config' }
  | { readonly kind: 'range' }
  | { readonly kind: 'templates' }
  | FeatureDialogs[keyof FeatureDialogs]
  | { readonly kind: 'access'; readonly which: 'add' | 'edit' | 'remove' | 'prometheus' }
  | { readonly kind: 'token' }
  | { readonly kind: 'copy'; readonly original: string }
  | { readonly kind: 'switcher' }
  | { readonly kind: 'naming' }
  | { readonly kind: 'unsaved'; readonly next: () => void };

interface UiStore {
  readonly view: View;
  /** The lab is shown instead of the first screen. */
  readonly lab: boolean;
  /** Empty: the inspector shows the cluster itself. */
  readonly selection: readonly Selected[];
  readonly drawer: DrawerTab;
  readonly drawerOpen: boolean;
  readonly inspectorOpen: boolean;
  /** Names of the inspector's open sections. */
  readonly sections: readonly string[];
  readonly dialog: Dialog | null;
  /** Position to show in the YAML view, 1-based; a new object for each request. */
  readonly yamlTarget: { readonly line: number; readonly column: number } | null;
  /** Inspector field to focus, e.g. `hosts.0.address`; a new object for each request. */
  readonly focusField: { readonly path: string } | null;
  /** Item to bring into view on the canvas; null once the canvas has shown it. */
  readonly reveal: Selected | null;
  /** The canvas is to show the whole drawing; false once it has. */
  readonly wantsFit: boolean;
  readonly exportFormat: ExportFormat | 'png' | 'svg';
  show(view: View): void;
  showExport(format: UiStore['exportFormat']): void;
  select(selection: readonly Selected[]): void;
  /** Selects items, and opens the inspector on them. */
  inspect(selection: readonly Selected[]): void;
  openDrawer(tab: DrawerTab): void;
  toggleDrawer(tab?: DrawerTab): void;
  toggleInspector(): void;
  openSection(name: string, open: boolean): void;
  openDialog(dialog: Dialog): void;
  /** Selects an item, and shows it on the canvas. */
  goTo(item: Selected): void;
  goToText(line: number, column: number): void;
  goToField(path: readonly (string | number)[]): void;
}

export const useUi = create<UiStore>((set, get) => ({
  view: 'topology',
  lab: false,
  selection: [],
  drawer: 'problems',
  drawerOpen: true,
  inspectorOpen: true,
  sections: [],
  dialog: null,
  yamlTarget: null,
  focusField: null,
  reveal: null,
  wantsFit: false,
  exportFormat: 'scripts',
  show: (view) => set({ view }),
  showExport: (exportFormat) => set({ view: 'export', exportFormat }),
  select: (selection) => set({ selection }),
  inspect: (selection) => set({ selection, inspectorOpen: true }),
  openDrawer: (drawer) => set({ drawer, drawerOpen: true }),
  toggleDrawer: (tab) => {
    const { drawer, drawerOpen } = get();
    if (tab !== undefined && (tab !== drawer || !drawerOpen)) set({ drawer: tab, drawerOpen: true });
    else set({ drawerOpen: !drawerOpen });
  },
  openSection: (name, open) => {
    const others = get().sections.filter((other) => other !== name);
    set({ sections: open ? [...others, name] : others });
  },
  toggleInspector: () => set({ inspectorOpen: !get().inspectorOpen }),
  openDialog: (dialog) => set({ dialog }),
  goTo: (item) => set({ view: 'topology', selection: [item], inspectorOpen: true, reveal: { ...item } }),
  goToText: (line, column) => set({ drawer: 'yaml', drawerOpen: true, yamlTarget: { line, column } }),
  goToField: (path) => {
    const [top, index, inner, node] = path;
    const number = (value: unknown): value is number => typeof value === 'number';
    const selection: Selected[] =
      top === 'datacenters' && number(index)
        ? inner === 'nodes' && number(node)
          ? [{ kind: 'node', datacenter: index, node }]
          : [{ kind: 'datacenter', datacenter: index }]
        : top === 'hosts' && number(index)
          ? [{ kind: 'host', host: index }]
          : [];
    set({ view: 'topology', selection, inspectorOpen: true, focusField: { path: path.join('.') } });
  },
}));

export const closeDialog = (): void => useUi.setState({ dialog: null });

/** Opens or closes a menu of the top bar. It counts as a dialog, so that the Consul UI, which lies above the page, makes way for it. */
export function setMenuOpened(kind: 'switcher' | 'pending-changes', opened: boolean): void {
  if (opened) useUi.getState().openDialog({ kind });
  else if (useUi.getState().dialog?.kind === kind) closeDialog();
}
