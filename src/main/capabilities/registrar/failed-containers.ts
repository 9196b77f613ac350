/** Finds a host's labeled containers that crashed or cannot be registered. */
import type Docker from 'dockerode';
import { REGISTRAR_LABEL } from '../../../shared/capabilities/registrar/desired/paths.js';
import { asRunning } from '../../../shared/capabilities/registrar/labels/as-running.js';
import { readSettings } from '../../../shared/capabilities/registrar/labels/labels.js';
import { mapContainers } from '../../../shared/capabilities/registrar/labels/mapping.js';
import { reasonMessage, reasonSeverity } from '../../../shared/capabilities/registrar/labels/messages.js';
import type { Reason } from '../../../shared/capabilities/registrar/labels/types.js';
import type { ContainerCrash } from '../../../shared/capabilities/registrar/live/containers.js';
import { OWN_LABELS } from '../../../shared/desired/own-containers.js';
import { nameTags } from '../../../shared/live/names/verdict.js';
import type { FailedContainer } from '../../../shared/live/survey.js';
import { msg } from '../../../shared/text/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import type { NodeLocation } from '../../engine/agents/servers.js';
import type { HostConnection } from '../../host/types.js';
import type { LabeledContainers } from '../contract.js';
import { inspectContainers } from './containers.js';
import { crashOf, crashText, uptimeMs } from './crashes.js';
import { lastStatus } from './health.js';

/** Docker too counts a start as successful after this time. */
const STARTED_MS = 10_000;

/** Docker's list has a container's labels, but not its variables. */
function mayBeService({ registerContainers }: Topology, { Labels }: Docker.ContainerInfo): boolean {
  const keys = Object.keys(Labels ?? {});
  if (keys.some((key) => key.startsWith('SERVICE_'))) return true;
  return registerContainers?.variables !== false && !keys.some((key) => OWN_LABELS.includes(key));
}

/** Returns the states of the registrar and of the containers that it may register. */
export const containersPulse = (topology: Topology, listed: readonly Docker.ContainerInfo[]): string =>
  listed
    .filter((one) => one.Labels?.[REGISTRAR_LABEL] === topology.id || mayBeService(topology, one))
    .map(({ Id, State }) => `${Id} ${State}`)
    .join();

const preventsRegistration = (reason: Reason): boolean =>
  reasonSeverity(reason) === 'error' && reason.code !== 'removal-refused';

/** Returns when a container crashed; 0 if that is unknown. Docker does not record when a later start failed, as after a reboot. */
function endOf({ State, Created }: Docker.ContainerInspectInfo, { cause }: ContainerCrash): number {
  if (cause !== 'start-failed') return Date.parse(State.FinishedAt);
  return State.Status === 'created' ? Date.parse(Created) : 0;
}

/** @throws Docker's errors, and those of the connection */
export async function failedContainers(
  topology: Topology,
  { name: node, host }: NodeLocation,
  connection: HostConnection,
  listed: readonly Docker.ContainerInfo[],
): Promise<LabeledContainers> {
  const candidates = listed.filter((one) => mayBeService(topology, one));
  if (candidates.length === 0) return { failed: [], started: [] };
  const dependsOnOthers = candidates.some(({ HostConfig }) =>
    /^(host$|container:)/.test(HostConfig.NetworkMode),
  );
  const { all, inspected, options, mappings } = await inspectContainers(
    topology,
    node,
    connection,
    [],
    dependsOnOthers ? listed : candidates,
  );
  // The registrar records an exit a moment after Docker, so its file is read last.
  const status = await lastStatus(topology, connection);
  const failed = mappings.flatMap((mapping, index): FailedContainer[] => {
    const [run, container, { id, name }] = [all[index], inspected[index], mapping];
    if (run === undefined || container === undefined) return [];
    const subject = msg`container ${name} on ${host}`;
    const written = readSettings(container, options).flatMap(
      (one) => (one.name === 'name' && one.value) || [],
    );
    const crash = crashOf(mapping, run, status);
    if (crash === undefined) {
      const reason = [...mapping.reasons, ...(status?.containers[id] ?? [])].find(preventsRegistration);
      if (reason === undefined || !run.State.Running) return [];
      const message =
        mapping.services.length > 0 && mapping.reasons.includes(reason)
          ? msg`${subject} is only partly registered. ${reasonMessage(reason)}`
          : msg`${subject} cannot be registered. ${reasonMessage(reason)}`;
      return [{ name, kind: 'unregistered', message, services: written, instances: [] }];
    }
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
      ? services.map(({ ID, Name }) => ({ id: ID, service: Name, at }))
      : [];
  });
  return { failed, started };
}
