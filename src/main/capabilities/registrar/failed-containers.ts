/** Finds a host's containers that have failed or cannot be registered. */
import type Docker from 'dockerode';
import { REGISTRAR_LABEL } from '../../../shared/capabilities/registrar/desired/paths.js';
import { asRunning } from '../../../shared/capabilities/registrar/labels/as-running.js';
import { readSettings } from '../../../shared/capabilities/registrar/labels/labels.js';
import { mapContainers } from '../../../shared/capabilities/registrar/labels/mapping.js';
import { reasonMessage, reasonSeverity } from '../../../shared/capabilities/registrar/labels/messages.js';
import type { RegistrarStatus } from '../../../shared/capabilities/registrar/labels/status.js';
import type { ContainerMapping, Reason } from '../../../shared/capabilities/registrar/labels/types.js';
import { type ContainerCrash, groupName } from '../../../shared/capabilities/registrar/live/containers.js';
import { OWN_LABELS } from '../../../shared/desired/own-containers.js';
import { nameTags } from '../../../shared/live/names/verdict.js';
import type { FailedContainer } from '../../../shared/live/survey.js';
import type { CrashedWorker } from '../../../shared/live/types.js';
import { type Message, msg } from '../../../shared/text/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import { defined } from '../../../shared/values/defined.js';
import type { NodeLocation } from '../../engine/agents/servers.js';
import type { HostConnection } from '../../host/types.js';
import type { LabeledContainers } from '../contract.js';
import { inspectContainers } from './containers.js';
import { composeNames, crashOf, crashText, isWorker, mayBeWorker, uptimeMs } from './crashes.js';
import { lastStatus } from './health.js';
import { type RunningFaults, recentExit, runningFaults, runningFaultText } from './running-faults.js';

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

