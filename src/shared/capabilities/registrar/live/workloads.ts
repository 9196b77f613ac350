/** Decides the state of everything that runs on a node, for the table, the cards, the side panel and `raftyard containers`. Pure. */

import { groupBy } from '../../../group-by.js';
import { stillRuns } from '../../../live/failure.js';
import type { LiveProblem, LiveServiceInstance, LiveState } from '../../../live/index.js';
import type { JudgedInstance } from '../../../live/names/types.js';
import { instanceHealth, withoutChecks } from '../../../live/service-health.js';
import { isUnread, LEADERLESS } from '../../../live/status.js';
import { oncePer } from '../../../memo.js';
import {
  instancesOf,
  reachesOf,
  stateOnHost,
  withRunningFault,
  workloadsOfCrash,
  workloadsOfListed,
} from './container-workloads.js';
import type { ListedContainer } from './containers.js';
import {
  OVERTAKEN,
  placeOf,
  type ReportedCrash,
  reconciled,
  reportedCrashes,
  type SeenContainers,
} from './crashes.js';
import { isFailure, type Workload, type WorkloadState } from './workload.js';

export * from './workload.js';

export interface Sources {
  /** Without it, a service has the state that its host's agent reports. */
  readonly liveState: LiveState | null;
  readonly datacenter: string;
  readonly node: string;
  /** The services that the document gives the node. */
  readonly declared: readonly { readonly id?: string | undefined; readonly name?: string | undefined }[];
  readonly listing?: SeenContainers | undefined;
  /** The catalog is not current; see {@link catalogState}. */
  readonly isOutdated?: boolean;
}

/** The live state keeps the last answers of a datacenter that cannot be read. */
const unreadIn = oncePer(
  (problems: readonly LiveProblem[]) =>
    new Set(
      problems.flatMap((problem) =>
        isUnread(problem) && problem.code !== 'access-limited' ? problem.datacenter : [],
      ),
    ),
);

/** Returns how far the live state's catalog of a datacenter can be trusted. */
export function catalogState(
  liveState: LiveState | null,
  datacenter: string,
  watching = true,
): 'current' | 'outdated' | 'unread' {
  if (liveState === null) return 'current';
  if (unreadIn(liveState.problems).has(datacenter)) return 'unread';
  const live = liveState.datacenters.find(({ name }) => name === datacenter);
  const isStale = !watching || (liveState.staleSince ?? live?.staleSince ?? null) !== null;
  // Without a leader, the catalog keeps the last results.
  return isStale || live?.leader === null ? 'outdated' : 'current';
}

const isLeaderless = ({ problems }: LiveState, name: string): boolean =>
  problems.some(({ code, datacenter }) => datacenter === name && LEADERLESS.has(code));

type Registered = { readonly service: string; readonly instance: LiveServiceInstance };
type Troubled = JudgedInstance & { readonly service: string };

// Each of thousands of cards searches among thousands of items.
const registeredAt = oncePer((services: LiveState['services']) =>
  groupBy(
    services.flatMap(({ datacenter, name, instances }) =>
      name === 'consul'
        ? []
        : instances.map((instance) => ({ datacenter, node: instance.node, service: name, instance })),
    ),
    placeOf,
  ),
);
const troubledAt = oncePer(({ verdicts = [] }: LiveState) =>
  groupBy(
    verdicts.flatMap(({ datacenter, service, troubled }) =>
      troubled.map((instance) => ({ ...instance, datacenter, service })),
    ),
    placeOf,
  ),
);
const redeploysAt = oncePer((problems: LiveState['problems']) =>
  groupBy(
    problems.filter(({ code }) => code === 'service-redeploying'),
    placeOf,
  ),
);
const runningFaultsAt = oncePer((problems: LiveState['problems']) =>
  groupBy(
    problems.filter(({ container }) => container !== undefined && stillRuns(container.state)),
    placeOf,
  ),
);
const uncheckedIn = oncePer(withoutChecks);

/** Returns the state of an instance in the catalog. A verdict does not report one that a mute accepts. */
function catalogStateOf(instance: LiveServiceInstance, verdict: JudgedInstance | undefined): WorkloadState {
  // These are about an instance that the catalog does not have.
  if (verdict === undefined || verdict.standing === 'reaped' || verdict.standing === 'crashed')
    return instanceHealth(instance);
  if (verdict.standing === 'failing') return verdict.reported === undefined ? 'muted' : 'critical';
  return verdict.standing;
}

const NONE: readonly never[] = [];

