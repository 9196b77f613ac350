/** The rows of a card: which workloads it lists, in which order, and how high that makes it. Pure. */

import type { Crash } from '../../../../../shared/capabilities/registrar/live/crashes.js';
import { stateText } from '../../../../../shared/capabilities/registrar/live/state-text.js';
import { rowKeyOf } from '../../../../../shared/capabilities/registrar/live/table-columns.js';
import {
  isFailure,
  isWarning,
  STATES,
  type Workload,
  type WorkloadState,
  worstOf,
} from '../../../../../shared/capabilities/registrar/live/workloads.js';
import { groupBy } from '../../../../../shared/group-by.js';
import type { LiveState } from '../../../../../shared/live/index.js';
import { serviceAddress } from '../../../../../shared/live/service-address.js';
import { oncePer } from '../../../../../shared/memo.js';
import type { Level } from '../../../../../shared/probes/reach.js';
import { isOpenReach, widestReach } from '../../../../../shared/probes/reach-summary.js';
import type { Message } from '../../../../../shared/text/index.js';
import { LIST } from '../layout.js';

const MAX_ROWS = 5;

export interface RowReach {
  readonly reach: Level;
  readonly admitted: readonly string[];
  /** It is open to the internet, and no mute accepts that. */
  readonly isReported: boolean;
}

/** A service, or a container without one, with its replicas on the node. */
export interface Row {
  readonly key: string;
  readonly name: string;
  readonly isService: boolean;
  /** What follows the name: `.service.consul:8080`, or the ports of a container, `:6379`. */
  readonly rest: string;
  readonly replicas: number;
  /** The worst state of its replicas, and the number of those that are in it. */
  readonly state: WorkloadState;
  readonly affected: number;
  readonly stateText: Message;
  /** The widest of its ports; absent if it has none, or if they are not read. */
  readonly reach: RowReach | undefined;
  /** Its first crashed container. */
  readonly crash: Crash | undefined;
}

export interface CardList {
  readonly rows: readonly Row[];
  /** The number of rows that do not fit, and the worst of their states. */
  readonly more: { readonly count: number; readonly state: WorkloadState } | undefined;
  /** What could not be read, so that the list may be incomplete. */
  readonly unread: 'containers' | 'services' | undefined;
}

export interface ListContext {
  readonly liveState: LiveState | null;
  readonly datacenter: string;
  readonly node: string;
  readonly unread: CardList['unread'];
}

function reachOf(replicas: readonly Workload[], context: ListContext): RowReach | undefined {
  const { liveState, datacenter, node, unread } = context;
  if (unread === 'containers') return { reach: 'unknown', admitted: [], isReported: false };
  const all = replicas.flatMap(({ reaches = [] }) => reaches);
  if (all.length === 0) return undefined;
  // The containers were read before this replica started, or it has no container.
  const hasUnreadReplica = replicas.some(
    ({ reaches, crash }) => reaches === undefined && crash === undefined,
  );
  const { reach, admitted } = widestReach(hasUnreadReplica ? [...all, { reach: 'unknown' }] : all);
  const isReported =
    reach === 'internet' &&
    (liveState?.problems ?? []).some(
      (one) =>
        (one.code === 'service-public' || one.code === 'port-not-closed') &&
        one.datacenter === datacenter &&
        one.node === node &&
        replicas.some(({ name, container }) => one.service === name || one.service === container),
    );
  return { reach, admitted, isReported };
}

/** The name leads to the instances of all nodes, so its port is theirs too. */
const addressesOf = oncePer((liveState: LiveState) => {
  const services = new Map(liveState.services.map((one) => [`${one.datacenter}/${one.name}`, one]));
  const addressOf = oncePer((service: LiveState['services'][number]) => serviceAddress(service, liveState));
  return (datacenter: string, name: string): string | null =>
    addressOf(services.get(`${datacenter}/${name}`) ?? { datacenter, name, instances: [] }).text;
});

function restOf(
  replicas: readonly [Workload, ...Workload[]],
  { liveState, datacenter }: ListContext,
): string {
  const [{ name, isService }] = replicas;
  if (isService) return (liveState && addressesOf(liveState)(datacenter, name))?.slice(name.length) ?? '';
  const [first, ...others] = new Set(replicas.flatMap(({ ports = [] }) => ports));
  return first === undefined ? '' : `:${first}${others.length === 0 ? '' : ` +${others.length}`}`;
}

function rowOf(replicas: readonly [Workload, ...Workload[]], context: ListContext): Row {
  const [{ name, isService, container }] = replicas;
  const worst = worstOf(replicas);
  return {
    key: rowKeyOf(replicas[0]),
    name: !isService && replicas.length === 1 ? (container ?? name) : name,
    isService,
    rest: restOf(replicas, context),
    replicas: replicas.length,
    state: worst.state,
    affected: replicas.filter(({ state }) => state === worst.state).length,
    stateText: stateText(worst),
    reach: reachOf(replicas, context),
    crash: replicas.find(({ crash, state }) => crash !== undefined && isFailure(state))?.crash,
  };
}

/** Failures come first, then warnings, then named services, then other containers. Within those two, open ports come first. */
function rankOf({ state, reach, isService }: Row): number {
  if (isFailure(state) || isWarning(state)) return STATES.indexOf(state) - STATES.length;
  if (state === 'stopped') return 5;
  const isOpen = reach !== undefined && isOpenReach(reach.reach);
  if (isService) return isOpen ? 0 : 1;
  if (isOpen) return 2;
  return reach === undefined ? 4 : 3;
}

const byName = new Intl.Collator('en', { numeric: true });

/** A crash has a second line for its buttons. */
export const linesOf = ({ crash }: Row): number => (crash === undefined ? 1 : 2);

export function listOf(workloads: readonly Workload[], context: ListContext): CardList {
  const all = [...groupBy(workloads, rowKeyOf).values()]
    .map((replicas) => rowOf(replicas, context))
    .sort(
      (a, b) =>
        rankOf(a) - rankOf(b) || Number(b.isService) - Number(a.isService) || byName.compare(a.name, b.name),
    );
  let lines = 0;
  const rows = all.slice(0, MAX_ROWS).filter((row) => {
    lines += linesOf(row);
    return lines <= LIST.lines;
  });
  const rest = all.slice(rows.length);
  const isAllPassing = rest.every(({ state }) => state === 'passing');
  const state = isAllPassing ? 'passing' : worstOf(rest.filter((row) => row.state !== 'passing')).state;
  return {
    rows,
    more: rest.length === 0 ? undefined : { count: rest.length, state },
    unread: context.unread,
  };
}

export const hasFoot = ({ more, unread }: CardList): boolean => (more ?? unread) !== undefined;

/** Returns the height of a card with this list. It never exceeds the room that the layout reserves. */
export function heightOf(list: CardList): number {
  const lines = list.rows.reduce((sum, row) => sum + linesOf(row), 0);
  const body = lines * LIST.line + (hasFoot(list) ? LIST.foot : 0);
  return LIST.head + (body === 0 ? 0 : body + LIST.padding);
}
