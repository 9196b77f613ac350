/** Decides whose containers the canvas reads: reading them inspects every container of a host. */
import { useMemo } from 'react';
import type { Listing } from '../../../../shared/capabilities/registrar/live/host-workloads.js';
import { useDocument } from '../../../stores/document.js';
import { useContainersOf } from '../../../stores/host-containers.js';
import type { Selected } from '../../../stores/ui.js';
import type { PlacedArea, PlacedNode } from './arrange.js';
import type { Opened } from './flow.js';
import { type Box, overlaps } from './geometry.js';
import { COMPACT, LIST_CARD } from './layout.js';
import { useNear } from './useNear.js';

/** Returns the compact card that a selection opens. Pure. */
export function openedIn(areas: readonly PlacedArea[], selection: readonly Selected[]): Opened | undefined {
  const [only, other] = selection;
  if (only?.kind !== 'node' || other !== undefined) return undefined;
  const area = areas[only.datacenter];
  if (area?.card !== LIST_CARD) return undefined;
  const node = area.nodes.find(({ ref }) => ref.node === only.node);
  return node?.height === COMPACT.height ? { area, node } : undefined;
}

/**
 * Returns the hosts of the full cards that the user can read. Pure.
 *
 * @param near the visible part of the canvas; null when zoomed far out
 */
export function hostsInView(areas: readonly PlacedArea[], near: Box | null, opened?: Opened): string[] {
  return areas.flatMap((area) => {
    const local = near && { ...near, x: near.x - area.x, y: near.y - area.y };
    const isInView = (node: PlacedNode): boolean =>
      node.height === LIST_CARD.height && local !== null && overlaps(node, local);
    return area.nodes
      .filter((node) => node === opened?.node || isInView(node))
      .flatMap(({ draft }) => draft.host ?? []);
  });
}

/** Returns the containers of the hosts in view, by host. Without a registrar, the cards show only the catalog. */
export function useContainersInView(
  areas: readonly PlacedArea[],
  opened: Opened | undefined,
): ReadonlyMap<string, Listing> {
  const registers = useDocument(({ valid }) => valid?.topology.registerContainers !== undefined);
  const wanted = registers && areas[0]?.card === LIST_CARD;
  const near = useNear(wanted);
  return useContainersOf(
    useMemo(() => (wanted ? hostsInView(areas, near, opened) : []), [wanted, areas, near, opened]),
  );
}
