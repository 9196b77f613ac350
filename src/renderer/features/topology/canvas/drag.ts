/** Drag and drop from palette, inventory and cards onto the canvas, and moving cards and datacenters on it. */
import type { Layout, Position } from '../../../../shared/ipc/index.js';
import { type Draft, freeHosts, moveNodes, type NodeRef } from '../../../../shared/topology/index.js';
import { attempt } from '../../../commands/notify.js';
import { useUi } from '../../../stores/ui.js';
import {
  areaAt,
  areaNear,
  cardAt,
  type PlacedArea,
  type PlacedNode,
  pinned,
  settle,
  snap,
} from './arrange.js';
import { addToLayout, currentAreas, doc, place, selectNodes, useCanvas } from './state.js';

export type Dragged =
  | { readonly kind: 'palette'; readonly item: PaletteItem }
  | { readonly kind: 'host'; readonly host: string }
  | { readonly kind: 'flag'; readonly ref: PlacedNode['ref'] };

export const PALETTE = ['server', 'client', 'datacenter', 'bootstrap'] as const;
export type PaletteItem = (typeof PALETTE)[number];

/** Marks drags that started in this window; others are ignored. */
const TYPE = 'application/x-raftyard';
/** The browser hides a drag's data until the drop, but the drop target must be highlighted before. */
let current: Dragged | null = null;

export function beginDrag(transfer: DataTransfer, dragged: Dragged): void {
  current = dragged;
  transfer.setData(TYPE, dragged.kind);
  transfer.effectAllowed = 'copyMove';
}

export function endDrag(): void {
  current = null;
  useCanvas.getState().setTarget(null);
}

/** Returns the item dragged within this window; null if the drag started elsewhere. */
export const draggedBy = (transfer: DataTransfer): Dragged | null =>
  transfer.types.includes(TYPE) ? current : null;

/** Returns the card at a position if the dragged item changes that node instead of adding one. Pure. */
export function receivingCard(
  draft: Draft,
  areas: readonly PlacedArea[],
  dragged: Dragged,
  at: Position,
): PlacedNode | undefined {
  const card = cardAt(areas, at);
  if (card === undefined) return undefined;
  const { role, host } = card.draft;
  switch (dragged.kind) {
    case 'flag':
      return role === 'server' &&
        card.ref.datacenter === dragged.ref.datacenter &&
        card.ref.node !== dragged.ref.node
        ? card
        : undefined;
    case 'host': {
      // Cards can fill their datacenter, so a drop never replaces a host that has an address.
      const isWaiting = !draft.hosts.find(({ name }) => name === host)?.address;
      return isWaiting && freeHosts(draft).includes(dragged.host) ? card : undefined;
    }
    case 'palette':
      return dragged.item === 'bootstrap' ? card : undefined;
  }
}

/** Returns the id of the card or area that would receive the dragged item; null if there is none or a new one would be created. Pure. */
export function targetOf(
  draft: Draft,
  areas: readonly PlacedArea[],
  dragged: Dragged,
  at: Position,
): string | null {
  const card = receivingCard(draft, areas, dragged, at);
  if (card !== undefined) return card.id;
  const isNode =
    dragged.kind === 'host'
      ? freeHosts(draft).includes(dragged.host)
      : dragged.kind === 'palette' && dragged.item !== 'datacenter';
  return isNode ? (areaNear(areas, at)?.id ?? null) : null;
}

/**
 * Returns the id of the area that cards would move to if dropped at a position; null if they stay in their own. Pure.
 *
 * @param owns indexes of the datacenters that contain the cards
 */
export function areaTarget(
  areas: readonly PlacedArea[],
  owns: readonly number[],
  at: Position,
): string | null {
  const area = areaAt(areas, at);
  return area === undefined || owns.every((own) => own === area.index) ? null : area.id;
}

interface Leaving {
  readonly ref: NodeRef;
  /** Canvas coordinates. */
  readonly at: Position;
}

interface Moves {
  readonly layout: Layout;
  readonly leaving: readonly Leaving[];
}

/**
 * Separates moves within a datacenter from moves to another one. Pure.
 *
 * @param to the area that receives all dropped cards; undefined: each card stays in its own
 */
function sortMoves(
  areas: readonly PlacedArea[],
  moved: ReadonlyMap<string, Position>,
  to: PlacedArea | undefined,
): Moves {
  const layout: Record<string, Position> = {};
  const leaving: Leaving[] = [];
  for (const area of areas) {
    const own = moved.get(area.id);
    if (own !== undefined && (own.x !== area.x || own.y !== area.y))
      layout[area.id] = { x: snap(own.x), y: snap(own.y) };
    const mine: Record<string, Position> = {};
    for (const node of area.nodes) {
      const at = moved.get(node.id);
      if (at === undefined || (at.x === node.x && at.y === node.y)) continue;
      if (to === undefined || to === area) mine[node.id] = at;
      else leaving.push({ ref: node.ref, at: { x: area.x + at.x, y: area.y + at.y } });
    }
    if (Object.keys(mine).length > 0) Object.assign(layout, settle(area, mine));
  }
  return { layout, leaving };
}

/**
 * Saves the new positions of cards and areas; cards dropped in another datacenter are moved to it in the document.
 *
 * @param target id of that datacenter's area; null: none
 * @param merge consecutive moves with the same key, e.g. by arrow keys, become one undo step
 */
export function commitMoves(
  moved: ReadonlyMap<string, Position>,
  target: string | null,
  merge?: string,
): void {
  attempt(() => {
    const areas = currentAreas();
    const to = areas.find((area) => area.id === target);
    const { layout, leaving } = sortMoves(areas, moved, to);
    if (to === undefined || leaving.length === 0) {
      if (Object.keys(layout).length > 0) doc().change({ layout: { ...doc().layout, ...layout } }, merge);
      return;
    }
    const { text, refs } = moveNodes(
      doc().text,
      leaving.map(({ ref }) => ref),
      to.index,
    );
    doc().change({ text, layout: { ...doc().layout, ...pinned(areas), ...layout } });
    place(
      refs,
      leaving.map(({ at }) => at),
    );
    selectNodes(refs);
  });
}

/** Moves the selected nodes to free positions in another datacenter. The view and the focus follow the first. */
export function moveTo(refs: readonly NodeRef[], datacenter: number): void {
  attempt(() => {
    const moved = moveNodes(doc().text, refs, datacenter);
    doc().change({ text: moved.text });
    addToLayout({});
    selectNodes(moved.refs);
    useUi.setState(({ selection }) => ({ reveal: selection[0] ?? null }));
  });
}
