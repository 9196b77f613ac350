/** Canvas state: UI state of the diagram, and the card positions in the open document. */

import { useEffect } from 'react';
import { create } from 'zustand';
import { shallow } from 'zustand/shallow';
import type { Layout, Position } from '../../../../shared/ipc/index.js';
import type { Draft, NodeRef } from '../../../../shared/topology/index.js';
import { notifyError } from '../../../commands/notify.js';
import { call } from '../../../lib/ipc.js';
import { useCardLists } from '../../../stores/card-lists.js';
import { openClusterId } from '../../../stores/cluster-id.js';
import { useDocument } from '../../../stores/document.js';
import { drawnDraft } from '../../../stores/members.js';
import { type Selected, useUi } from '../../../stores/ui.js';
import { areaIds, arrange, nodeIds, type PlacedArea, settle } from './arrange.js';

export interface Copied {
  readonly datacenter: number;
  readonly role: 'server' | 'client';
  /** Relative to its area; undefined for a hidden card. */
  readonly at: Position | undefined;
}

interface CanvasStore {
  /** Ids of areas whose clients are hidden. */
  readonly collapsed: ReadonlySet<string>;
  readonly clipboard: readonly Copied[];
  /** Id of the card or area that would receive the dragged item if it were dropped now. */
  readonly target: string | null;
  /** Id of a card or area to bring into view; a new object for each request. */
  readonly reveal: { readonly id: string } | null;
  /** Id of the area whose clients the user has just hidden or shown. */
  readonly toggled: string | null;
  /** Whether the user has moved or zoomed: the viewport is then kept when the window is resized. */
  readonly moved: boolean;
  /** Hides or shows an area's clients on user request; the view is fitted again. */
  toggle(area: string): void;
  expand(area: string): void;
  setTarget(target: string | null): void;
  show(id: string): void;
}

export const useCanvas = create<CanvasStore>((set, get) => ({
  collapsed: new Set(),
  clipboard: [],
  target: null,
  reveal: null,
  toggled: null,
  moved: false,
  toggle: (area) => {
    const collapsed = new Set(get().collapsed);
    if (!collapsed.delete(area)) collapsed.add(area);
    set({ collapsed, toggled: area });
  },
  expand: (area) => {
    const { collapsed } = get();
    if (collapsed.has(area)) set({ collapsed: new Set([...collapsed].filter((id) => id !== area)) });
  },
  setTarget: (target) => {
    if (target !== get().target) set({ target });
  },
  show: (id) => set({ reveal: { id } }),
}));

export const doc = () => useDocument.getState();

// Positions are not part of the document, so they are stored at once and never count as unsaved changes.
useDocument.subscribe(({ key, layout }, before) => {
  const id = openClusterId();
  if (key !== before.key || layout === before.layout || !/^[0-9a-f-]{36}$/.test(id)) return;
  // One action can change the layout several times.
  queueMicrotask(() => {
    if (doc().layout === layout) call('document:layout', { id, layout }).catch(notifyError);
  });
});

let arranged: { readonly inputs: readonly unknown[]; readonly areas: PlacedArea[] } | undefined;

/** Returns what {@link arrange} does. The last result is kept, because an action and the next render both need it. */
export function areasOf(...inputs: Required<Parameters<typeof arrange>>): PlacedArea[] {
  if (arranged === undefined || !shallow(arranged.inputs, inputs))
    arranged = { inputs, areas: arrange(...inputs) };
  return arranged.areas;
}

export function currentAreas(): PlacedArea[] {
  return areasOf(drawnDraft(), doc().layout, useCanvas.getState().collapsed, useCardLists.getState());
}

export function idOf(ref: NodeRef): string | undefined {
  const draft = drawnDraft();
  const node = draft.datacenters[ref.datacenter]?.nodes[ref.node];
  return node === undefined ? undefined : nodeIds(draft).get(node);
}

/** Adds positions to the layout within the undo step of the preceding edit. */
export function addToLayout(places: Layout): void {
  const { layout, model } = doc();
  useDocument.setState({ layout: prunedLayout(model.draft, { ...layout, ...places }) });
}

