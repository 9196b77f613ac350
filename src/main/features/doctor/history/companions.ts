/** Reads when a host's resolver and registrar did not run. */
import { type Change, downtimes } from '../../../../shared/doctor/history/companions.js';
import { COMPANIONS, type CompanionOutage, MAX_EVENTS } from '../../../../shared/doctor/history/evidence.js';
import { orNull } from '../../../host/docker/errors.js';
import type { Machine } from '../inspect/machine.js';
import { dockerEvents } from './process-events.js';

const UP = ['start', 'unpause'];
const DOCKER_MS = 8000;

async function changesOf(
  machine: Machine,
  label: string[],
  since: number,
  signal: AbortSignal,
): Promise<Change[]> {
  const docker = await machine.connection.docker();
  const abortSignal = AbortSignal.any([signal, AbortSignal.timeout(DOCKER_MS)]);
  const listed = await docker.listContainers({ all: true, filters: { label }, abortSignal });
  // It was turned off, or else a finding says that it is missing.
  if (listed.length === 0) return [];
  const [events, ...containers] = await Promise.all([
    dockerEvents(machine, { label, event: [...UP, 'die', 'pause'] }, since, signal),
    ...listed.map(({ Id }) => orNull(docker.getContainer(Id).inspect({ abortSignal }))),
  ]);
  const recorded = (id: string, time: string, isUp: boolean): Change[] =>
    Date.parse(time) > 0 ? [{ id, isUp, at: Date.parse(time) - machine.facts.clockOffsetMs }] : [];
  return [
    ...events.map(({ at, Action, Actor }) => ({ id: Actor.ID, at, isUp: UP.includes(Action) })),
    // Docker soon forgets its events, but not a container's last end and start.
    ...containers.flatMap((one) =>
      one === null
        ? []
        : [...recorded(one.Id, one.State.FinishedAt, false), ...recorded(one.Id, one.State.StartedAt, true)],
    ),
  ];
}

/** @throws Docker's errors */
export async function readCompanions(
  machine: Machine,
  cluster: string,
  since: number,
  signal: AbortSignal,
): Promise<CompanionOutage[]> {
  const all = COMPANIONS.map(async (of) =>
    downtimes(await changesOf(machine, [`raftyard.${of}=${cluster}`], since, signal)).map((span) => ({
      of,
      ...span,
    })),
  );
  return (await Promise.all(all)).flat().slice(-MAX_EVENTS);
}
