/** What runs on a node, from the catalog, the problems, the document and its host's containers. Pure. */

import { groupBy } from '../../../group-by.js';
import type { LiveProblem, LiveServiceInstance, LiveState } from '../../../live/index.js';
import type { JudgedInstance } from '../../../live/names/types.js';
import { instanceHealth, withoutChecks } from '../../../live/service-health.js';
import { isUnread } from '../../../live/status.js';
import type { CrashedContainer } from '../../../live/types.js';
import { oncePer } from '../../../memo.js';
import type { PortReach } from '../../../probes/reach.js';
import type { DraftService } from '../../../topology/index.js';
import { type HostContainers, type ListedContainer, shownStatus } from './containers.js';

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

export type Crash = Omit<CrashedContainer, 'services'>;

/** An instance of a service, or a container that provides none. */
export interface Workload {
  /** Replicas have the same name, and the same image if they provide no service. */
  readonly name: string;
  readonly image?: string;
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
  readonly liveState: LiveState | null;
  readonly datacenter: string;
  readonly node: string;
  /** The services that the document gives the node. */
  readonly declared: readonly Pick<DraftService, 'id' | 'name'>[];
  readonly listing?: HostContainers | undefined;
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

const placeOf = (one: { readonly datacenter: string; readonly node?: string }): string =>
  `${one.datacenter}/${one.node}`;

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
      troubled.map((one) => ({ ...one, datacenter, service })),
    ),
    placeOf,
  ),
);
const problemsAt = oncePer((problems: LiveState['problems']) => groupBy(problems, placeOf));
const uncheckedIn = oncePer(withoutChecks);

/** Returns the state of an instance that does not pass. A verdict does not report one that a mute accepts. */
function troubledState({ standing, reported }: JudgedInstance): WorkloadState {
  if (standing === 'failing') return reported === undefined ? 'muted' : 'critical';
  if (standing === 'crashed') return reported === undefined ? 'muted' : 'crashed';
  if (standing === 'reaped') return reported === undefined ? 'muted' : 'gone';
  return standing;
}

/** A port that belongs to no service counts for each service of its container, so that a row is never more private than its container. */
function reachesOf(container: ListedContainer, service?: string): Partial<PortReach>[] {
  const { services, ports = [], portsUnknown } = container;
  const reached = services.filter(({ reach }) => reach !== undefined);
  return [
    ...reached.filter(({ id }) => id === service),
    ...ports.filter(({ port }) => !reached.some((one) => one.port === port)),
    ...(portsUnknown ? [{ reach: 'unknown' as const }] : []),
  ];
}

const crashOf = ({ id, name, state, crash }: ListedContainer): Crash => ({
  id,
  name,
  ...(crash && { exitCode: crash.exitCode }),
  ...((state === 'running' || state === 'restarting') && { restarting: true }),
});

/** The problems name a crash within seconds. One that is muted is only in its verdict and in the host's containers. */
function crashes(
  problems: readonly LiveProblem[],
  troubled: readonly Troubled[],
  containers: readonly ListedContainer[],
): Workload[] {
  const reported = problems.flatMap(({ container }) => container ?? []);
  const listed = containers.filter(({ crash }) => crash !== undefined);
  const judged = troubled.filter(({ standing }) => standing === 'crashed');
  const names = new Set([...reported, ...listed].map(({ name }) => name));
  for (const { container } of judged) if (container !== undefined) names.add(container);
  return [...names].flatMap((container): Workload[] => {
    const problem = reported.find(({ name }) => name === container);
    const seen = listed.find(({ name }) => name === container);
    const lost = judged.filter((one) => one.container === container);
    const crash = problem ?? (seen && crashOf(seen));
    const isProven = lost.length > 0 || (seen !== undefined && seen.crash?.cause !== 'unknown');
    const isMuted = problem === undefined && lost.length > 0 && lost.every((one) => !one.reported);
    const state = isMuted ? 'muted' : isProven ? 'crashed' : 'exited';
    const services = new Set([...(problem?.services ?? []), ...lost.map(({ service }) => service)]);
    // A container that keeps restarting has its ports between its crashes.
    const reaches = seen && [...seen.services, ...(seen.ports ?? [])].filter(({ reach }) => reach);
    const common = { state, container, crash, reaches, listed: seen } as const;
    return services.size === 0
      ? [{ ...common, name: seen ? groupName(seen) : container, isService: false }]
      : [...services].map((name) => ({ ...common, name, isService: true }));
  });
}

