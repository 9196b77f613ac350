/** Automatic layout within a datacenter, used until cards are moved by hand. Pure. */
import type { Position } from '../../../../shared/ipc/index.js';
import type { DraftNode } from '../../../../shared/topology/index.js';

export interface Size {
  readonly width: number;
  readonly height: number;
}

export const CARD: Size = { width: 196, height: 84 };
/** The parts of a card that lists what runs on its node. Its rows have at most `lines` lines. */
export const LIST = { head: 54, line: 26, lines: 6, foot: 22, padding: 8 };
/** The room of such a card. It is that of the longest list, so that a change of one list moves no other card. */
export const LIST_CARD: Size = {
  width: 320,
  height: LIST.head + LIST.lines * LIST.line + LIST.foot + LIST.padding,
};
/** With many clients, their cards are one line high, so that all names stay readable. */
export const COMPACT: Size = { width: 136, height: 32 };
export const COMPACT_FROM = 13;
/** More servers than this are drawn as one pool, not with a link between each pair. */
export const MAX_LINKED = 7;
/** Card size plus gap is a multiple of the grid, so that snapped columns stay even. */
const gapOf = (card: Size): Position => (card === CARD ? { x: 68, y: 76 } : { x: 128, y: 32 });
const closeOf = (card: Size): Position => (card === CARD ? { x: 28, y: 28 } : { x: 24, y: 16 });
/** A wide area opens at its left edge, so its servers must be visible from there. */
const MAX_INDENT = 400;

/**
 * Positions of up to `MAX_LINKED` servers, in half columns and rows: the bootstrap server on top, the others on the corners of a convex
 * shape, so that no link passes behind a third card.
 */
const SHAPES: readonly (readonly (readonly [number, number])[])[] = [
  [],
  [[0, 0]],
  [
    [0, 0],
    [2, 0],
  ],
  [
    [1, 0],
    [0, 1],
    [2, 1],
  ],
  [
    [1.2, 0],
    [0, 1],
    [2.4, 1],
    [1.2, 2],
  ],
  [
    [1.6, 0],
    [0, 1],
    [3.2, 1],
    [0.5, 2],
    [2.7, 2],
  ],
  [
    [1.75, 0],
    [0, 0.8],
    [3.5, 0.8],
    [0, 2],
    [3.5, 2],
    [1.75, 2.8],
  ],
  [
    [2.6, 0],
    [0.4, 0.7],
    [4.8, 0.7],
    [0, 1.9],
    [5.2, 1.9],
    [1.5, 2.9],
    [3.7, 2.9],
  ],
];

function serverPositions(count: number, card: Size): Position[] {
  const half = (card.width + gapOf(card).x) / 2;
  const row = card.height + gapOf(card).y;
  const shape = SHAPES[count];
  if (shape !== undefined) return shape.map(([x, y]) => ({ x: x * half, y: y * row }));
  // A pool has no links, so the cards can be close together.
  return grid(count, Math.ceil(Math.sqrt(count)), card, closeOf(card));
}

function grid(count: number, columns: number, size: Size, gap: Position): Position[] {
  return Array.from({ length: count }, (_, i) => ({
    x: (i % columns) * (size.width + gap.x),
    y: Math.floor(i / columns) * (size.height + gap.y),
  }));
}

const right = (places: readonly Position[], size: Size): number =>
  Math.max(0, ...places.map((place) => place.x + size.width));

/** With three servers, up to four clients are placed in two columns below the lower two, which keeps the links short. */
const inServersColumns = (clients: number, servers: number): boolean => servers === 3 && clients <= 4;

/** As many columns as rows; hundreds of clients get half as many, which is the shape of the window. */
const compactColumns = (count: number): number =>
  Math.ceil(Math.max(4, Math.min(12, Math.sqrt(count)), Math.sqrt(count / 2)));

/** Returns the positions of the clients, in rows below the servers. */
function clientPositions(count: number, servers: number, card: Size): Position[] {
  if (isCompact(count)) return grid(count, compactColumns(count), COMPACT, { x: 8, y: 8 });
  if (inServersColumns(count, servers)) return grid(count, 2, card, { x: gapOf(card).x, y: closeOf(card).y });
  // Wider than high, like the window.
  return grid(count, count > 4 ? 4 : 2, card, closeOf(card));
}

export const isCompact = (clients: number): boolean => clients >= COMPACT_FROM;

/** Returns the positions of a datacenter's nodes, starting at 0/0; the bootstrap server comes first. */
export function slots(nodes: readonly DraftNode[], card: Size): Map<DraftNode, Position> {
  const flagged = nodes.find((node) => node.role !== 'client' && node.bootstrap);
  const rest = nodes.filter((node) => node.role !== 'client' && node !== flagged);
  const servers = flagged === undefined ? rest : [flagged, ...rest];
  const clients = nodes.filter((node) => node.role === 'client');
  const above = serverPositions(servers.length, card);
  const below = clientPositions(clients.length, servers.length, card);
  const widths = [right(above, card), right(below, isCompact(clients.length) ? COMPACT : card)];
  const widest = Math.max(...widths);
  const inColumns = inServersColumns(clients.length, servers.length);
  const [aboveBy = 0, belowBy = 0] = widths.map((width) => (inColumns ? 0 : (widest - width) / 2));
  const bottom = Math.max(0, ...above.map((place) => place.y + card.height + gapOf(card).y));
  const result = new Map<DraftNode, Position>();
  for (const [i, node] of servers.entries()) {
    const { x, y } = above[i] ?? { x: 0, y: 0 };
    result.set(node, { x: x + Math.min(aboveBy, MAX_INDENT), y });
  }
  for (const [i, node] of clients.entries()) {
    const { x, y } = below[i] ?? { x: 0, y: 0 };
    result.set(node, { x: x + belowBy, y: y + bottom });
  }
  return result;
}