/** Returns the containers that may be failed workers. Docker lists the newest first; those that ended without an error come last. */
function suspectsAmong(
  listed: readonly Docker.ContainerInfo[],
  status: RegistrarStatus | undefined,
): Docker.ContainerInfo[] {
  // One that keeps restarting runs between its crashes, and the registrar may not have recorded the last one yet.
  const mayHaveRestarted = (container: Docker.ContainerInfo): boolean =>
    hasJustStarted(container) ||
    (hasStartedThisHour(container) && recentExit(container.Id, status) !== undefined);
  const hasFinished = ({ Status }: Docker.ContainerInfo): boolean => /^Exited \(0\)/.test(Status);
  return listed
    .filter(
      (container) => isIdleWorker(container) || isUnhealthyWorker(container) || mayHaveRestarted(container),
    )
    .sort((a, b) => Number(hasFinished(a)) - Number(hasFinished(b)))
    .slice(0, MAX_SUSPECTS);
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

/** Returns when a container crashed; 0 if that is unknown. Docker does not record when a later start failed, as after a reboot. */
function endOf({ State, Created }: Docker.ContainerInspectInfo, { cause }: ContainerCrash): number {
  if (cause !== 'start-failed') return Date.parse(State.FinishedAt);
  return State.Status === 'created' ? Date.parse(Created) : 0;
}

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

/** @param written the names of services in its labels */
function restartedService(
  { id, name, services }: ContainerMapping,
  faults: RunningFaults,
  subject: Message,
  written: readonly string[],
): FailedContainer[] {
  const message = runningFaultText(subject, faults);
  if (faults.recentCrash === undefined || message === undefined) return [];
  const { exitCode, endedAt } = faults.recentCrash;
  const names = new Set(services.length > 0 ? services.map(({ Name }) => Name) : written);
  return [{ name, id, kind: 'restarted', message, exitCode, endedAt, services: [...names], instances: [] }];
}

type WorkerFailure = Omit<CrashedWorker, 'datacenter' | 'node' | 'id' | 'name' | 'group'>;

function crashedWorker(
  run: Docker.ContainerInspectInfo,
  crash: ContainerCrash,
  subject: Message,
): WorkerFailure {
  const endedAt = endOf(run, crash);
  return {
    message: crashText(subject, crash),
    exitCode: crash.exitCode,
    ...(run.State.Running && { restarting: true }),
    ...(crash.cause === 'start-failed' && { notStarted: true }),
    ...(endedAt > 0 && { endedAt }),
  };
}

function faultyWorker(faults: RunningFaults, subject: Message): WorkerFailure | undefined {
  const message = runningFaultText(subject, faults);
  const { exitCode, endedAt } = faults.recentCrash ?? {};
  const running = faults.unhealthy ? 'unhealthy' : 'restarted';
  return message && { message, running, ...defined({ exitCode, endedAt }) };
}

/** @throws Docker's errors, and those of the connection */
export async function failedContainers(
  topology: Topology,
  { name: node, host, datacenter }: NodeLocation,
  connection: HostConnection,
  listed: readonly Docker.ContainerInfo[],
): Promise<LabeledContainers> {
  const mayHideCrash = (container: Docker.ContainerInfo): boolean =>
    hasStartedThisHour(container) && !mayBeService(topology, container);
  const earlierStatus = listed.some(mayHideCrash) ? await lastStatus(topology, connection) : undefined;
  const suspects = new Set(suspectsAmong(listed, earlierStatus));
  const candidates = listed.filter(
    (container) => mayBeService(topology, container) || suspects.has(container),
  );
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
  const subjectOf = (name: string): Message => msg`container ${name} on ${host}`;
  const failed = mappings.flatMap((mapping, index): FailedContainer[] => {
    const [run, container, { id, name }] = [all[index], inspected[index], mapping];
    if (run === undefined || container === undefined || isWorker(mapping, run, agent)) return [];
    const subject = subjectOf(name);
    const written = readSettings(container, options).flatMap(
      (one) => (one.name === 'name' && one.value) || [],
    );
    const crash = crashOf(mapping, run, status, agent);
    if (crash === undefined)
      return [
        ...restartedService(mapping, runningFaults(mapping, run, status, agent), subject, written),
        ...(run.State.Running ? unregisteredService(mapping, status, subject, written) : []),
      ];
    const own = mapContainers([asRunning(container)], options).flatMap(({ services }) => services);
    const hasStarted = run.State.Status === 'running' && uptimeMs(run, status) >= STARTED_MS;
    // A successor may have taken over its IDs.
    const served = mappings.flatMap((one) =>
      one !== mapping || hasStarted ? one.services.map(({ ID }) => ID) : [],
    );
    const lost = own.filter(({ ID }) => !served.includes(ID));
    const endedAt = endOf(run, crash);
    return [
      {
        name,
        id,
        exitCode: crash.exitCode,
        ...(run.State.Running && { restarting: true }),
        kind: crash.cause === 'unknown' ? 'exit' : 'crash',
        ...(crash.cause === 'start-failed' && { notStarted: true }),
        message: crashText(subject, crash),
        ...imageOf(run),
        services: [...new Set(own.length > 0 ? own.map(({ Name }) => Name) : written)],
        instances: lost.map(({ ID }) => ID),
        ...(own.length > 0 && {
          provides: lost.map(({ ID, Name, Tags }) => ({ id: ID, service: Name, tags: nameTags(Tags) })),
        }),
        ...(endedAt > 0 && { endedAt }),
      },
    ];
  });
  const crashed = new Set(failed.flatMap(({ kind, name }) => (kind === 'crash' ? name : [])));
  const started = mappings.flatMap(({ name, services }, index) => {
    const at = Date.parse(all[index]?.State.StartedAt ?? '');
    return at > 0 && !crashed.has(name)
      ? services.map(({ ID, Name }) => ({ id: ID, service: Name, at, ...imageOf(all[index]) }))
      : [];
  });
  const crashedWorkers = mappings.flatMap((mapping, index): CrashedWorker | [] => {
    const [run, { id, name }] = [all[index], mapping];
    if (run === undefined || !isWorker(mapping, run, agent)) return [];
    const crash = crashOf(mapping, run, status, agent);
    const failure =
      crash === undefined
        ? faultyWorker(runningFaults(mapping, run, status, agent), subjectOf(name))
        : crashedWorker(run, crash, subjectOf(name));
    if (failure === undefined) return [];
    return { datacenter, node, id, name, group: groupName({ name, ...composeNames(run) }), ...failure };
  });
  return { failed, started, crashedWorkers };
}
