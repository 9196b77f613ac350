/** Makes room for cards that have grown since their positions were saved. Pure. */
import { groupBy } from '../../../../shared/group-by.js';
import { type Box, GRID } from './geometry.js';
import { CARD, COMPACT } from './layout.js';

/** The space between two cards that are moved apart. */
const GAP = 48;

const isFull = ({ height }: Box): boolean => height !== COMPACT.height;

/** Returns whether two cards stood side by side while they were small. */
const shareRow = (a: Box, b: Box): boolean =>
  a.y < b.y + Math.min(b.height, CARD.height) && b.y < a.y + Math.min(a.height, CARD.height);

const shareColumn = (a: Box, b: Box): boolean => a.x < b.x + b.width && b.x < a.x + a.width;

/**
 * Returns the new coordinates along one axis. Where a card overlaps an earlier one in its lane, it moves together with all that follow it,
 * so that rows and columns stay aligned.
 */
function sweep(cards: readonly Box[], axis: 'x' | 'y'): Map<Box, number> {
  const [size, inLane] = axis === 'x' ? (['width', shareRow] as const) : (['height', shareColumn] as const);
  const placed = new Map<Box, number>();
  const full: Box[] = [];
  let shift = 0;
  for (const [at, level] of [...groupBy(cards, (card) => card[axis])].sort(([a], [b]) => a - b)) {
    for (const card of level)
      for (const earlier of isFull(card) ? placed.keys() : full) {
        const end = (placed.get(earlier) ?? 0) + earlier[size];
        if (at + shift < end && inLane(earlier, card)) shift = Math.ceil((end + GAP - at) / GRID) * GRID;
      }
    for (const card of level) placed.set(card, at + shift);
    full.push(...level.filter(isFull));
  }
  return placed;
}

/** Moves overlapping cards apart, to the right and down, and keeps their order. Cards that do not overlap stay where they are. */
export function spread<T extends Box>(cards: readonly T[]): T[] {
  const full = cards.filter(isFull);
  // A grid of clients below the servers keeps its columns.
  const isBeside = cards.some((card) => !isFull(card) && full.some((other) => shareRow(card, other)));
  const xs = sweep(isBeside ? cards : full, 'x');
  const wide = cards.map((card) => ({ ...card, x: xs.get(card) ?? card.x }));
  const ys = sweep(wide, 'y');
  return wide.map((card) => ({ ...card, y: ys.get(card) ?? card.y }));
}
