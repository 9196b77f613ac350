/** Decides the state of everything that runs on a node, for the table, the cards, the side panel and `raftyard containers`. Pure. */
import { groupBy } from '../../../group-by.js';
import type { LiveProblem, LiveServiceInstance, LiveState } from '../../../live/index.js';
import type { JudgedInstance } from '../../../live/names/types.js';
import { instanceHealth, withoutChecks } from '../../../live/service-health.js';
import { isUnread } from '../../../live/status.js';
import { oncePer } from '../../../memo.js';
import type { PortReach } from '../../../probes/reach.js';
import { type ContainerService, groupName, type ListedContainer } from './containers.js';
import {
  type Crash,
  OVERTAKEN,
  placeOf,
  type ReportedCrash,
  reconciled,
  reportedCrashes,
  type SeenContainers,
} from './crashes.js';

/** `exited`: it ended with an error, but nothing proves a crash. `gone`: it failed, and then left the catalog. */
export const FAILURES = ['crashed', 'exited', 'critical', 'gone', 'unregistered'] as const;

/** Worst first. `none`: a service without a check. `running`: a container without a service. */
export const STATES = [
  ...FAILURES,
  'warning',
  'unknown',
  'muted',
  'maintenance',
  'redeploying',
  'waiting',
  'planned',
  'none',
  'running',
  'passing',
  'stopped',
] as const;
export type WorkloadState = (typeof STATES)[number];

export const isFailure = (state: WorkloadState): boolean => STATES.indexOf(state) < FAILURES.length;

type Stated = { readonly state: WorkloadState };

export const byState = (a: Stated, b: Stated): number => STATES.indexOf(a.state) - STATES.indexOf(b.state);

/** Returns the one that stands for several replicas, or for the services of a container. */
export const worstOf = <Item extends Stated>(all: readonly Item[]): Item | { readonly state: 'unknown' } =>
  all.toSorted(byState)[0] ?? { state: 'unknown' };

/** An instance of a service, or a container that provides none. */
export interface Workload {
  /** Its service, or else its Compose project and service, or else its container. Replicas have the same name. */
  readonly name: string;
  readonly isService: boolean;
  readonly state: WorkloadState;
  /** Its container's name, if that is known. */
  readonly container?: string | undefined;
  /** Its container, if that was read. */
  readonly listed?: ListedContainer | undefined;
  /** The ID of its service instance. */
  readonly instance?: string | undefined;
  /** The published ports of a container without a service. */
  readonly ports?: readonly number[];
  /** One for each port; absent if its container was not read. */
  readonly reaches?: readonly Partial<PortReach>[] | undefined;
  readonly crash?: Crash | undefined;
}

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
const uncheckedIn = oncePer(withoutChecks);

/** Returns the state of an instance in the catalog. A verdict does not report one that a mute accepts. */
function catalogStateOf(instance: LiveServiceInstance, verdict: JudgedInstance | undefined): WorkloadState {
  // These are about an instance that the catalog does not have.
  if (verdict === undefined || verdict.standing === 'reaped' || verdict.standing === 'crashed')
    return instanceHealth(instance);
  if (verdict.standing === 'failing') return verdict.reported === undefined ? 'muted' : 'critical';
  return verdict.standing;
}

/** Returns the state of an instance at its agent: `none` instead of `passing` without a check, and why it is out of DNS on purpose. */
function agentStateOf({ status, checkCount, maintenance, redeploying }: ContainerService): WorkloadState {
  if (maintenance) return 'maintenance';
  if (redeploying) return 'redeploying';
  return status === 'passing' && checkCount === 0 ? 'none' : status;
}

/** A port that belongs to no service counts for each service of its container, so that a row is never more private than its container. */
function reachesOf(container: ListedContainer, service?: string): Partial<PortReach>[] | undefined {
  const { state, services, ports = [], portsUnknown } = container;
  if (state === OVERTAKEN) return undefined;
  const reached = services.filter(({ reach }) => reach !== undefined);
  return [
    ...reached.filter(({ id }) => id === service),
    ...ports.filter(({ port }) => !reached.some((other) => other.port === port)),
    ...(portsUnknown ? [{ reach: 'unknown' as const }] : []),
  ];
}