/** Moves the cards of nodes of one datacenter to canvas positions, within the undo step of the preceding edit. */
export function place(refs: readonly NodeRef[], positions: readonly Position[]): void {
  const area = currentAreas().find(({ index }) => index === refs[0]?.datacenter);
  if (area === undefined) return;
  const wanted = new Map(refs.map(({ node }, i) => [node, positions[i]]));
  const moved = area.nodes.flatMap(({ id, ref }) => {
    const at = wanted.get(ref.node);
    return at === undefined ? [] : [[id, { x: at.x - area.x, y: at.y - area.y }] as const];
  });
  addToLayout(settle(area, Object.fromEntries(moved), true));
}

export const selectNodes = (refs: readonly NodeRef[]): void =>
  useUi.getState().select(refs.map((ref) => ({ kind: 'node', ...ref })));

/**
 * Returns pairs of old and new ids of areas and cards, in document order; null if nothing was renamed, i.e. the structure differs or only
 * the order changed.
 */
function pairs(before: Draft, after: Draft): (readonly [string, string])[] | null {
  const sizes = (draft: Draft): string => draft.datacenters.map((dc) => dc.nodes.length).join();
  if (sizes(before) !== sizes(after)) return null;
  const ids = (draft: Draft): string[] => [...areaIds(draft), ...nodeIds(draft).values()];
  const [old, now] = [ids(before), ids(after)];
  const known = new Set(old);
  if (now.every((id) => known.has(id))) return null;
  return old.map((id, i) => [id, now[i] ?? id] as const);
}

const isEmpty = (layout: Layout): boolean => Object.keys(layout).length === 0;

/** Returns the layout with the positions of renamed nodes and datacenters kept; the same layout if nothing was renamed. */
function renamedLayout(before: Draft, after: Draft, layout: Layout): Layout {
  if (before === after || isEmpty(layout)) return layout;
  const renamed = (pairs(before, after) ?? []).filter(([old, now]) => old !== now);
  if (!renamed.some(([old]) => layout[old] !== undefined)) return layout;
  const left = new Set(renamed.map(([old]) => old));
  const kept = Object.entries(layout).filter(([id]) => !left.has(id));
  const carried = renamed.flatMap(([old, now]) => {
    const place = layout[old];
    return place === undefined ? [] : [[now, place] as const];
  });
  return Object.fromEntries([...kept, ...carried]);
}

/** Returns the layout without removed nodes and datacenters. */
function prunedLayout(draft: Draft, layout: Layout): Layout {
  if (isEmpty(layout)) return {};
  const known = new Set([...areaIds(draft), ...nodeIds(draft).values()]);
  return Object.fromEntries(Object.entries(layout).filter(([id]) => known.has(id)));
}

/** Returns the selection without items that the document no longer contains; the same list if all exist. */
export function keptSelection(draft: Draft, selection: readonly Selected[]): readonly Selected[] {
  const there = (item: Selected): boolean =>
    item.kind === 'host'
      ? item.host < draft.hosts.length
      : item.kind === 'datacenter'
        ? item.datacenter < draft.datacenters.length
        : item.node < (draft.datacenters[item.datacenter]?.nodes.length ?? 0);
  return selection.every(there) ? selection : selection.filter(there);
}

/** Keeps card positions when nodes are renamed, and deselects removed items. */
export function useFollowDocument(): void {
  useEffect(
    () =>
      useDocument.subscribe((state, before) => {
        if (state.shown === before.shown) return;
        const { selection, select } = useUi.getState();
        const kept = keptSelection(drawnDraft(), selection);
        if (kept !== selection) select(kept);
        // Undo, redo and opening a document restore the matching layout themselves.
        if (state.key !== before.key || state.layout !== before.layout) return;
        const layout = renamedLayout(before.shown.draft, state.shown.draft, state.layout);
        if (layout !== state.layout) useDocument.setState({ layout });
      }),
    [],
  );
}
