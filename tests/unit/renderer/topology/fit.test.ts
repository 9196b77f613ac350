import { describe, expect, it } from 'vitest';
import { beginningAt } from '../../../../src/renderer/features/topology/canvas/fit.js';

const pane = { width: 700, height: 440 };
const padding = { top: 20, right: 20, bottom: 20, left: 60 };
const wide = { x: 0, y: 0, width: 1200, height: 700 };

describe('content that does not fit at a readable zoom', () => {
  it('is aligned to the start of its area', () => {
    expect(beginningAt(wide, [wide], pane, padding, 0.5)).toEqual({ x: 60 + 10, y: 20 + 25, zoom: 0.5 });
    expect(beginningAt(wide, [wide], pane, padding, 1)).toEqual({ x: 60, y: 20, zoom: 1 });
  });

  it('leaves no empty space at the end while more content is hidden', () => {
    const small = { x: 1272, y: 0, width: 248, height: 152 };
    const { x, y } = beginningAt(small, [wide, small], pane, padding, 1);
    expect({ x, y }).toEqual({ x: 60 + 620 - 1520, y: 20 });
  });
});