/** Returns the instances that a container provides, or would provide if it ran. */
const instancesOf = ({ services, defines }: ListedContainer) => defines ?? services;

const crashOf = ({ id, name, state, crash }: ListedContainer): Crash => ({
  id,
  name,
  ...(crash && { exitCode: crash.exitCode }),
  ...((state === 'running' || state === 'restarting') && { restarting: true }),
});

function ofCrash(
  container: string,
  reports: readonly ReportedCrash[],
  listed: ListedContainer | undefined,
): Workload[] {
  const crash = reports.find((report) => report.crash)?.crash ?? (listed && crashOf(listed));
  const hasListedProof = listed?.crash !== undefined && listed.crash.cause !== 'unknown';
  const isProven = hasListedProof || reports.some((report) => report.isProven);
  const isMuted = reports.length > 0 && reports.every((report) => report.isMuted);
  const state = isMuted ? 'muted' : isProven ? 'crashed' : 'exited';
  // A container that keeps restarting has its ports between its crashes.
  const reaches = listed && [...listed.services, ...(listed.ports ?? [])].filter(({ reach }) => reach);
  const common = { state, container, crash, reaches, listed } as const;
  const instances = listed ? instancesOf(listed) : NONE;
  const services = new Set([
    ...reports.flatMap((report) => report.services),
    ...instances.map(({ name }) => name),
  ]);
  if (services.size === 0)
    return [
      { ...common, name: listed ? groupName(listed) : (reports[0]?.group ?? container), isService: false },
    ];
  return [...services].map((name) => ({
    ...common,
    name,
    isService: true,
    instance: instances.find((instance) => instance.name === name)?.id,
  }));
}

/**
 * Returns what only a container's listing shows.
 * @param known the instances that the live state has; undefined without one
 */
function ofListed(listed: ListedContainer, known: ReadonlySet<string> | undefined): Workload[] {
  const { name: container, state, services, defines = [], refused, ports = [] } = listed;
  const idle = state === OVERTAKEN ? 'unknown' : 'stopped';
  const ofInstance = ({ id, name }: (typeof defines)[number], state: WorkloadState): Workload => ({
    name,
    isService: true,
    state,
    container,
    listed,
    instance: id,
    reaches: reachesOf(listed, id),
  });
  if (defines.length > 0)
    return defines
      .filter(({ id }) => state !== OVERTAKEN || !known?.has(id))
      .map((instance) => ofInstance(instance, idle));
  if (services.length > 0)
    return services
      .filter(({ id }) => !known?.has(id))
      .map((service) => {
        const atAgent = agentStateOf(service);
        // The catalog is newer, so an instance that it lacks is never healthy.
        const holds = known === undefined || atAgent === 'unregistered' || atAgent === 'redeploying';
        return ofInstance(service, holds ? atAgent : 'unknown');
      });
  return [
    {
      name: groupName(listed),
      isService: false,
      state: refused ? 'unregistered' : state === 'running' ? 'running' : idle,
      container,
      listed,
      ports: ports.map(({ port }) => port),
      reaches: reachesOf(listed),
    },
  ];
}

const NONE: readonly never[] = [];

/** Returns the workloads of a container that was read without a live state. It has at least one. */
export const workloadsIn = (listed: ListedContainer): Workload[] =>
  listed.crash === undefined ? ofListed(listed, undefined) : ofCrash(listed.name, NONE, listed);

const isApplication = ({ own, services, crash }: ListedContainer): boolean =>
  own !== true || services.length > 0 || crash !== undefined;

