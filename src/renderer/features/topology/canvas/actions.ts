/** Adds items to the canvas by drag and drop or by click; each action is one undo step. */

import { newRoles } from '../../../../shared/features/inventory/join-hosts.js';
import type { Position } from '../../../../shared/ipc/index.js';
import { msg } from '../../../../shared/text/index.js';
import {
  addDatacenter,
  addNode,
  type NodeRef,
  type Role,
  setBootstrap,
} from '../../../../shared/topology/index.js';
import { moveToHost } from '../../../commands/drawn-nodes.js';
import { attempt, notify } from '../../../commands/notify.js';
import { type Selected, useUi } from '../../../stores/ui.js';
import { isNarrow } from '../panels.js';
import { areaIds, areaNear, cardAt, pinned, snap } from './arrange.js';
import { type Dragged, type PaletteItem, receivingCard } from './drag.js';
import { CARD, type Size } from './layout.js';
import { addToLayout, currentAreas, doc, idOf, place, useCanvas } from './state.js';

const ui = () => useUi.getState();

/** A deployed cluster's graph opens without the inspector. In a narrow window it would cover the item. */
export const selectWithDetails = (selection: readonly Selected[]): void =>
  isNarrow() ? ui().select(selection) : ui().inspect(selection);

/** A new card has no list, so it is no higher than a small one. */
const centred = (at: Position, { width }: Size): Position => ({
  x: at.x - width / 2,
  y: at.y - CARD.height / 2,
});

/** Selects a node and scrolls to it if it may be outside of the view; expands its datacenter if the client is hidden. */
export function goTo(ref: NodeRef, reveal = true): void {
  const { draft } = doc().shown;
  const area = areaIds(draft)[ref.datacenter];
  const role = draft.datacenters[ref.datacenter]?.nodes[ref.node]?.role;
  if (area !== undefined && role === 'client') useCanvas.getState().expand(area);
  selectWithDetails([{ kind: 'node', ...ref }]);
  const id = idOf(ref);
  if (reveal && id !== undefined) useCanvas.getState().show(id);
}

function insert(node: Parameters<typeof addNode>[1], dropped: Position | undefined): void {
  // The place of another card is taken, so the automatic layout finds one.
  const at = dropped && cardAt(currentAreas(), dropped) === undefined ? dropped : undefined;
  const added = addNode(doc().text, node);
  const area = currentAreas()[added.ref.datacenter];
  const kept = at === undefined || area === undefined ? {} : pinned([area]);
  doc().change({ text: added.text, layout: { ...doc().layout, ...kept } });
  if (at !== undefined) place([added.ref], [centred(at, area?.card ?? CARD)]);
  goTo(added.ref);
}

function insertDatacenter(at: Position | undefined): void {
  const { text, datacenter } = addDatacenter(doc().text);
  doc().change({ text });
  const area = currentAreas()[datacenter];
  if (at !== undefined && area !== undefined) addToLayout({ [area.id]: { x: snap(at.x), y: snap(at.y) } });
  selectWithDetails([{ kind: 'datacenter', datacenter }]);
  if (area !== undefined) useCanvas.getState().show(area.id);
}

/** Returns the datacenter at a canvas position, or that of the selection if no position is given. */
function datacenterFor(at: Position | undefined): number {
  if (at !== undefined) return areaNear(currentAreas(), at)?.index ?? 0;
  const first = ui().selection[0];
  return first !== undefined && first.kind !== 'host' ? first.datacenter : 0;
}

/** Adds a palette item; without a position it is placed in free space. */
export function addItem(item: PaletteItem, at?: Position): void {
  attempt(() => {
    if (item === 'datacenter') return insertDatacenter(at);
    const role = item === 'client' ? 'client' : 'server';
    insert({ datacenter: datacenterFor(at), role, bootstrap: item === 'bootstrap' }, at);
  });
}

/** Returns the node that runs on a host; undefined if there is none. */
export function nodeOnHost(host: string): NodeRef | undefined {
  for (const [datacenter, dc] of doc().model.draft.datacenters.entries()) {
    const node = dc.nodes.findIndex((entry) => entry.host === host);
    if (node >= 0) return { datacenter, node };
  }
  return undefined;
}

/** Adds a node on a host. If the host already has a node, that node is shown instead. */
export function placeHost(host: string, at?: Position, chosen?: Role): void {
  attempt(() => {
    const known = nodeOnHost(host);
    if (known !== undefined) return goTo(known);
    const datacenter = datacenterFor(at);
    const drawn = doc().model.draft.datacenters[datacenter];
    const [role = 'client'] = newRoles([{ role: chosen }], drawn);
    insert({ datacenter, role, host }, at);
  });
}

/** Makes a server the bootstrap server of its datacenter. */
export function makeBootstrap(ref: NodeRef): void {
  const node = doc().model.draft.datacenters[ref.datacenter]?.nodes[ref.node];
  if (node?.role === 'client') notify(msg`Only a server can have the bootstrap flag.`, 'warning');
  else if (node?.role === 'server' && !node.bootstrap)
    attempt(() => doc().edit((text) => setBootstrap(text, ref)));
}

/** Handles an item dropped at a canvas position. */
export function drop(dragged: Dragged, at: Position): void {
  const card = receivingCard(doc().model.draft, currentAreas(), dragged, at);
  if (card !== undefined) {
    if (dragged.kind === 'host')
      attempt(() => doc().edit((text) => moveToHost(text, card.ref, dragged.host)));
    else makeBootstrap(card.ref);
    goTo(card.ref, false);
  } else if (dragged.kind === 'palette') addItem(dragged.item, at);
  else if (dragged.kind === 'host') placeHost(dragged.host, at);
}

/** Handles a click or Enter on a palette item. The bootstrap flag moves to the selected server, if there is one. */
export function choose(item: PaletteItem): void {
  const [first] = ui().selection;
  const ref = item === 'bootstrap' && first?.kind === 'node' ? first : undefined;
  if (ref && doc().model.draft.datacenters[ref.datacenter]?.nodes[ref.node]?.role === 'server')
    makeBootstrap(ref);
  else addItem(item);
}
