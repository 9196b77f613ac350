/** The rows and cells of the table of services by host. Pure. */
import { groupBy } from '../../../group-by.js';
import { expectedNamesDown } from '../../../live/expected/text.js';
import { tagOf, versionsOf } from '../../../live/image-versions.js';
import type { LiveState } from '../../../live/index.js';
import { type ServiceAddress, serviceAddress } from '../../../live/service-address.js';
import type { HostPort } from '../../../probes/reach-summary.js';
import { isUnreadPlace, type Place, rowKeyOf, type TableColumn } from './table-columns.js';
import { byState, isFailure, isWarning, type Workload } from './workloads.js';

export interface Replica extends Workload {
  readonly key: string;
  readonly place: Place;
  /** Absent if it has no container, or that was not read. */
  readonly version?: string | undefined;
}

export interface TableCell {
  /** The worst first. */
  readonly replicas: readonly Replica[];
  /** The number of replicas that are in the state of the worst. */
  readonly affected: number;
  readonly versions: readonly { readonly label: string; readonly count: number }[];
  /** A host of the column was not read, so more may run there. A lost host says that in its head. */
  readonly isIncomplete: boolean;
}

export interface TableRow {
  readonly key: string;
  readonly name: string;
  /** The name to call; absent for containers without a service. */
  readonly address: ServiceAddress | undefined;
  /** The worst first. */
  readonly replicas: readonly [Replica, ...Replica[]];
  /** One for each column. */
  readonly cells: readonly TableCell[];
  /** Absent if nothing runs, which says nothing about its ports. */
  readonly ports: readonly HostPort[] | undefined;
  /** Above 1, a release is not finished. */
  readonly versionCount: number;
  /** Nothing runs, and something has failed or the document expects it. */
  readonly isDown: boolean;
}

const { compare } = new Intl.Collator('en', { numeric: true });
const isStopped = ({ state }: Workload): boolean => state === 'stopped';

const isExcused = ({ state }: Workload): boolean => state === 'stopped' || state === 'muted';
export const isLost = ({ state }: Pick<Place, 'state'>): boolean => state === 'unreachable';

function replicasAt(place: Place): Replica[] {
  return place.workloads.map((workload, index) => ({
    ...workload,
    // Whatever was last known of it, nobody reaches it now.
    ...(isLost(place) && !isExcused(workload) && { state: 'gone', reaches: undefined }),
    key: `${place.datacenter}/${place.node}/${workload.container ?? workload.instance ?? index}`,
    place,
  }));
}

/** A container with several ports can be several instances of one service. The worst stands for it. */
function distinct(replicas: readonly Replica[]): Replica[] {
  const worstFirst = [...replicas].sort(byState);
  return [...groupBy(worstFirst, ({ key }) => key).values()].map(([worst]) => worst);
}

/** A stopped container is often what a release has left behind, so it is not compared. */
function withVersions(replicas: readonly Replica[]): { replicas: Replica[]; versionCount: number } {
  const compared = replicas.filter((replica) => !isStopped(replica) && replica.listed !== undefined);
  const { labels, count } = versionsOf(
    compared.flatMap(({ listed, place }) => (listed ? { ...listed, host: place.host } : [])),
  );
  const labelOf = new Map(compared.map(({ listed }, index) => [listed, labels[index]]));
  return {
    replicas: replicas.map((replica) => ({
      ...replica,
      version: replica.listed && (labelOf.get(replica.listed) ?? tagOf(replica.listed)),
    })),
    versionCount: count,
  };
}

function cellOf(all: readonly Replica[], { places }: TableColumn): TableCell {
  const replicas = all.filter(({ place }) => places.includes(place));
  const counted = replicas.every(isStopped) ? replicas : replicas.filter((replica) => !isStopped(replica));
  const labels = counted.flatMap(({ version }) => version ?? []).sort(compare);
  return {
    replicas,
    affected: replicas.filter(({ state }) => state === replicas[0]?.state).length,
    versions: [...groupBy(labels, String)].map(([label, { length }]) => ({ label, count: length })),
    isIncomplete: places.some((place) => isUnreadPlace(place) && !isLost(place)),
  };
}

