/** Computes the positions of areas and cards: positions set by the user are kept, the others are computed. Pure. */
import type { Layout, Position } from '../../../../shared/ipc/index.js';
import { oncePer } from '../../../../shared/memo.js';
import type { Draft, DraftDatacenter, DraftNode } from '../../../../shared/topology/index.js';
import { type Box, freeSpot, GRID, overlaps } from './geometry.js';
import { CARD, COMPACT, isCompact, LIST_CARD, MAX_LINKED, type Size, slots } from './layout.js';
import { spread } from './spread.js';

export const PAD = 24;
export const HEADER = 48;
const AREA_GAP = 72;
const CARD_GAP = 16;
/** Leaves room for a link between two cards, its label, and the badges on a card's top edge. */
const LINK_GAP = 64;
/** Space for the note that explains the outline. */
const NOTE = 12;
const EMPTY_AREA = { width: 248, height: 152 };

export interface PlacedNode {
  /** `node:<datacenter>/<name>`; with the suffix `#n` if an invalid document contains the name twice. */
  readonly id: string;
  readonly ref: { readonly datacenter: number; readonly node: number };
  readonly draft: DraftNode;
  /** Relative to its area. */
  readonly x: number;
  readonly y: number;
  readonly width: number;
  /** Its room. A card with a short list is lower. */
  readonly height: number;
}

export interface PlacedArea {
  /** `dc:<name>` */
  readonly id: string;
  readonly index: number;
  readonly draft: DraftDatacenter;
  readonly x: number;
  readonly y: number;
  readonly width: number;
  readonly height: number;
  readonly nodes: readonly PlacedNode[];
  /** The room of each full card. */
  readonly card: Size;
  /** Number of clients hidden because the area is collapsed. */
  readonly hiddenClients: number;
}

export const snap = (value: number): number => Math.round(value / GRID) * GRID;

/** Returns an id for each node, unique even if the document contains a name twice. */
export const nodeIds = oncePer((draft: Draft): ReadonlyMap<DraftNode, string> => {
  const taken = new Map<string, number>();
  const ids = new Map<DraftNode, string>();
  for (const datacenter of draft.datacenters)
    for (const node of datacenter.nodes) {
      const name = `node:${datacenter.name ?? ''}/${node.name ?? ''}`;
      const count = (taken.get(name) ?? 0) + 1;
      taken.set(name, count);
      ids.set(node, count === 1 ? name : `${name}#${count}`);
    }
  return ids;
});

/** Returns the ids of the datacenters in document order. */
export function areaIds(draft: Draft): string[] {
  const taken = new Set<string>();
  return draft.datacenters.map((datacenter, index) => {
    const name = `dc:${datacenter.name ?? ''}`;
    const id = taken.has(name) ? `${name}#${index}` : name;
    taken.add(id);
    return id;
  });
}

/** Returns the distance that a card keeps from the others when Raftyard finds its place. Large datacenters have no links between cards. */
function gapFor({ height }: PlacedNode, nodes: readonly PlacedNode[], linked = true): number {
  if (height === COMPACT.height) return GRID;
  // The room of a list leaves space for links.
  if (height === LIST_CARD.height) return CARD_GAP;
  return linked && nodes.filter(({ draft }) => draft.role === 'server').length <= MAX_LINKED
    ? LINK_GAP
    : CARD_GAP;
}

/** If some cards were placed by hand, moves those whose slot they cover to the free space between them. */
function aroundMoved(nodes: readonly PlacedNode[], layout: Layout): readonly PlacedNode[] {
  const byHand = nodes.filter(({ id }) => layout[id] !== undefined);
  if (byHand.length === 0) return nodes;
  // The slots of clients are closer to each other than a link needs.
  const gapOf = oncePer((node: PlacedNode) => gapFor(node, nodes, node.draft.role === 'server'));
  const displaced = new Set(
    nodes.filter(
      (node) => layout[node.id] === undefined && byHand.some((other) => overlaps(node, other, gapOf(node))),
    ),
  );
  // Slots do not overlap each other: only a card whose slot is taken searches.
  const taken: Box[] = nodes.filter((node) => !displaced.has(node));
  return nodes.map((node) => {
    if (!displaced.has(node)) return node;
    const spot = freeSpot(node, taken, gapOf(node), { x: PAD, y: HEADER });
    const moved = { ...node, x: snap(spot.x), y: snap(spot.y) };
    taken.push(moved);
    return moved;
  });
}

