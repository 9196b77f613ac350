/** Canvas commands: copy, paste, duplicate, remove, select all, zoom, arrange. Each change is one undo step. */
import { useReactFlow } from '@xyflow/react';
import { useEffect } from 'react';
import type { Layout } from '../../../../shared/ipc/index.js';
import {
  addNodes,
  type NodeRef,
  removeDatacenter,
  removeHost,
  removeNodes,
} from '../../../../shared/topology/index.js';
import { type Reference, referencesTo, removeReferences } from '../../../../shared/topology/references.js';
import { registerCommand } from '../../../commands/commands.js';
import { attempt } from '../../../commands/notify.js';
import { useOffers } from '../../../stores/connection.js';
import { useDocument } from '../../../stores/document.js';
import { type Selected, useUi } from '../../../stores/ui.js';
import { settle } from './arrange.js';
import { focusAfterRemoval } from './focus.js';
import { addToLayout, type Copied, currentAreas, doc, idOf, selectNodes, useCanvas } from './state.js';
import { useFit } from './viewport.js';

declare module '../../../stores/ui.js' {
  interface FeatureDialogs {
    readonly removal: {
      readonly kind: 'removal';
      /** Of the only selected item. */
      readonly name: string | undefined;
      readonly references: readonly Reference[];
      remove(updateReferences: boolean): void;
    };
  }
}

const MS = 180;

/** Registers the canvas commands for menu, keyboard and buttons while the canvas is mounted. */
export function useCanvasCommands(): void {
  const flow = useReactFlow();
  const fit = useFit();
  const readOnly = !useOffers('hosts');
  useEffect(() => {
    const edits = readOnly
      ? []
      : [
          registerCommand('copy', copySelected),
          registerCommand('paste', paste),
          registerCommand('duplicate', duplicateSelected),
          registerCommand('delete', removeSelected),
          registerCommand('select-all', selectAll),
        ];
    const ends = [
      ...edits,
      registerCommand('zoom-in', () => {
        useCanvas.setState({ moved: true });
        void flow.zoomIn({ duration: MS });
      }),
      registerCommand('zoom-out', () => {
        useCanvas.setState({ moved: true });
        void flow.zoomOut({ duration: MS });
      }),
      registerCommand('zoom-fit', () => fit({ ms: MS })),
      registerCommand('auto-layout', () => {
        useDocument.getState().change({ layout: {} });
        requestAnimationFrame(() => fit({ ms: MS }));
      }),
    ];
    return () => {
      for (const end of ends) end();
    };
  }, [flow, fit, readOnly]);
}

const ui = () => useUi.getState();
/** Offset of a copy from its original. */
const ASIDE = 24;
/** Maximum number of copies that fit next to their originals. */
const MAX_ASIDE = 24;

export const nodeRefs = (selection: readonly Selected[]): NodeRef[] =>
  selection.flatMap((item) =>
    item.kind === 'node' ? [{ datacenter: item.datacenter, node: item.node }] : [],
  );

function copies(): Copied[] {
  const { draft } = doc().model;
  const cards = currentAreas().map((area) => new Map(area.nodes.map((card) => [card.ref.node, card])));
  return nodeRefs(ui().selection).flatMap(({ datacenter, node }): Copied[] => {
    const found = draft.datacenters[datacenter]?.nodes[node];
    if (found === undefined) return [];
    const card = cards[datacenter]?.get(node);
    const at = card === undefined ? undefined : { x: card.x, y: card.y };
    return [{ datacenter, role: found.role === 'client' ? 'client' : 'server', at }];
  });
}

function copySelected(): void {
  const copied = copies();
  if (copied.length > 0) useCanvas.setState({ clipboard: copied });
}

/** Assigns copies to free hosts, or to new hosts whose addresses are still to be entered. */
function insertCopies(copied: readonly Copied[]): void {
  if (copied.length === 0) return;
  attempt(() => {
    const last = Math.max(0, doc().model.draft.datacenters.length - 1);
    const { text, refs } = addNodes(
      doc().text,
      copied.map(({ datacenter, role }) => ({ datacenter: Math.min(datacenter, last), role })),
    );
    doc().change({ text });
    if (refs.length <= MAX_ASIDE) standAside(refs, copied);
    selectNodes(refs);
    const added = refs[0] === undefined ? undefined : idOf(refs[0]);
    if (added !== undefined) useCanvas.getState().show(added);
  });
}

/** If cards were placed by hand, places copies next to their originals; otherwise the automatic layout applies. */
function standAside(refs: readonly NodeRef[], copied: readonly Copied[]): void {
  for (const [i, ref] of refs.entries()) {
    const from = copied[i];
    const id = idOf(ref);
    const area = currentAreas()[ref.datacenter];
    if (id === undefined || area === undefined || from?.at === undefined) continue;
    if (!area.nodes.some((node) => doc().layout[node.id] !== undefined)) continue;
    const placed: Layout = settle(area, { [id]: { x: from.at.x + ASIDE, y: from.at.y + ASIDE } });
    addToLayout(placed);
  }
}

const paste = (): void => insertCopies(useCanvas.getState().clipboard);

const duplicateSelected = (): void => insertCopies(copies());

/** Removes the selection. If other parts of the document refer to it, asks first whether to update them. */
function removeSelected(): void {
  const { selection } = ui();
  if (selection.length === 0) return;
  const { model, text } = doc();
  const { datacenters, hosts } = model.draft;
  const nodes = selection.flatMap((item) => {
    const all = item.kind === 'host' ? [] : (datacenters[item.datacenter]?.nodes ?? []);
    return item.kind === 'node' ? all.slice(item.node, item.node + 1) : all;
  });
  const references = referencesTo(model, { nodes, hosts: indexes(selection, 'host') });
  if (references.length === 0) {
    remove(selection, []);
    return;
  }
  const names = selection.map((item) => {
    if (item.kind === 'node') return nodes[0]?.host ?? nodes[0]?.name;
    return (item.kind === 'host' ? hosts[item.host] : datacenters[item.datacenter])?.name;
  });
  ui().openDialog({
    kind: 'removal',
    name: names.length === 1 ? names[0] : undefined,
    references,
    remove: (update) => {
      // Undo in the menu also works under a dialog, and the indexes are those of this text.
      if (doc().text === text) remove(selection, update ? references : []);
    },
  });
}

/** Removes nodes (hosts with an address stay), datacenters with their nodes, and hosts with their nodes. */
function remove(selection: readonly Selected[], references: readonly Reference[]): void {
  attempt(() => {
    let { text } = doc();
    if (references.length > 0) text = removeReferences(text, references);
    const refs = nodeRefs(selection);
    if (refs.length > 0) text = removeNodes(text, refs);
    for (const index of indexes(selection, 'datacenter')) text = removeDatacenter(text, index);
    for (const index of indexes(selection, 'host')) text = removeHost(text, index);
    doc().change({ text });
    addToLayout({});
    ui().select([]);
    focusAfterRemoval(selection);
  });
}

/** Returns document indexes in descending order, so that removing one does not shift the rest. */
function indexes(selection: readonly Selected[], kind: 'datacenter' | 'host'): number[] {
  return selection
    .flatMap((item) =>
      item.kind === 'datacenter' && kind === 'datacenter'
        ? [item.datacenter]
        : item.kind === 'host' && kind === 'host'
          ? [item.host]
          : [],
    )
    .sort((a, b) => b - a);
}

function selectAll(): void {
  ui().select(
    doc().model.draft.datacenters.flatMap((dc, datacenter) =>
      dc.nodes.map((_, node) => ({ kind: 'node' as const, datacenter, node })),
    ),
  );
}
