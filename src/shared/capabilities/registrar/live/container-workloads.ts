/** Turns one container into workloads. Pure. */
import type { Condition, FailureState } from '../../../live/failure.js';
import type { PortReach } from '../../../probes/reach.js';
import { groupName } from '../../../values/group-name.js';
import type { ContainerService, ListedContainer } from './containers.js';
import { type Crash, OVERTAKEN, type ReportedCrash } from './crashes.js';
import type { Workload, WorkloadState } from './workload.js';

/** Returns the state of an instance at its agent: `none` instead of `passing` without a check, and why it is out of DNS on purpose. */
function agentStateOf({ status, checkCount, maintenance, redeploying }: ContainerService): WorkloadState {
  if (maintenance) return 'maintenance';
  if (redeploying) return 'redeploying';
  return status === 'passing' && checkCount === 0 ? 'none' : status;
}

/** Returns the state of an instance as its own host has it: by its agent, or else by Docker. */
export function stateOnHost({ services, state }: ListedContainer, instance: string): WorkloadState {
  const service = services.find(({ id }) => id === instance);
  if (service === undefined || state !== 'running') return 'unknown';
  const atAgent = agentStateOf(service);
  return atAgent === 'unknown' ? 'running' : atAgent;
}

/** A port that belongs to no service counts for each service of its container, so that a row is never more private than its container. */
export function reachesOf(container: ListedContainer, service?: string): Partial<PortReach>[] | undefined {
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
export const instancesOf = ({ services, defines }: ListedContainer) => defines ?? services;

type Judged = Pick<ListedContainer, 'state' | 'crash' | 'unhealthy'>;

function listedState({ state, crash }: Judged): FailureState {
  if (crash?.cause === 'network-lost') return 'cut-off';
  if (crash?.cause === 'start-failed' || crash?.cause === 'not-returned') return 'not-started';
  return state === 'running' || state === 'restarting' ? 'looping' : 'down';
}

export function conditionOf(listed: Judged): Condition {
  if (listed.crash !== undefined) return listedState(listed);
  if (listed.state !== 'running') return 'stopped';
  return listed.unhealthy ? 'unhealthy' : 'running';
}

function crashOf(listed: ListedContainer): Crash {
  const { id, name, crash } = listed;
  const state = listedState(listed);
  return { id, name, ...(crash && state !== 'cut-off' && { exitCode: crash.exitCode }), state };
}

/** Returns a workload for each service of a container that has crashed, or one for a worker. */
export function workloadsOfCrash(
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
  const instances = listed ? instancesOf(listed) : [];
  const services = new Set([
    ...reports.flatMap((report) => report.services),
    ...instances.map(({ name }) => name),
  ]);
  if (services.size === 0)
    return [{ ...common, name: listed ? groupName(listed) : (crash?.group ?? container), isService: false }];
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
 * @param isNewer the listing is newer than the catalog
 */
export function workloadsOfListed(
  listed: ListedContainer,
  known: ReadonlySet<string> | undefined,
  isNewer = false,
): Workload[] {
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
        if (isNewer) return ofInstance(service, stateOnHost(listed, service.id));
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

/** The states that a fault of a running container replaces. The others are worse, or say that nothing is known or expected. */
const WORKING: readonly WorkloadState[] = ['warning', 'none', 'running', 'passing'];

/**
 * Returns a workload with the fault of its running container, if that has one.
 * @param isMuted the document accepts that fault
 */
export function withRunningFault(workload: Workload, isMuted = false): Workload {
  const { unhealthy, recentCrash } = workload.listed ?? {};
  const fault = unhealthy ? 'unhealthy' : recentCrash && 'restarted';
  if (fault === undefined || !WORKING.includes(workload.state)) return workload;
  if (isMuted) return workload.isService ? workload : { ...workload, state: 'muted' };
  return { ...workload, state: fault };
}
