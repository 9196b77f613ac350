/** Converts cards, areas and links to React Flow nodes and edges; unchanged items keep their identity. Pure. */

import type { Edge, Node } from '@xyflow/react';
import { deepEqual } from 'fast-equals';
import type { DraftNode } from '../../../../shared/topology/index.js';
import type { Selected } from '../../../stores/ui.js';
import { PAD, type PlacedArea, type PlacedNode } from './arrange.js';
import { listAt } from './card/node-workloads.js';
import {
  type AreaData,
  areaDataOf,
  type CardData,
  cardOf,
  drawnHeight,
  type Ghost,
  ghostsOf,
  heightWith,
} from './graph.js';
import { LIST_CARD } from './layout.js';
import { type Link, linksOf } from './links.js';
import type { View } from './view.js';

export type CardNode = Node<CardData, 'card'>;
export type AreaNode = Node<AreaData, 'area'>;
export type FlowNode = CardNode | AreaNode;
export type LinkEdge = Edge<{ readonly link: Link; readonly [key: string]: unknown }, 'link'>;

/** Screen reader labels of cards and areas. */
export interface Names {
  card(data: CardData): string;
  area(data: AreaData): string;
}

/** The last card of each node: most edits of a large document change neither the view nor the other nodes. */
const knownCards = new WeakMap<DraftNode, { readonly view: View; readonly card: CardNode }>();

const isAt = (card: CardNode, node: PlacedNode, area: PlacedArea): boolean =>
  card.id === node.id &&
  card.parentId === area.id &&
  card.position.x === node.x &&
  card.position.y === node.y &&
  card.width === node.width;

function cardNode(node: PlacedNode, area: PlacedArea, view: View): CardNode {
  const known = knownCards.get(node.draft);
  if (known?.view === view && isAt(known.card, node, area)) return known.card;
  const data = cardOf(node, area, view);
  const card: CardNode = {
    id: node.id,
    type: 'card',
    parentId: area.id,
    position: { x: node.x, y: node.y },
    data,
    width: node.width,
    height: drawnHeight(data),
    selected: false,
  };
  knownCards.set(node.draft, { view, card });
  return card;
}

/** Returns the height of an area without the room that its lowest cards do not use. */
function outlineOf(area: PlacedArea, cards: readonly CardNode[], ghosts: readonly Ghost[]): number {
  if (area.card !== LIST_CARD || cards.length === 0) return heightWith(area, ghosts);
  const room = Math.max(...area.nodes.map(({ y, height }) => y + height));
  const used = Math.max(...cards.map(({ position, height = 0 }) => position.y + height));
  return Math.max(area.height - (room - used), ...ghosts.map(({ y, data }) => y + drawnHeight(data) + PAD));
}

/** Returns each area followed by its cards, none of them selected. */
export function flowNodes(areas: readonly PlacedArea[], view: View): FlowNode[] {
  return areas.flatMap((area): FlowNode[] => {
    const ghosts = ghostsOf(area, view);
    const cards = area.nodes.map((node) => cardNode(node, area, view));
    const height = heightWith(area, ghosts);
    const outline = outlineOf(area, cards, ghosts);
    const data = { ...areaDataOf(area, view), ...(outline < height && { outline }) };
    return [
      {
        id: area.id,
        type: 'area',
        position: { x: area.x, y: area.y },
        data,
        width: area.width,
        height,
        zIndex: -1,
        selected: false,
      },
      ...cards,
      ...ghosts.map(
        (ghost): CardNode => ({
          id: ghost.id,
          type: 'card',
          parentId: area.id,
          position: { x: ghost.x, y: ghost.y },
          data: ghost.data,
          width: area.card.width,
          height: drawnHeight(ghost.data),
          draggable: false,
          selectable: false,
        }),
      ),
    ];
  });
}

/** Returns the nodes with a selection marked; the others keep their identity. */
export function withSelection(nodes: readonly FlowNode[], selection: readonly Selected[]): FlowNode[] {
  const selected = new Set(selection.map(keyOf));
  const indexes = new Set(selection.map((item) => (item.kind === 'node' ? item.node : -1)));
  const isSelected = (node: FlowNode): boolean =>
    (node.type === 'area' || indexes.has(node.data.ref.node)) && selected.has(keyOf(itemOf(node)));
  return nodes.map((node) => (isSelected(node) ? { ...node, selected: true } : node));
}

