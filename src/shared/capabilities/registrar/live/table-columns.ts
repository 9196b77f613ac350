/** The columns of the table of services by host. Pure. */
import { groupBy } from '../../../group-by.js';
import { isNewNode } from '../../../live/deployed.js';
import { HOST_WORDS, type HostState, hostStateOf } from '../../../live/hosts.js';
import type { LiveState } from '../../../live/index.js';
import { type Message, msg, plural } from '../../../text/index.js';
import type { HostContainers, RegistrarState } from './containers.js';
import { placeOf } from './crashes.js';
import { hasGateway } from './ports.js';
import { catalogState, type Workload, workloadsOf } from './workloads.js';

/** Above this, the columns would be too narrow for a state. */
const MAX_HOST_COLUMNS = 8;

export interface ReadHost {
  readonly host: string;
  readonly node: string;
  readonly datacenter: string;
  readonly address: string;
  /** undefined: it is not deployed, or not read yet. */
  readonly listing: HostContainers | 'failed' | undefined;
  readonly workloads: readonly Workload[];
}

/** A host, or a node of the catalog that the document does not have. */
export interface Place extends Omit<ReadHost, 'listing'> {
  readonly reading: 'read' | 'pending' | 'failed' | 'not-deployed' | 'foreign';
  readonly listing: HostContainers | undefined;
  readonly state: HostState;
}

export interface TableColumn {
  readonly key: string;
  /** `hosts`: all hosts of a large cluster together. `foreign`: the nodes that the document does not have. */
  readonly kind: 'host' | 'hosts' | 'foreign';
  readonly places: readonly [Place, ...Place[]];
}

export const rowKeyOf = ({ isService, name }: Pick<Workload, 'isService' | 'name'>): string =>
  `${isService ? 'service' : 'container'}/${name}`;

export const isUnreadPlace = ({ reading }: Place): boolean => reading === 'pending' || reading === 'failed';

function placesOf(hosts: readonly ReadHost[], liveState: LiveState): Place[] {
  const deployed = new Set(
    liveState.datacenters.flatMap(({ nodes }) =>
      nodes.filter((node) => !isNewNode(node)).map(({ name }) => name),
    ),
  );
  return hosts.map(({ listing, ...read }): Place => {
    const host = { ...read, state: hostStateOf(liveState, read) };
    // A listing from before the loss is no longer true.
    if (host.state === 'unreachable') return { ...host, listing: undefined, reading: 'failed' };
    if (typeof listing === 'object') return { ...host, listing, reading: 'read' };
    if (listing === undefined && !deployed.has(host.node))
      return { ...host, listing, reading: 'not-deployed' };
    return { ...host, listing: undefined, reading: listing ?? 'pending' };
  });
}

function foreignPlaces(hosts: readonly ReadHost[], liveState: LiveState): Place[] {
  const own = new Set(hosts.map(placeOf));
  const instances = liveState.services
    .flatMap(({ datacenter, instances }) =>
      instances.map(({ node, address }) => ({ datacenter, node, address })),
    )
    .filter((instance) => !own.has(placeOf(instance)));
  return [...groupBy(instances, placeOf).values()]
    .map(([place]): Place => {
      const isOutdated = catalogState(liveState, place.datacenter) !== 'current';
      const workloads = workloadsOf({ ...place, liveState, declared: [], isOutdated });
      return {
        ...place,
        host: place.node,
        reading: 'foreign',
        state: 'unknown',
        listing: undefined,
        workloads,
      };
    })
    .filter(({ workloads }) => workloads.length > 0);
}

function together(kind: 'hosts' | 'foreign', [first, ...others]: readonly Place[]): TableColumn[] {
  // A host's name cannot begin with an underscore.
  return first === undefined ? [] : [{ key: `_${kind}`, kind, places: [first, ...others] }];
}

export function columnsOf(hosts: readonly ReadHost[], liveState: LiveState): TableColumn[] {
  const places = placesOf(hosts, liveState);
  const own =
    places.length > MAX_HOST_COLUMNS
      ? together('hosts', places)
      : places.map((place): TableColumn => ({ key: place.host, kind: 'host', places: [place] }));
  return [...own, ...together('foreign', foreignPlaces(hosts, liveState))];
}

export const REGISTRAR_TEXT: Readonly<Record<RegistrarState, Message>> = {
  off: msg`No registrar`,
  running: msg`Registrar running`,
  lagging: msg`Registrar lagging`,
  stopped: msg`Registrar stopped`,
  missing: msg`Registrar missing`,
  unknown: msg`Registrar state unknown`,
};

/** Returns in a few words why a host needs attention; undefined if it does not. */
export function troubleOf({ reading, listing, state }: Place): Message | undefined {
  const isExplained = state !== 'up' && state !== 'unknown';
  if (reading === 'failed') return isExplained ? HOST_WORDS[state].text : msg`Unreadable`;
  if (listing === undefined) return undefined;
  const { registrar, problem, stale } = listing;
  if (registrar !== 'running' && registrar !== 'off') return REGISTRAR_TEXT[registrar];
  if (problem !== undefined) return msg`Partly read`;
  if (stale.length > 0)
    return plural(stale.length, msg`1 stale instance`, msg`${stale.length} stale instances`);
  // That another host could not be checked is the trouble of that host.
  return hasGateway(listing) ? msg`Check private ports` : undefined;
}
