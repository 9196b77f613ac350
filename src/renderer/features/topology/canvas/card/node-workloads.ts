/** What the cards and areas show of the services and containers in a view. Pure. */

import {
  catalogState,
  isFailure,
  type Sources,
  workloadsOf,
} from '../../../../../shared/capabilities/registrar/live/workloads.js';
import { judgedServices } from '../../../../../shared/live/service-health.js';
import type { DraftNode } from '../../../../../shared/topology/index.js';
import type { PlacedArea } from '../arrange.js';
import { LIST_CARD } from '../layout.js';
import type { View } from '../view.js';
import { type CardList, listOf } from './card-rows.js';

export interface NodeWorkloads {
  /** Present if it lists what runs on its node. A compact card has a list while it is open. */
  readonly list?: CardList;
  /** For a compact card: the number of its workloads, and of those that fail. Absent if it has none. */
  readonly count?: { readonly all: number; readonly failing: number };
}

export interface AreaServices {
  readonly count: number;
  readonly down: readonly string[];
}

type Place = Pick<DraftNode, 'name' | 'host' | 'services'>;

function sourcesOf({ name = '', host = '', services }: Place, area: PlacedArea, view: View): Sources {
  const listing = view.containers?.get(host);
  return {
    liveState: view.liveState,
    datacenter: area.draft.name ?? '',
    node: name,
    declared: services,
    listing: listing === 'failed' ? undefined : listing,
    isOutdated: catalogOf(view, area) !== 'current',
  };
}

const catalogOf = ({ liveState, watching }: View, area: PlacedArea) =>
  catalogState(liveState, area.draft.name ?? '', watching);

export function listAt(place: Place, area: PlacedArea, view: View): CardList {
  const read = view.containers?.get(place.host ?? '');
  const catalog = catalogOf(view, area);
  const unread =
    read === 'failed' ? 'containers' : catalog === 'unread' && read === undefined ? 'services' : undefined;
  const sources = sourcesOf(place, area, view);
  return listOf(workloadsOf(sources), { ...sources, unread });
}

/** Returns what a card shows of its workloads. */
export function workloadsAt(place: Place, area: PlacedArea, view: View, compact: boolean): NodeWorkloads {
  if (area.card !== LIST_CARD) return {};
  if (!compact) return { list: listAt(place, area, view) };
  // The count must not change when the card opens, and its containers are read.
  const all = workloadsOf({ ...sourcesOf(place, area, view), listing: undefined });
  const failing = all.filter(({ state }) => isFailure(state)).length;
  return all.length === 0 ? {} : { count: { all: all.length, failing } };
}

/** Returns the number of a datacenter's services and the names that are down; nothing if it has none, or they are unknown. */
export function servicesIn(area: PlacedArea, view: View): { readonly services?: AreaServices } {
  if (view.liveState === null || catalogOf(view, area) !== 'current') return {};
  const services = judgedServices(view.liveState.services, view.liveState.verdicts).filter(
    ({ datacenter, name }) => datacenter === area.draft.name && name !== 'consul',
  );
  const down = services.flatMap(({ name, verdict }) =>
    verdict?.state !== 'down' || verdict.muted ? [] : [[...verdict.tags.slice(0, 1), name].join('.')],
  );
  return services.length === 0 ? {} : { services: { count: services.length, down } };
}
