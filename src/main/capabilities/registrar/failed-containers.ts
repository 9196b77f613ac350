/** Finds a host's containers that have failed or cannot be registered. */
import type Docker from 'dockerode';
import { REGISTRAR_LABEL } from '../../../shared/capabilities/registrar/desired/paths.js';
import { asRunning } from '../../../shared/capabilities/registrar/labels/as-running.js';
import { crashIn } from '../../../shared/capabilities/registrar/labels/exits.js';
import { readSettings } from '../../../shared/capabilities/registrar/labels/labels.js';
import { mapContainers } from '../../../shared/capabilities/registrar/labels/mapping.js';
import { reasonMessage, reasonSeverity } from '../../../shared/capabilities/registrar/labels/messages.js';
import { sharedNetwork } from '../../../shared/capabilities/registrar/labels/ports.js';
import type { RegistrarStatus } from '../../../shared/capabilities/registrar/labels/status.js';
import type { ContainerMapping, Reason } from '../../../shared/capabilities/registrar/labels/types.js';
import { OWN_LABELS } from '../../../shared/desired/own-containers.js';
import { mayBeWorker } from '../../../shared/desired/workers.js';
import { stillRuns } from '../../../shared/live/failure.js';
import { nameTags } from '../../../shared/live/names/verdict.js';
import type { FailedContainer } from '../../../shared/live/survey.js';
import type { CrashedWorker } from '../../../shared/live/types.js';
import { type Message, msg } from '../../../shared/text/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import { defined } from '../../../shared/values/defined.js';
import { groupName } from '../../../shared/values/group-name.js';
import type { NodeLocation } from '../../engine/agents/servers.js';
import type { HostConnection } from '../../host/types.js';
import type { LabeledContainers } from '../contract.js';
import { inspectContainers } from './containers.js';
import {
  composeNames,
  type Failure,
  failureOf,
  failureText,
  isWorker,
  recentCrash,
  uptimeMs,
} from './crashes.js';
import { lastStatus } from './health.js';
import { isMissedByCallers } from './missed-callers.js';

/** Docker too counts a start as successful after this time. */
const STARTED_MS = 10_000;
/** A host may keep thousands of containers that ended long ago. */
const MAX_SUSPECTS = 100;

/** Docker's list has a container's labels, but not its variables. */
function mayBeService({ registerContainers }: Topology, { Labels }: Docker.ContainerInfo): boolean {
  const keys = Object.keys(Labels ?? {});
  if (keys.some((key) => key.startsWith('SERVICE_'))) return true;
  return registerContainers?.variables !== false && !keys.some((key) => OWN_LABELS.includes(key));
}

const isIdleWorker = ({ Labels, State }: Docker.ContainerInfo): boolean =>
  State !== 'running' && mayBeWorker(Labels);

/** Docker's list has the health and the uptime only in words. */
const isUnhealthyWorker = ({ Labels, Status }: Docker.ContainerInfo): boolean =>
  /\(unhealthy\)/.test(Status) && mayBeWorker(Labels);

const hasJustStarted = ({ Labels, Status }: Docker.ContainerInfo): boolean =>
  /^Up .*second/.test(Status) && mayBeWorker(Labels);

const hasStartedThisHour = ({ Labels, Status }: Docker.ContainerInfo): boolean =>
  /^Up .*minute/.test(Status) && mayBeWorker(Labels);

/** Docker gives a start that failed an exit code, so only a shutdown can be the fault of a container that has ended with 0. */
const hasFinished = ({ Id, Status }: Docker.ContainerInfo, status: RegistrarStatus | undefined): boolean =>
  /^Exited \(0\)/.test(Status) && status?.exits?.[Id]?.shutdown === undefined;