/** Returns the workloads of a container that was read without a live state. It has at least one. */
export const workloadsIn = (listed: ListedContainer): Workload[] =>
  listed.crash === undefined
    ? workloadsOfListed(listed, undefined).map((workload) => withRunningFault(workload))
    : workloadsOfCrash(listed.name, NONE, listed);

const isApplication = ({ own, services, crash }: ListedContainer): boolean =>
  own !== true || services.length > 0 || crash !== undefined;

/** What the live state and the listing say about one node, without what the newer of them has overtaken. */
interface NodeView {
  readonly registered: readonly Registered[];
  readonly troubled: readonly Troubled[];
  /** The crashes in the live state, by container name. */
  readonly reports: ReadonlyMap<string, readonly ReportedCrash[]>;
  readonly containers: readonly ListedContainer[];
  /** The containers that have crashed by either reading. */
  readonly crashedNames: ReadonlySet<string>;
  /** The other containers of applications. */
  readonly intact: readonly ListedContainer[];
  /** Those, by the IDs of their instances. */
  readonly owners: ReadonlyMap<string, ListedContainer>;
  /** The problems of containers that run. */
  readonly runningFaults: readonly LiveProblem[];
  readonly redeploys: readonly LiveProblem[];
  readonly isOutdated: boolean;
  /** The datacenter has no leader, so only the listing is current. */
  readonly isListingNewer: boolean;
  readonly hasChecks: boolean;
}

function viewOf(liveState: LiveState, sources: Sources): NodeView {
  const { datacenter, listing, isOutdated = false } = sources;
  const place = placeOf(sources);
  const registered: readonly Registered[] = registeredAt(liveState.services).get(place) ?? NONE;
  const { reported, containers } = reconciled(
    reportedCrashes(liveState).get(place) ?? NONE,
    listing,
    new Set(registered.map(({ instance }) => instance.id)),
  );
  const reports = groupBy(reported, ({ name }) => name);
  const crashedNames = new Set([
    ...reports.keys(),
    ...containers.flatMap(({ name, crash }) => (crash ? name : [])),
  ]);
  const intact = containers.filter(
    (container) => isApplication(container) && !crashedNames.has(container.name),
  );
  const owned = (container: ListedContainer) =>
    container.state === OVERTAKEN ? instancesOf(container) : container.services;
  return {
    registered,
    troubled: troubledAt(liveState).get(place) ?? NONE,
    reports,
    containers,
    crashedNames,
    intact,
    owners: new Map(
      intact.flatMap((container) => owned(container).map(({ id }) => [id, container] as const)),
    ),
    runningFaults: runningFaultsAt(liveState.problems).get(place) ?? NONE,
    redeploys: isOutdated ? NONE : (redeploysAt(liveState.problems).get(place) ?? NONE),
    isOutdated,
    isListingNewer: isOutdated && isLeaderless(liveState, datacenter) && listing !== undefined,
    hasChecks: !uncheckedIn(liveState).has(datacenter),
  };
}

function crashedContainers({ crashedNames, reports, containers }: NodeView): Workload[] {
  const byName = new Map(containers.map((container) => [container.name, container]));
  return [...crashedNames].flatMap((name) =>
    workloadsOfCrash(name, reports.get(name) ?? NONE, byName.get(name)),
  );
}

/** Returns the instances in the catalog, except those that a crashed container already stands for. */
function catalogInstances(view: NodeView, crashed: readonly Workload[]): Workload[] {
  const { registered, troubled, crashedNames, owners, isOutdated, isListingNewer, hasChecks } = view;
  const verdicts = new Map(troubled.map((instance) => [instance.id, instance]));
  // The catalog has a container that keeps restarting between its crashes.
  const belongsToCrash = (id: string): boolean =>
    crashedNames.has(verdicts.get(id)?.container ?? '') ||
    (!owners.has(id) && crashed.some(({ instance, crash }) => instance === id && crash?.state === 'looping'));
  return registered
    .filter(({ instance }) => !belongsToCrash(instance.id))
    .map(({ service, instance }): Workload => {
      const owner = owners.get(instance.id);
      const state = hasChecks ? catalogStateOf(instance, verdicts.get(instance.id)) : 'unknown';
      // Outdated data proves no health. A failure is still the last thing that is known.
      const inCatalog = isOutdated && !isFailure(state) ? 'unknown' : state;
      return {
        name: service,
        isService: true,
        state: isListingNewer && owner ? stateOnHost(owner, instance.id) : inCatalog,
        container: owner?.name,
        listed: owner,
        instance: instance.id,
        reaches: owner && reachesOf(owner, instance.id),
      };
    });
}