/** Returns the workloads of a node, without Raftyard's own containers. */
export function workloadsOf(sources: Sources): Workload[] {
  const { liveState, datacenter, declared, listing, isOutdated = false } = sources;
  const planned = (state: WorkloadState, known?: ReadonlySet<string>): Workload[] =>
    declared
      .filter(({ id = '', name }) => name && !known?.has(id))
      .map(({ name = '' }) => ({ name, isService: true, state }));
  if (liveState === null)
    return [
      ...(listing?.containers ?? NONE).filter(isApplication).flatMap(workloadsIn),
      ...planned('unknown'),
    ];

  const place = placeOf(sources);
  const registered: readonly Registered[] = registeredAt(liveState.services).get(place) ?? NONE;
  const troubled: readonly Troubled[] = troubledAt(liveState).get(place) ?? NONE;
  const registeredIds = new Set(registered.map(({ instance }) => instance.id));
  const { reported, containers } = reconciled(
    reportedCrashes(liveState).get(place) ?? NONE,
    listing,
    registeredIds,
  );

  const reports = groupBy(reported, ({ name }) => name);
  const byName = new Map(containers.map((container) => [container.name, container]));
  const crashedNames = new Set([
    ...reports.keys(),
    ...containers.flatMap(({ name, crash }) => (crash ? name : [])),
  ]);
  const crashed = [...crashedNames].flatMap((name) =>
    ofCrash(name, reports.get(name) ?? NONE, byName.get(name)),
  );
  const others = containers.filter(
    (container) => isApplication(container) && !crashedNames.has(container.name),
  );

  const owners = new Map(
    others.flatMap((container) =>
      (container.state === OVERTAKEN ? instancesOf(container) : container.services).map(
        ({ id }) => [id, container] as const,
      ),
    ),
  );
  const verdicts = new Map(troubled.map((instance) => [instance.id, instance]));
  // The catalog has a container that keeps restarting between its crashes.
  const belongsToCrash = (id: string): boolean =>
    crashedNames.has(verdicts.get(id)?.container ?? '') ||
    (!owners.has(id) && crashed.some(({ instance, crash }) => instance === id && crash?.restarting));
  const isUnchecked = uncheckedIn(liveState).has(datacenter);
  const inCatalog = registered
    .filter(({ instance }) => !belongsToCrash(instance.id))
    .map(({ service, instance }): Workload => {
      const owner = owners.get(instance.id);
      const state = isUnchecked ? 'unknown' : catalogStateOf(instance, verdicts.get(instance.id));
      return {
        name: service,
        isService: true,
        // Outdated data proves no health. A failure is still the last thing that is known.
        state: isOutdated && !isFailure(state) ? 'unknown' : state,
        container: owner?.name,
        listed: owner,
        instance: instance.id,
        reaches: owner && reachesOf(owner, instance.id),
      };
    });

  const reaped = troubled.filter(({ standing, reported }) => standing === 'reaped' && reported !== undefined);
  const gone = reaped.map(({ service, id }): Workload => {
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
  // The catalog has a redeploy's claim before it loses the instances, whereas the listing learns of it seconds later.
  const claims = isOutdated ? NONE : (redeploysAt(liveState.problems).get(place) ?? NONE);
  const duringRedeploy = (workload: Workload): Workload => {
    const isMissing =
      workload.isService && (workload.state === 'unknown' || workload.state === 'unregistered');
    const isClaimed = claims.some(({ service }) => service?.toLowerCase() === workload.name.toLowerCase());
    return isMissing && isClaimed ? { ...workload, state: 'redeploying' } : workload;
  };
  const known = new Set([...registeredIds, ...reaped.map(({ id }) => id)]);
  return [
    ...crashed,
    ...inCatalog,
    ...gone,
    ...others.flatMap((container) => ofListed(container, known)).map(duringRedeploy),
    ...planned(isOutdated ? 'unknown' : 'planned', known),
  ];
}

/** Returns the number of a cluster's containers that have crashed. It needs no listing, but agrees with those that are given. */
export function crashCount(liveState: LiveState, listings: readonly SeenContainers[]): number {
  const listed = new Map(listings.map((listing) => [placeOf(listing), listing]));
  const reported = [...reportedCrashes(liveState).values()].map(([first]) => first);
  const withCrash = listings.filter(({ containers }) => containers.some(({ crash }) => crash));
  const places = new Map([...reported, ...withCrash].map((place) => [placeOf(place), place]));
  const crashed = [...places].flatMap(([place, { datacenter, node = '' }]) =>
    workloadsOf({ liveState, datacenter, node, declared: NONE, listing: listed.get(place) })
      .filter(({ state }) => state === 'crashed' || state === 'exited')
      .map(({ container }) => `${place}/${container}`),
  );
  return new Set(crashed).size;
}