/** A host that even the other members cannot reach lets nobody through to their ports. */
function withoutLostHosts({ uncheckedHosts = [], ...port }: HostPort, lost: ReadonlySet<string>): HostPort {
  const others = uncheckedHosts.filter((host) => !lost.has(host));
  return others.length > 0 ? { ...port, uncheckedHosts: others } : port;
}

function portsOf(replicas: readonly Replica[]): HostPort[] | undefined {
  const ports = replicas.flatMap(({ place, state, reaches }): HostPort[] => {
    const hasNoProcess = state === 'gone' || state === 'planned';
    if (reaches === undefined) return hasNoProcess ? [] : [{ host: place.host, port: 0 }];
    return reaches.map((reach) => ({ port: 0, ...reach, host: place.host }));
  });
  const runs = replicas.some(({ listed }) => listed?.state === 'running');
  return ports.length > 0 || runs ? ports : undefined;
}

/** A service in several datacenters has the name without one, which leads to the caller's own. */
function addressOf(replicas: TableRow['replicas'], services: LiveState['services'], liveState: LiveState) {
  const [{ name, place }] = replicas;
  const isInOneDatacenter = replicas.every((replica) => replica.place.datacenter === place.datacenter);
  const instances = services.flatMap((service) => service.instances);
  return serviceAddress(
    { name, datacenter: place.datacenter, instances },
    isInOneDatacenter ? liveState : { ...liveState, datacenters: [] },
  );
}

function rankOf({ replicas, isDown, versionCount, address }: TableRow): number {
  const groups = [
    isDown,
    isFailure(replicas[0].state),
    isWarning(replicas[0].state),
    versionCount > 1,
    address !== undefined,
    !replicas.every(isStopped),
  ];
  return [...groups, true].indexOf(true);
}

/** Returns failures first, then warnings, unfinished releases, services with a name, other containers, and those that are stopped. */
export function rowsOf(columns: readonly TableColumn[], liveState: LiveState): TableRow[] {
  const services = groupBy(liveState.services, ({ name }) => name);
  const places = columns.flatMap((column) => column.places);
  const everything = places.flatMap(replicasAt);
  const lost = new Set(places.filter(isLost).map(({ host }) => host));
  const missed = expectedNamesDown(liveState.expected);
  const rows = [...groupBy(everything, rowKeyOf)].map(([key, members]): TableRow => {
    const {
      replicas: [worst = members[0], ...others],
      versionCount,
    } = withVersions(distinct(members));
    const replicas = [worst, ...others] as const;
    const isOut = (replica: Replica): boolean => isFailure(replica.state) || isStopped(replica);
    return {
      key,
      name: worst.name,
      address: worst.isService ? addressOf(replicas, services.get(worst.name) ?? [], liveState) : undefined,
      replicas,
      cells: columns.map((column) => cellOf(replicas, column)),
      ports: portsOf(members)?.map((port) => withoutLostHosts(port, lost)),
      versionCount,
      isDown: (isFailure(worst.state) || missed.has(worst.name.toLowerCase())) && replicas.every(isOut),
    };
  });
  return rows.sort((a, b) => rankOf(a) - rankOf(b) || compare(a.name, b.name));
}

/** Returns all that a search of the table looks at. */
export const searchedText = ({ name, replicas, ports = [] }: TableRow): string =>
  [
    name,
    ...ports.map(({ port }) => port),
    ...replicas.flatMap(({ container = '', listed, place }) => [
      container,
      place.host,
      listed?.image ?? '',
      ...(listed?.services.flatMap(({ tags }) => tags) ?? []),
    ]),
  ].join(' ');
