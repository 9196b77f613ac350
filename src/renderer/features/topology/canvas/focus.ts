/** Moves the keyboard focus to items of the canvas and the host list. */
import { useNodesInitialized, useReactFlow } from '@xyflow/react';
import { useEffect } from 'react';
import { drawnDraft } from '../../../stores/members.js';
import { type Selected, useUi } from '../../../stores/ui.js';
import { areaIds } from './arrange.js';
import { idOf, useCanvas } from './state.js';

const MS = 180;

/** Returns the id of an item's card or area; undefined for a host. */
function canvasId(item: Selected): string | undefined {
  if (item.kind === 'host') return undefined;
  return item.kind === 'node' ? idOf(item) : areaIds(drawnDraft())[item.datacenter];
}

function elementOf(item: Selected): HTMLElement | null {
  if (item.kind === 'host') return document.getElementById(`host-${item.host}`);
  return document.querySelector(`.react-flow__node[data-id="${CSS.escape(canvasId(item) ?? '')}"]`);
}

/** Focuses the first of the items that has an element, or else the canvas. */
export function focusItem(...items: readonly Selected[]): void {
  const element = items.map(elementOf).find((found) => found !== null);
  // The canvas is panned, never scrolled.
  (element ?? document.querySelector<HTMLElement>('[data-testid="canvas"]'))?.focus({
    preventScroll: items[0]?.kind !== 'host',
  });
}

/** Focuses the neighbor of a removed item, once the canvas has been updated. */
export function focusAfterRemoval([removed]: readonly Selected[]): void {
  if (removed === undefined) return;
  const neighbors: Selected[] =
    removed.kind === 'host'
      ? [removed, { kind: 'host', host: removed.host - 1 }]
      : removed.kind === 'node'
        ? [
            removed,
            { ...removed, node: removed.node - 1 },
            { kind: 'datacenter', datacenter: removed.datacenter },
          ]
        : [removed, { kind: 'datacenter', datacenter: removed.datacenter - 1 }];
  requestAnimationFrame(() => focusItem(...neighbors));
}

/** Centers and focuses the item that another part of the window requests; expands its datacenter if the client is hidden. */
export function useRequestedItem(): void {
  const flow = useReactFlow();
  const ready = useNodesInitialized();
  const item = useUi((state) => state.reveal);
  useEffect(() => {
    if (item === null || (!ready && item.kind !== 'host')) return;
    const area = item.kind === 'node' ? areaIds(drawnDraft())[item.datacenter] : undefined;
    if (area !== undefined) useCanvas.getState().expand(area);
    // React Flow has the card of a hidden or painted client one frame later.
    const frame = requestAnimationFrame(() => {
      useUi.setState({ reveal: null });
      focusItem(item);
      const id = canvasId(item);
      if (id === undefined) return;
      // Treated like a move by the user: the position is kept when the window is resized.
      useCanvas.setState({ moved: true });
      void flow.fitView({ nodes: [{ id }], maxZoom: 1, padding: 1.2, duration: MS });
    });
    return () => cancelAnimationFrame(frame);
  }, [item, ready, flow]);
}
