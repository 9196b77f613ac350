import { describe, expect, it } from 'vitest';
import { arrange } from '../../../../src/renderer/features/topology/canvas/arrange.js';
import {
  cardsIn,
  elementsOf,
  paintedIds,
  tilesOf,
} from '../../../../src/renderer/features/topology/canvas/detail.js';
import {
  flowEdges,
  flowNodes,
  keep,
  withSelection,
} from '../../../../src/renderer/features/topology/canvas/flow.js';
import { overlaps } from '../../../../src/renderer/features/topology/canvas/geometry.js';
import type { View } from '../../../../src/renderer/features/topology/canvas/view.js';
import { readModel } from '../../../../src/shared/topology/index.js';
import { documentOf } from '../../../bench/lib/documents.mjs';

function drawn(text: string) {
  const { draft } = readModel(text);
  const areas = arrange(draft, {});
  const view: View = {
    hosts: draft.hosts,
    liveState: null,
    hostPresence: 'unseen',
    doing: [],
    errors: {},
  };
  return { draft, areas, view, nodes: flowNodes(areas, view), edges: flowEdges(areas, view) };
}

const { draft, areas, view, nodes, edges } = drawn(documentOf(300, 2));
const painted = paintedIds(nodes, edges, null);
const NOWHERE = { pointed: null, focused: null, target: null, far: false };
const NAMES = { card: () => 'card', area: () => 'area' };

describe('a crowded canvas', () => {
  it('paints its clients as tiles, unlike a small canvas', () => {
    expect(painted.size).toBe(294);
    expect(paintedIds(drawn(documentOf(100)).nodes, [], null).size).toBe(0);
  });

  it('paints many large cards, except those that are near', () => {
    const pool = drawn(documentOf(200).replaceAll('role: client', 'role: server')).nodes;
    expect(paintedIds(pool, [], null).size).toBe(200);
    expect(paintedIds(pool, [], { x: 0, y: 0, width: 400, height: 200 }).size).toBe(196);
  });

  it('has an element before and after the focus, wherever that is', () => {
    for (const [i, { id }] of nodes.entries()) {
      const ids = elementsOf(nodes, painted, { ...NOWHERE, focused: id }, NAMES).map((node) => node.id);
      const at = ids.indexOf(id);
      expect([ids[at - 1], ids[at + 1]]).toEqual([nodes[i - 1]?.id, nodes[i + 1]?.id]);
      expect(ids.length).toBeLessThan(13);
    }
  });

  it('passes on a large selection as hidden nodes', () => {
    const selection = Array.from({ length: 100 }, (_, i) => ({
      kind: 'node' as const,
      datacenter: 0,
      node: i + 3,
    }));
    const handed = elementsOf(withSelection(nodes, selection), painted, NOWHERE, NAMES);
    expect(handed.filter(({ selected, hidden }) => selected && hidden)).toHaveLength(100);
  });

  it('finds each card at its place', () => {
    for (const area of areas)
      for (const { id, x, y } of area.nodes)
        expect(cardsIn(nodes, { x: area.x + x + 1, y: area.y + y + 1, width: 0, height: 0 })).toMatchObject([
          { id },
        ]);
  });

  it('changes only the tiles of a node that changes', () => {
    const after = keep(nodes, flowNodes(areas, { ...view, errors: { 'datacenters.0.nodes.4': 1 } }));
    const tiles = tilesOf(
      after.filter((node) => node.type === 'card'),
      1,
    );
    const changed = tiles.filter(({ cards }) => cards.some((card) => !nodes.includes(card)));
    expect(changed.map(({ id }) => id).sort()).toEqual(['0/1', '1/1']);
  });

  it('moves only the cards covered by a manually placed card', () => {
    const cards = arrange(draft, { 'node:dc1/server-1': { x: 600, y: 600 } })[0]?.nodes ?? [];
    expect(cards.filter((a) => cards.some((b) => a !== b && overlaps(a, b)))).toEqual([]);
    const before = areas[0]?.nodes ?? [];
    expect(cards.filter(({ x, y }, i) => x !== before[i]?.x || y !== before[i]?.y).length).toBeLessThan(12);
  });
});