/** A window is wider than high, so a card that would lengthen a tall drawing by hand goes beside it. */
function besideTall(nodes: readonly PlacedNode[], layout: Layout): readonly PlacedNode[] {
  const isAdded = ({ id, height }: PlacedNode): boolean =>
    layout[id] === undefined && height !== COMPACT.height;
  const byHand = nodes.filter(({ id }) => layout[id] !== undefined);
  if (byHand.length === 0) return nodes;
  const right = Math.max(...byHand.map(({ x, width }) => x + width));
  const bottom = Math.max(...byHand.map(({ y, height }) => y + height));
  if (bottom <= right) return nodes;
  const lengthens = ({ y, height }: PlacedNode): boolean => y + height > bottom;
  const movers = new Set(nodes.filter((node) => isAdded(node) && lengthens(node)));
  const taken: Box[] = nodes.filter((node) => !movers.has(node));
  return nodes.map((node) => {
    if (!movers.has(node)) return node;
    const corner = { x: snap(right + LINK_GAP), y: HEADER };
    const spot = freeSpot({ ...node, ...corner }, taken, gapFor(node, nodes), corner);
    const moved = { ...node, x: snap(spot.x), y: snap(spot.y) };
    taken.push(moved);
    return moved;
  });
}

/** Positions that were set by hand may date from when the cards were small. */
function withRoom(nodes: readonly PlacedNode[], layout: Layout): readonly PlacedNode[] {
  const moved = new Map(
    spread(nodes.filter(({ id }) => layout[id] !== undefined)).map((one) => [one.id, one]),
  );
  return nodes.map((node) => moved.get(node.id) ?? node);
}

function placeArea(
  datacenter: DraftDatacenter,
  index: number,
  id: string,
  ids: ReadonlyMap<DraftNode, string>,
  layout: Layout,
  collapsed: boolean,
  card: Size,
): Omit<PlacedArea, 'x' | 'y'> {
  const automatic = slots(datacenter.nodes, card);
  const clients = datacenter.nodes.filter((node) => node.role === 'client').length;
  const servers = datacenter.nodes.filter((node) => node.role === 'server').length;
  const wanted = datacenter.nodes.map((draft, node): PlacedNode => {
    const own = ids.get(draft) ?? '';
    const size = draft.role === 'client' && isCompact(clients) ? COMPACT : card;
    const slot = automatic.get(draft) ?? { x: 0, y: 0 };
    const given = layout[own];
    return {
      id: own,
      ref: { datacenter: index, node },
      draft,
      width: size.width,
      height: size.height,
      x: given?.x ?? snap(slot.x + PAD),
      y: given?.y ?? snap(slot.y + HEADER),
    };
  });
  const nodes = besideTall(aroundMoved(card === CARD ? wanted : withRoom(wanted, layout), layout), layout);
  const shown = collapsed ? nodes.filter((node) => node.draft.role !== 'client') : nodes;
  const right = Math.max(0, ...shown.map((node) => node.x + node.width));
  const bottom = Math.max(0, ...shown.map((node) => node.y + node.height));
  return {
    id,
    index,
    draft: datacenter,
    nodes: shown,
    card,
    width: Math.max(EMPTY_AREA.width, right + PAD),
    height: Math.max(EMPTY_AREA.height, bottom + PAD + (servers > MAX_LINKED ? NOTE : 0)),
    hiddenClients: collapsed ? clients : 0,
  };
}

/**
 * Positions all datacenters with their nodes: those without a saved position are placed in a row, and none overlap.
 *
 * @param lists whether the cards list what runs on their nodes
 */