/** Returns the containers that may be failed workers: first those that fail now, then the latest unasked exits, and then the others. */
function suspectsAmong(
  listed: readonly Docker.ContainerInfo[],
  status: RegistrarStatus | undefined,
): Docker.ContainerInfo[] {
  // One that keeps restarting runs between its crashes, and the registrar may not have recorded the last one yet.
  const mayHaveRestarted = (container: Docker.ContainerInfo): boolean =>
    hasJustStarted(container) ||
    (hasStartedThisHour(container) && recentCrash(container.Id, status) !== undefined);
  const urgencyOf = (container: Docker.ContainerInfo): number => {
    if (container.State === 'restarting' || isUnhealthyWorker(container)) return Number.MAX_SAFE_INTEGER;
    if (hasFinished(container, status)) return -1;
    const exit = status?.exits?.[container.Id];
    return (exit?.shutdown ? exit : crashIn(exit))?.at ?? 0;
  };
  return listed
    .filter(
      (container) => isIdleWorker(container) || isUnhealthyWorker(container) || mayHaveRestarted(container),
    )
    .sort((a, b) => urgencyOf(b) - urgencyOf(a));
}

/** Returns the containers that share a network, and those whose networks they share. */
function sharingAmong(listed: readonly Docker.ContainerInfo[]): Docker.ContainerInfo[] {
  const ownerOf = ({ Id, HostConfig }: Docker.ContainerInfo) => sharedNetwork({ Id, Name: '', HostConfig });
  const owners = listed.flatMap((container) => ownerOf(container) ?? []);
  const isOwner = ({ Id, Names }: Docker.ContainerInfo): boolean =>
    owners.some((owner) => Id.startsWith(owner) || Names.includes(`/${owner}`));
  return listed.filter((container) => ownerOf(container) !== undefined || isOwner(container));
}

/** Returns the states of the registrar, of the containers that it may register, and of the workers that may have failed. */
export const containersPulse = (topology: Topology, listed: readonly Docker.ContainerInfo[]): string =>
  listed
    .filter(
      (container) =>
        container.Labels?.[REGISTRAR_LABEL] === topology.id ||
        mayBeService(topology, container) ||
        isIdleWorker(container) ||
        isUnhealthyWorker(container) ||
        hasJustStarted(container),
    )
    // Docker restarts a container too quickly for its state to show that.
    .map((container) => [
      container.Id,
      container.State,
      isUnhealthyWorker(container),
      hasJustStarted(container),
    ])
    .join();

const preventsRegistration = (reason: Reason): boolean =>
  reasonSeverity(reason) === 'error' && reason.code !== 'removal-refused';

const imageOf = (container: Docker.ContainerInspectInfo | undefined) =>
  defined({ image: container?.Config.Image });

/** @param written the names of services in its labels */
function unregisteredService(
  { id, name, services, reasons }: ContainerMapping,
  status: RegistrarStatus | undefined,
  subject: Message,
  written: readonly string[],
): FailedContainer[] {
  const reason = [...reasons, ...(status?.containers[id] ?? [])].find(preventsRegistration);
  if (reason === undefined) return [];
  const message =
    services.length > 0 && reasons.includes(reason)
      ? msg`${subject} is only partly registered. ${reasonMessage(reason)}`
      : msg`${subject} cannot be registered. ${reasonMessage(reason)}`;
  return [{ name, kind: 'unregistered', message, services: written, instances: [] }];
}

/** Returns what the survey stores of every failure. */
function stored({ id, name }: ContainerMapping, failure: Failure, subject: Message) {
  const { state, cause, exitCode, endedAt } = failure;
  const hasExited = cause !== undefined && state !== 'cut-off';
  return {
    id,
    name,
    state,
    message: failureText(subject, failure),
    ...(hasExited && { exitCode }),
    ...defined({ endedAt }),
  };
}