/** Compose's replicas share a row. */
const groupName = ({ name, project, composeService }: ListedContainer): string =>
  project === undefined || composeService === undefined ? name : `${project}-${composeService}`;

function withoutService(container: ListedContainer): Workload {
  const { name, image, state, refused, ports = [] } = container;
  return {
    name: groupName(container),
    listed: container,
    image,
    isService: false,
    state: refused ? 'unregistered' : state === 'running' ? 'running' : 'stopped',
    container: name,
    ports: ports.map(({ port }) => port),
    reaches: reachesOf(container),
  };
}

/** Returns what only the host's containers show. The catalog is newer, so an instance that it lacks is never healthy. */
function unregistered(containers: readonly ListedContainer[], known: ReadonlySet<string>): Workload[] {
  return containers.flatMap((container): Workload[] => {
    if (container.crash !== undefined) return [];
    if (container.services.length === 0) return container.own ? [] : [withoutService(container)];
    return container.services
      .filter(({ id }) => !known.has(id))
      .map((service) => {
        const status = shownStatus(service);
        return {
          name: service.name,
          isService: true,
          state: status === 'unregistered' || status === 'redeploying' ? status : 'unknown',
          container: container.name,
          listed: container,
          instance: service.id,
          reaches: reachesOf(container, service.id),
        };
      });
  });
}

const NONE: readonly never[] = [];

/** Returns the workloads of a node, without Raftyard's own containers. */
export function workloadsOf({
  liveState,
  datacenter,
  node,
  declared,
  listing,
  isOutdated,
}: Sources): Workload[] {
  const planned = (known?: ReadonlySet<string>): Workload[] =>
    declared
      .filter(({ id = '', name }) => name && !known?.has(id))
      .map(({ name = '' }) => ({ name, isService: true, state: known ? 'planned' : 'unknown' }));
  if (liveState === null) return planned();
  const place = placeOf({ datacenter, node });
  const registered: readonly Registered[] = registeredAt(liveState.services).get(place) ?? NONE;
  const troubled: readonly Troubled[] = troubledAt(liveState).get(place) ?? NONE;
  const problems = problemsAt(liveState.problems).get(place) ?? NONE;
  const crashed = crashes(problems, troubled, listing?.containers ?? NONE);
  const containers = (listing?.containers ?? NONE).filter(
    ({ name }) => !crashed.some(({ container }) => container === name),
  );
  const judged = new Map(troubled.map((one) => [one.id, one]));
  const owners = new Map(containers.flatMap((one) => one.services.map(({ id }) => [id, one] as const)));
  const isUnchecked = uncheckedIn(liveState).has(datacenter);
  const inCatalog = registered.flatMap(({ service, instance }): Workload[] => {
    const [verdict, owner] = [judged.get(instance.id), owners.get(instance.id)];
    if (verdict?.standing === 'crashed') return [];
    const isJudged = verdict !== undefined && verdict.standing !== 'reaped';
    const state = isUnchecked ? 'unknown' : isJudged ? troubledState(verdict) : instanceHealth(instance);
    const reaches = owner && reachesOf(owner, instance.id);
    return [
      {
        name: service,
        isService: true,
        state,
        container: owner?.name,
        listed: owner,
        instance: instance.id,
        reaches,
      },
    ];
  });
  const known = new Set([...registered.map(({ instance }) => instance.id), ...judged.keys()]);
  const gone = troubled
    .filter(({ standing, reported }) => standing === 'reaped' && reported !== undefined)
    .map(({ service }): Workload => ({ name: service, isService: true, state: 'gone' }));
  const all = [...crashed, ...inCatalog, ...gone, ...unregistered(containers, known), ...planned(known)];
  return all.map((workload) =>
    isOutdated && !isFailure(workload.state) ? { ...workload, state: 'unknown' } : workload,
  );
}