export function arrange(
  draft: Draft,
  layout: Layout,
  collapsed: ReadonlySet<string> = new Set(),
  lists = false,
): PlacedArea[] {
  const ids = nodeIds(draft);
  const names = areaIds(draft);
  const placed: PlacedArea[] = [];
  for (const [index, datacenter] of draft.datacenters.entries()) {
    const id = names[index] ?? `dc:${index}`;
    const area = placeArea(datacenter, index, id, ids, layout, collapsed.has(id), lists ? LIST_CARD : CARD);
    const next = Math.max(0, ...placed.map((other) => other.x + other.width + AREA_GAP));
    placed.push(aside({ ...area, ...(layout[id] ?? { x: next, y: placed[0]?.y ?? 0 }) }, placed));
  }
  return placed;
}

/** Moves an area to the right of earlier ones that it would overlap. */
function aside(area: PlacedArea, others: readonly PlacedArea[]): PlacedArea {
  const hit = others.find((other) => overlaps(area, other));
  return hit === undefined ? area : aside({ ...area, x: snap(hit.x + hit.width + AREA_GAP) }, others);
}

/** Returns the current positions of areas and cards, to keep them fixed when an item is inserted by hand. */
export function pinned(areas: readonly PlacedArea[]): Layout {
  return Object.fromEntries(
    areas.flatMap((area) => [area, ...area.nodes].map(({ id, x, y }): [string, Position] => [id, { x, y }])),
  );
}

const inside = (box: Box, { x, y }: Position): boolean =>
  x >= box.x && x <= box.x + box.width && y >= box.y && y <= box.y + box.height;

/** Returns the area at a canvas position. */
export const areaAt = (areas: readonly PlacedArea[], at: Position): PlacedArea | undefined =>
  areas.findLast((area) => inside(area, at));

/** Returns the area at a canvas position, or else the nearest one. */
export function areaNear(areas: readonly PlacedArea[], at: Position): PlacedArea | undefined {
  const distance = (a: PlacedArea): number =>
    Math.hypot(Math.max(a.x - at.x, 0, at.x - a.x - a.width), Math.max(a.y - at.y, 0, at.y - a.y - a.height));
  return [...areas].sort((a, b) => distance(a) - distance(b))[0];
}

/** Returns the card at a canvas position. */
export function cardAt(areas: readonly PlacedArea[], at: Position): PlacedNode | undefined {
  for (const area of areas) {
    const found = area.nodes.findLast((n) => inside({ ...n, x: area.x + n.x, y: area.y + n.y }, at));
    if (found !== undefined) return found;
  }
  return undefined;
}

/**
 * Returns the layout after cards were moved. An area grows to the left and top by moving itself, so that its cards keep their canvas
 * positions; a single card dropped onto another one is placed beside it.
 * @param isNew the card is new in this area, so it also keeps its distance if it was dropped close to another one
 */
export function settle(area: PlacedArea, moved: Readonly<Record<string, Position>>, isNew = false): Layout {
  const others = area.nodes.filter((other) => moved[other.id] === undefined);
  const alone = Object.keys(moved).length === 1;
  const nodes = area.nodes.map((node) => {
    const to = moved[node.id];
    if (to === undefined) return { id: node.id, x: node.x, y: node.y };
    const box = { x: snap(to.x), y: snap(to.y), width: node.width, height: node.height };
    const gap = alone ? gapFor(node, area.nodes) : 0;
    const isTaken = alone && others.some((other) => overlaps(box, other, isNew ? gap : 0));
    return { id: node.id, ...(isTaken ? freeSpot(box, others, gap) : to) };
  });
  const left = Math.min(PAD, ...nodes.map((node) => node.x));
  const top = Math.min(HEADER, ...nodes.map((node) => node.y));
  const by = { x: snap(left - PAD), y: snap(top - HEADER) };
  const placed = nodes.map((node): [string, Position] => [
    node.id,
    { x: snap(node.x) - by.x, y: snap(node.y) - by.y },
  ]);
  const shifted: [string, Position][] =
    by.x === 0 && by.y === 0 ? [] : [[area.id, { x: area.x + by.x, y: area.y + by.y }]];
  return Object.fromEntries([...placed, ...shifted]);
}