/** A compact card that is selected alone. It shows its full card above the others. */
export interface Opened {
  readonly area: PlacedArea;
  readonly node: PlacedNode;
}

const ABOVE = 5;

export function withOpened(nodes: FlowNode[], opened: Opened | undefined, view: View): FlowNode[] {
  if (opened === undefined) return nodes;
  const list = listAt(opened.node.draft, opened.area, view);
  return nodes.map((node) =>
    node.id === opened.node.id && node.type === 'card'
      ? { ...node, zIndex: ABOVE, data: { ...node.data, list } }
      : node,
  );
}

/** Returns the document item that a node represents. */
export const itemOf = ({ data }: FlowNode): Selected =>
  data.kind === 'area' ? { kind: 'datacenter', datacenter: data.index } : { kind: 'node', ...data.ref };

const keyOf = (item: Selected): string =>
  item.kind === 'node'
    ? `node/${item.datacenter}/${item.node}`
    : item.kind === 'datacenter'
      ? `datacenter/${item.datacenter}`
      : `host/${item.host}`;

/** Returns the areas with their cards as high as they are drawn. */
export const asDrawn = (areas: readonly PlacedArea[], view: View): PlacedArea[] =>
  areas.map((area) =>
    area.card === LIST_CARD
      ? {
          ...area,
          nodes: area.nodes.map((node) => ({
            ...node,
            height: drawnHeight(cardNode(node, area, view).data),
          })),
        }
      : area,
  );

export function flowEdges(areas: readonly PlacedArea[], view: View): LinkEdge[] {
  return linksOf(asDrawn(areas, view), view).map((link) => ({
    id: link.id,
    type: 'link',
    source: link.source,
    target: link.target,
    data: { link },
    selectable: false,
    focusable: false,
  }));
}

/** Returns a lookup by id that tries an index first: most edits leave the order as it is. */
function finderOf<T extends { readonly id: string }>(
  items: readonly T[],
): (id: string, index: number) => T | undefined {
  let byId: ReadonlyMap<string, T> | undefined;
  let misses = 0;
  return (id, index) => {
    if (items[index]?.id === id) return items[index];
    // A rename misses once, which is not worth an index.
    if (++misses === 1) return items.find((item) => item.id === id);
    byId ??= new Map(items.map((item) => [item.id, item]));
    return byId.get(id);
  };
}

/** Returns the old list if the new one has the same items. */
export const sameOr = <T>(before: readonly T[], made: readonly T[]): readonly T[] =>
  made.length === before.length && made.every((item, i) => item === before[i]) ? before : made;

/** Returns the new list, reusing old objects that are equal; the old list if nothing changed. */
export function keep<T extends { readonly id: string }>(
  before: readonly T[],
  made: readonly T[],
): readonly T[] {
  const old = finderOf(before);
  const kept = made.map((item, index) => {
    const known = old(item.id, index);
    return known !== undefined && deepEqual(known, item) ? known : item;
  });
  return sameOr(before, kept);
}

/**
 * Returns the nodes for React Flow: the derived nodes with, while dragging, the current position. Unchanged nodes keep
 * their identity.
 */
export function follow(before: readonly FlowNode[], derived: readonly FlowNode[]): FlowNode[] {
  const old = finderOf(before);
  return derived.map((node, index): FlowNode => {
    const known = old(node.id, index);
    if (known === undefined || known === node) return node;
    const held = known.dragging === true;
    if (!held && known.data !== node.data) return node;
    const { dragging, position, ...rest } = known;
    const { position: wanted, ...other } = node;
    const unmoved = held || (position.x === wanted.x && position.y === wanted.y);
    if (unmoved && dragging !== false && sameDrawn(rest, other)) return known;
    return {
      ...node,
      ...(held ? { position, dragging: true } : {}),
    } as FlowNode;
  });
}

const sameDrawn = (a: object, b: object): boolean =>
  Object.entries(b).every(([key, value]) => Object.is((a as Record<string, unknown>)[key], value));
