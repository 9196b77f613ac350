import { expect, it } from 'vitest';
import { drop } from '../../../../src/renderer/features/topology/canvas/actions.js';
import { overlaps, straight } from '../../../../src/renderer/features/topology/canvas/geometry.js';
import { currentAreas } from '../../../../src/renderer/features/topology/canvas/state.js';
import { useDocument } from '../../../../src/renderer/stores/document.js';
import { fromTemplate } from '../../../../src/shared/topology/index.js';

it.each([0.1, 0.5, 0.9])('leaves room for links between servers dropped at %d of a datacenter', (part) => {
  useDocument.getState().change({ text: fromTemplate('empty', { name: 'shop', addresses: [] }), layout: {} });
  for (const _ of [1, 2, 3]) {
    const { x = 0, y = 0, width = 0, height = 0 } = currentAreas()[0] ?? {};
    drop({ kind: 'palette', item: 'server' }, { x: x + width * part, y: y + height * part });
  }
  const cards = currentAreas()[0]?.nodes ?? [];
  useDocument.setState(useDocument.getInitialState());
  expect(cards).toHaveLength(3);
  expect(cards.filter((a) => cards.some((b) => a !== b && overlaps(a, b, 60)))).toEqual([]);
});

it('puts a label above a link that it would cover', () => {
  const card = (x: number) => ({ x, y: 0, width: 196, height: 84 });
  expect([264, 400].map((x) => straight(card(0), card(x)).label.y)).toEqual([28, 42]);
});
