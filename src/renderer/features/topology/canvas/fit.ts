/** Computes how to fit everything into view without overlapping the toolbar or the minimap. Pure. */
import type { Viewport } from '@xyflow/react';
import { type Box, overlaps } from './geometry.js';
import type { Size } from './layout.js';

export const MINIMAP = { width: 124, height: 84, margin: 15 };
/** A drawing of few cards and areas is readable as a whole, so it has no minimap. */
export const hasMinimap = (items: readonly unknown[]): boolean => items.length > 16;
const EDGE = 24;
/** Width of the toolbar at the left edge. */
const TOOLS = 60;

export interface Padding {
  readonly top: number;
  readonly right: number;
  readonly bottom: number;
  readonly left: number;
}

export function boundsOf(boxes: readonly Box[]): Box {
  const x = Math.min(...boxes.map((box) => box.x));
  const y = Math.min(...boxes.map((box) => box.y));
  return {
    x,
    y,
    width: Math.max(...boxes.map((box) => box.x + box.width)) - x,
    height: Math.max(...boxes.map((box) => box.y + box.height)) - y,
  };
}

/** Returns the zoom at which bounds fit into the pane minus its padding. */
export function zoomOf(bounds: Box, pane: Size, padding: Padding, maxZoom: number): number {
  const { top, right, bottom, left } = padding;
  return Math.min(
    maxZoom,
    (pane.width - left - right) / bounds.width,
    (pane.height - top - bottom) / bounds.height,
  );
}

/** Returns the position of a box in the pane after fitting: centred, shifted where the padding requires it. */
export function fittedBox(box: Box, bounds: Box, pane: Size, padding: Padding, maxZoom: number): Box {
  const zoom = zoomOf(bounds, pane, padding, maxZoom);
  const along = (size: number, content: number, before: number, after: number): number => {
    const middle = (size - content * zoom) / 2;
    return Math.min(Math.max(middle, before), size - after - content * zoom);
  };
  const x = along(pane.width, bounds.width, padding.left, padding.right);
  const y = along(pane.height, bounds.height, padding.top, padding.bottom);
  return {
    x: x + (box.x - bounds.x) * zoom,
    y: y + (box.y - bounds.y) * zoom,
    width: box.width * zoom,
    height: box.height * zoom,
  };
}

/**
 * Returns the padding, in pixels, that gives the largest zoom without covering anything.
 *
 * @param aside width of what covers the right side of the pane, in pixels
 */
export function fitPadding(boxes: readonly Box[], pane: Size, maxZoom: number, aside = 0): Padding {
  const plain: Padding = { top: EDGE, right: EDGE + aside, bottom: EDGE, left: TOOLS };
  // The panel at the right covers the minimap too.
  if (boxes.length === 0 || aside > 0) return plain;
  const bounds = boundsOf(boxes);
  const overview: Box = {
    x: pane.width - MINIMAP.width - MINIMAP.margin,
    y: pane.height - MINIMAP.height - MINIMAP.margin,
    width: MINIMAP.width,
    height: MINIMAP.height,
  };
  const covered = boxes.some((box) => overlaps(fittedBox(box, bounds, pane, plain, maxZoom), overview));
  if (!covered) return plain;
  const above: Padding = { ...plain, bottom: MINIMAP.height + 2 * MINIMAP.margin };
  const beside: Padding = { ...plain, right: MINIMAP.width + 2 * MINIMAP.margin };
  const [a, b] = [above, beside].map((padding) => zoomOf(bounds, pane, padding, maxZoom));
  return (a ?? 0) >= (b ?? 0) ? above : beside;
}

/** Returns how far the view zooms out: at least until everything fits into a small pane. */
export function leastZoom(boxes: readonly Box[]): number {
  const { width, height } = boundsOf(boxes);
  return boxes.length === 0 ? MIN_ZOOM : Math.min(MIN_ZOOM, 360 / width, 200 / height);
}
const MIN_ZOOM = 0.15;

/** Minimum zoom at which the names on compact cards are readable. */
export const READABLE = 0.65;

/**
 * Returns the viewport that starts at a box, for a zoom at which not everything fits. An axis on which everything fits is shown whole, and
 * no space is left empty while there is more to show.
 */
export function beginningAt(
  box: Box,
  boxes: readonly Box[],
  pane: Size,
  padding: Padding,
  zoom: number,
): Viewport {
  const bounds = boundsOf(boxes);
  const along = (room: number, before: number, from: number, start: number, size: number): number => {
    const spare = room - size * zoom;
    if (spare >= 0) return before + spare / 2 - start * zoom;
    return before - Math.min(from, start + size - room / zoom) * zoom;
  };
  const { top, right, bottom, left } = padding;
  return {
    x: along(pane.width - left - right, left, box.x, bounds.x, bounds.width),
    y: along(pane.height - top - bottom, top, box.y, bounds.y, bounds.height),
    zoom,
  };
}