/** @throws Docker's errors, and those of the connection */
export async function failedContainers(
  topology: Topology,
  { name: node, host, datacenter }: NodeLocation,
  connection: HostConnection,
  listed: readonly Docker.ContainerInfo[],
): Promise<LabeledContainers> {
  const others = listed.filter((container) => !mayBeService(topology, container));
  const needsExits = others.length > MAX_SUSPECTS || others.some(hasStartedThisHour);
  const earlierStatus = needsExits ? await lastStatus(topology, connection) : undefined;
  const suspects = suspectsAmong(others, earlierStatus);
  const chosen = new Set([...suspects.slice(0, MAX_SUSPECTS), ...sharingAmong(listed)]);
  const candidates = listed.filter((container) => mayBeService(topology, container) || chosen.has(container));
  if (candidates.length === 0) return { failed: [], started: [], crashedWorkers: [] };
  const dependsOnOthers = candidates.some(
    (container) =>
      mayBeService(topology, container) && /^(host$|container:)/.test(container.HostConfig.NetworkMode),
  );
  const { all, inspected, options, mappings, agent } = await inspectContainers(
    topology,
    node,
    connection,
    [],
    dependsOnOthers ? listed : candidates,
  );
  // The registrar records an exit a moment after Docker, so its file is read last.
  const status = await lastStatus(topology, connection);
  const facts = { status, agent, inspected };
  const subjectOf = (name: string): Message => msg`container ${name} on ${host}`;
  const failed = mappings.flatMap((mapping, index): FailedContainer[] => {
    const [run, container] = [all[index], inspected[index]];
    if (run === undefined || container === undefined || isWorker(mapping, run, agent)) return [];
    const subject = subjectOf(mapping.name);
    const written = readSettings(container, options).flatMap(
      (one) => (one.name === 'name' && one.value) || [],
    );
    const failure = failureOf(mapping, run, facts);
    const unregistered = run.State.Running ? unregisteredService(mapping, status, subject, written) : [];
    if (failure === undefined) return unregistered;
    const namesOf = (services: ContainerMapping['services']): string[] => [
      ...new Set(services.length > 0 ? services.map(({ Name }) => Name) : written),
    ];
    const common = stored(mapping, failure, subject);
    if (stillRuns(failure.state))
      return [
        { ...common, kind: 'restarted', services: namesOf(mapping.services), instances: [] },
        ...unregistered,
      ];
    const own = mapContainers([asRunning(container)], options).flatMap(({ services }) => services);
    const hasStarted = run.State.Status === 'running' && uptimeMs(run, status) >= STARTED_MS;
    // A successor may have taken over its IDs.
    const served = mappings.flatMap((one) =>
      one !== mapping || hasStarted ? one.services.map(({ ID }) => ID) : [],
    );
    const lost = own.filter(({ ID }) => !served.includes(ID));
    return [
      {
        ...common,
        kind: failure.cause === 'unknown' ? 'exit' : 'crash',
        ...imageOf(run),
        services: namesOf(own),
        instances: lost.map(({ ID }) => ID),
        ...(own.length > 0 && {
          provides: lost.map(({ ID, Name, Tags }) => ({ id: ID, service: Name, tags: nameTags(Tags) })),
        }),
      },
    ];
  });
  const crashed = new Set(failed.flatMap(({ kind, name }) => (kind === 'crash' ? name : [])));
  const started = mappings.flatMap(({ name, services }, index) => {
    const run = all[index];
    const at = Date.parse(run?.State.StartedAt ?? '');
    const origin = { ...imageOf(run), ...defined({ project: run && composeNames(run).project }) };
    return at > 0 && !crashed.has(name)
      ? services.map(({ ID, Name }) => ({ id: ID, service: Name, at, ...origin }))
      : [];
  });
  const crashedWorkers = mappings.flatMap((mapping, index): CrashedWorker | [] => {
    const [run, { name }] = [all[index], mapping];
    const failure = run && isWorker(mapping, run, agent) ? failureOf(mapping, run, facts) : undefined;
    if (run === undefined || failure === undefined) return [];
    const group = groupName({ name, ...composeNames(run) });
    return {
      datacenter,
      node,
      group,
      ...stored(mapping, failure, subjectOf(name)),
      ...(isMissedByCallers(run, listed, status) && { publishes: true }),
    };
  });
  const uninspected = (dependsOnOthers ? [] : suspects)
    .filter((container) => !chosen.has(container) && !hasFinished(container, earlierStatus))
    .map(({ Id }) => Id);
  return { failed, started, crashedWorkers, ...(uninspected.length > 0 && { uninspected }) };
}
