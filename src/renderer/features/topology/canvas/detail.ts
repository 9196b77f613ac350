/**
 * Level of detail. On a crowded canvas most cards are painted, and React Flow gets only the nodes that someone can act on
 * next. Pure.
 */
import type { CardNode, FlowNode, LinkEdge, Names } from './flow.js';
import { type Box, overlaps, type Point } from './geometry.js';

/** Up to this number of nodes, nothing is painted. */
export const PAINT_THRESHOLD = 150;
/** Maximum number of cards rendered as DOM elements because they are large; the same limit applies to selected cards. */
const FEW = 80;
/** Below this zoom, names are too small to read. */
export const FAR = 0.4;

/** Pointer, focus and drop target on the canvas. */
export interface CanvasFocus {
  /** Id of the card under the pointer. */
  readonly pointed: string | null;
  /** Id of the card or area that had the focus last. */
  readonly focused: string | null;
  /** Id of what would receive a drop. */
  readonly target: string | null;
  readonly far: boolean;
}

export const isCrowded = (nodes: readonly FlowNode[]): boolean => nodes.length > PAINT_THRESHOLD;

/** Returns the box of a node; that of a card is relative to its area. */
export const boxOf = ({ position, width = 0, height = 0 }: FlowNode): Box => ({
  x: position.x,
  y: position.y,
  width,
  height,
});

/** Returns the cards that touch a box of the canvas or, with `whole`, lie within it. Each area precedes its cards in `nodes`. */
export function cardsIn(nodes: readonly FlowNode[], box: Box, whole = false): CardNode[] {
  let local = box;
  return nodes.filter((node): node is CardNode => {
    if (node.type === 'card') return (whole ? contains : overlaps)(local, boxOf(node));
    local = { ...box, x: box.x - node.position.x, y: box.y - node.position.y };
    return false;
  });
}

const contains = (a: Box, b: Box): boolean =>
  a.x <= b.x && a.y <= b.y && b.x + b.width <= a.x + a.width && b.y + b.height <= a.y + a.height;

/**
 * Returns the ids of the cards to paint: all compact ones, and large ones if they are many, out of view, and not the end of a link.
 *
 * @param near the visible part of the canvas; null when zoomed far out
 */
export function paintedIds(
  nodes: readonly FlowNode[],
  edges: readonly LinkEdge[],
  near: Box | null,
): Set<string> {
  if (!isCrowded(nodes)) return new Set();
  const linked = new Set(edges.flatMap(({ source, target }) => [source, target]));
  const isLarge = (card: CardNode): boolean => !card.data.compact;
  const cards = nodes.filter((node) => node.type === 'card').filter(({ id }) => !linked.has(id));
  const large = cards.filter(isLarge);
  const elements = new Set(
    large.length <= FEW ? large : near === null ? [] : cardsIn(nodes, near).filter(isLarge),
  );
  return new Set(cards.filter((card) => !elements.has(card)).map(({ id }) => id));
}

/**
 * Returns the nodes for React Flow, with their screen reader labels. A painted card is among them, as a transparent element, if it is under
 * the pointer, selected, focused, or next in the order of the Tab key.
 */
export function elementsOf(
  nodes: readonly FlowNode[],
  painted: ReadonlySet<string>,
  { pointed, focused, target, far }: CanvasFocus,
  names: Names,
): FlowNode[] {
  const few = nodes.filter((node) => node.selected === true).length <= FEW;
  const crowds = new Set(nodes.filter(({ id }) => painted.has(id)).map(({ parentId }) => parentId));
  const focus = nodes.findIndex(({ id }) => id === focused);
  // Shift+Tab enters the canvas at its last card.
  const isNext = (index: number): boolean => Math.abs(index - focus) <= 1 || index === nodes.length - 1;
  const elements = nodes.flatMap((node, index): FlowNode | [] => {
    if (node.type === 'area')
      return {
        ...node,
        ariaLabel: names.area(node.data),
        ...(node.data.outline !== undefined && LOW_AREA),
        ...(crowds.has(node.id) && CROWDED_AREA),
      };
    if (!painted.has(node.id)) return { ...node, ariaLabel: names.card(node.data) };
    const selected = node.selected === true;
    if (node.id === pointed || node.id === target || isNext(index) || (selected && few)) {
      // When zoomed far out, the gaps between cards are too small to grab, so dragging pans unless the card is selected.
      const held = far && !selected ? { draggable: false } : {};
      return { ...node, ...held, className: 'painted', ariaLabel: names.card(node.data) };
    }
    // React Flow drags and deselects hidden nodes with the rest of the selection.
    return selected ? { ...node, hidden: true } : [];
  });
  return elements.map((node) => ({
    ...node,
    measured: { width: node.width ?? 0, height: node.height ?? 0 },
  }));
}

/** A crowded area fills the viewport: dragging inside it pans, and dragging its heading moves it. */
const CROWDED_AREA = { className: 'crowded', style: { pointerEvents: 'none' } } as const;

/** Only the outline takes the pointer, not the unused room below it. */
const LOW_AREA = { className: 'low', style: { pointerEvents: 'none' } } as const;

/** Side of a tile, in pixels of the screen. */
export const TILE = 256;
/** Space that the outline and shadow add to each side of a card. */
const BLEED = 4;

/** A square of an area's painting; `x` and `y` count tiles. */
export interface Tile extends Point {
  readonly id: string;
  readonly cards: readonly CardNode[];
}

/** Returns the tiles that have cards on them. @param scale pixels of the screen per unit of the canvas */
export function tilesOf(cards: readonly CardNode[], scale: number): Tile[] {
  const tile = (at: number): number => Math.floor((at * scale) / TILE);
  const tiles = new Map<number, Tile & { cards: CardNode[] }>();
  for (const card of cards) {
    const box = boxOf(card);
    for (let x = tile(box.x - BLEED); x <= tile(box.x + box.width + BLEED); x++)
      for (let y = tile(box.y - BLEED); y <= tile(box.y + box.height + BLEED); y++) {
        // A numeric key avoids a string for each card. No area is 2^20 tiles wide.
        const key = y * 2 ** 20 + x;
        const found = tiles.get(key);
        if (found === undefined) tiles.set(key, { id: `${x}/${y}`, x, y, cards: [card] });
        else found.cards.push(card);
      }
  }
  return [...tiles.values()];
}