/** Returns the instances that failed until Consul removed them. */
const vanishedInstances = ({ troubled, owners }: NodeView): Workload[] =>
  troubled
    .filter(({ standing, reported }) => standing === 'reaped' && reported !== undefined)
    .map(({ service, id }) => {
      const owner = owners.get(id);
      return {
        name: service,
        isService: true,
        state: 'gone',
        container: owner?.name,
        listed: owner,
        instance: id,
      };
    });

/** Returns workers, stopped containers, and the instances that the catalog lacks. */
function containersOutsideCatalog(
  { intact, redeploys, isListingNewer }: NodeView,
  known: ReadonlySet<string>,
): Workload[] {
  // The catalog has a redeploy's claim before it loses the instances, whereas the listing learns of it seconds later.
  const isRedeploying = ({ name, isService, state }: Workload): boolean =>
    isService &&
    (state === 'unknown' || state === 'unregistered') &&
    redeploys.some(({ service }) => service?.toLowerCase() === name.toLowerCase());
  return intact
    .flatMap((container) => workloadsOfListed(container, known, isListingNewer))
    .map((workload) => (isRedeploying(workload) ? { ...workload, state: 'redeploying' } : workload));
}

/** Returns the workers that run with a fault, as the live state has them. */
const unlistedWorkers = ({ runningFaults }: NodeView): Workload[] =>
  runningFaults.flatMap(({ container }): Workload | [] => {
    if (container?.group === undefined || !stillRuns(container.state)) return [];
    const state = container.muted ? 'muted' : container.state;
    return { name: container.group, isService: false, state, container: container.name };
  });

const plannedServices = (
  { declared }: Sources,
  state: WorkloadState,
  known?: ReadonlySet<string>,
): Workload[] =>
  declared
    .filter(({ id = '', name }) => name && !known?.has(id))
    .map(({ name = '' }) => ({ name, isService: true, state }));

/**
 * Returns the workloads of a node, without Raftyard's own containers. Each comes from the first step that knows it:
 *
 *   the catalog has   the host has                    step                       workload
 *   nothing           api-1, exited with code 1       crashedContainers          api: crashed
 *   web, passing      web-1, running                  catalogInstances           web: passing
 *   db, passing       db-1, crashed 10 minutes ago    catalogInstances           db: restarted
 *   cache, reaped     nothing                         vanishedInstances          cache: gone
 *   nothing           mail-1, no label, unhealthy     containersOutsideCatalog   mail: unhealthy
 *   nothing           nothing; the document has ldap  plannedServices            ldap: planned
 */
export function workloadsOf(sources: Sources): Workload[] {
  const { liveState, listing } = sources;
  if (liveState === null) {
    const listed = (listing?.containers ?? NONE).filter(isApplication).flatMap(workloadsIn);
    return [...listed, ...plannedServices(sources, 'unknown')];
  }
  const view = viewOf(liveState, sources);
  const crashed = crashedContainers(view);
  const vanished = vanishedInstances(view);
  const known = new Set([
    ...view.registered.map(({ instance }) => instance.id),
    ...vanished.flatMap(({ instance }) => instance ?? []),
  ]);
  const isMuted = (workload: Workload): boolean =>
    view.runningFaults.some(({ container }) => container?.muted && container.name === workload.container);
  return [
    ...crashed,
    ...catalogInstances(view, crashed),
    ...vanished,
    ...(listing === undefined ? unlistedWorkers(view) : containersOutsideCatalog(view, known)),
    ...plannedServices(sources, view.isOutdated ? 'unknown' : 'planned', known),
  ].map((workload) => withRunningFault(workload, isMuted(workload)));
}

/** Returns the number of a cluster's containers that have crashed or are unhealthy. It needs no listing, but agrees with those that are given. */
export function crashCount(liveState: LiveState, listings: readonly SeenContainers[]): number {
  const listed = new Map(listings.map((listing) => [placeOf(listing), listing]));
  const suspects = [
    ...[...reportedCrashes(liveState).values(), ...runningFaultsAt(liveState.problems).values()].map(
      ([first]) => first,
    ),
    ...listings.filter(({ containers }) => containers.some(({ crash, unhealthy }) => crash ?? unhealthy)),
  ];
  const places = new Map(suspects.map((place) => [placeOf(place), place]));
  const failed = [...places].flatMap(([place, { datacenter, node = '' }]) =>
    workloadsOf({ liveState, datacenter, node, declared: NONE, listing: listed.get(place) })
      .filter(({ state }) => state === 'crashed' || state === 'exited' || state === 'unhealthy')
      .map(({ container }) => `${place}/${container}`),
  );
  return new Set(failed).size;
}
