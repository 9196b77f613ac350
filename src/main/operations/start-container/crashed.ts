/** Finds the container that the user means, refuses any but an application's, and judges whether it can be started. */

import { asRunning } from '../../../shared/capabilities/registrar/labels/as-running.js';
import { readSettings } from '../../../shared/capabilities/registrar/labels/labels.js';
import { mapContainers } from '../../../shared/capabilities/registrar/labels/mapping.js';
import { isSwarmTask } from '../../../shared/capabilities/registrar/labels/ports.js';
import type { RegistrarStatus } from '../../../shared/capabilities/registrar/labels/status.js';
import { OWN_LABELS } from '../../../shared/desired/own-containers.js';
import { RaftyardError } from '../../../shared/errors.js';
import { type ContainerTarget, hasEnded } from '../../../shared/operations/start-container/types.js';
import { type Message, msg } from '../../../shared/text/index.js';
import { allNodes } from '../../../shared/topology/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import { inspectContainers } from '../../capabilities/registrar/containers.js';
import { failureOf, isWorker, mayBeWorker } from '../../capabilities/registrar/crashes.js';
import { lastStatus } from '../../capabilities/registrar/health.js';
import type { HostConnection } from '../../host/types.js';

/** What a crashed container provides when it runs. */
export interface Crashed {
  readonly services: readonly string[];
  /** The IDs of its instances. */
  readonly instances: readonly string[];
}

/** `worker`: it provides no service. `running`: there is nothing to start. */
type Target = (Crashed & { readonly hasCrashed: boolean }) | 'running' | 'worker';

/** @throws RaftyardError usage */
export function placeOf(topology: Topology, { host }: ContainerTarget): ReturnType<typeof allNodes>[number] {
  const place = allNodes(topology).find((one) => one.host.name === host);
  if (place === undefined) throw new RaftyardError('usage', msg`no node of the document runs on ${host}`);
  return place;
}

export type Containers = Awaited<ReturnType<typeof inspectContainers>>;

/** @throws RaftyardError conflict if the container is no longer what the user saw, usage if it is not an application's own */
export function findTarget(
  { host, id, name }: ContainerTarget,
  { all, inspected, mappings, agent }: Containers,
) {
  const refusal = (code: 'conflict' | 'usage', message: Message, hint: Message): RaftyardError =>
    new RaftyardError(code, message, { host, hint });
  const index = mappings.findIndex((one) => one.id === id);
  const [run, container, mapping] = [all[index], inspected[index], mappings[index]];
  if (run === undefined || container === undefined || mapping === undefined || mapping.name !== name)
    throw refusal(
      'conflict',
      mappings.some((one) => one.name === name)
        ? msg`another container has replaced ${name}`
        : msg`the container ${name} no longer exists`,
      msg`Nothing was changed.`,
    );
  if (name === agent || OWN_LABELS.some((label) => label in (run.Config.Labels ?? {})))
    throw refusal(
      'usage',
      msg`Raftyard manages ${name}`,
      msg`Only a plan changes Raftyard’s own containers.`,
    );
  if (isSwarmTask(container))
    throw refusal(
      'usage',
      msg`the container ${name} is a Swarm task`,
      msg`Swarm starts and stops its tasks itself.`,
    );
  return { run, container, mapping };
}

/** Returns the instances that a container provides while it runs. */
export const instancesIfRunning = (
  container: Containers['inspected'][number],
  options: Containers['options'],
) => mapContainers([asRunning(container)], options).flatMap(({ services }) => services);

/** @throws RaftyardError conflict if the container cannot be started; as {@link findTarget} */
export function judgeTarget(
  target: ContainerTarget,
  containers: Containers,
  status: RegistrarStatus | undefined,
): Target {
  const { host, name } = target;
  const { options, agent, inspected } = containers;
  const { run, container, mapping } = findTarget(target, containers);
  const conflict = (message: Message, hint: Message) =>
    new RaftyardError('conflict', message, { host, hint });
  const failure = failureOf(mapping, run, { status, agent, inspected });
  if (run.State.Restarting || failure?.state === 'looping')
    throw conflict(msg`Docker is already restarting ${name}`, msg`Its log should show why it keeps ending.`);
  if (run.State.Status === 'running') return 'running';
  if (!hasEnded(run.State.Status))
    throw conflict(
      msg`the container ${name} cannot be started`,
      msg`Raftyard starts only a container that has ended. This one is paused, or is being removed.`,
    );
  const own = instancesIfRunning(container, options);
  const written = readSettings(container, options).flatMap((one) => (one.name === 'name' && one.value) || []);
  const services = [...new Set(own.length > 0 ? own.map(({ Name }) => Name) : written)];
  const isJob = isWorker(mapping, run, agent) || !mayBeWorker(run.Config.Labels);
  if (isJob) return 'worker';
  return { services, instances: own.map(({ ID }) => ID), hasCrashed: failure !== undefined };
}

/** Reads a container anew, because the window's state may be old. @throws as {@link judgeTarget}, and Docker's errors */
export async function readCrashed(
  topology: Topology,
  target: ContainerTarget,
  connection: HostConnection,
): Promise<Target> {
  const containers = await inspectContainers(topology, placeOf(topology, target).node.name, connection);
  return judgeTarget(target, containers, await lastStatus(topology, connection));
}
