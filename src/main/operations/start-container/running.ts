/** Reads what a restart or a stop must know: the containers, and the other instances of their services. Changes nothing. */

import type { ContainerInspectInfo } from 'dockerode';
import { redeployPath } from '../../../shared/capabilities/registrar/desired/paths.js';
import { REDEPLOY_MARK } from '../../../shared/capabilities/registrar/desired/redeploy.js';
import { RaftyardError } from '../../../shared/errors.js';
import { groupBy } from '../../../shared/group-by.js';
import { SERVICE_CHECK } from '../../../shared/live/maintenance.js';
import type { ContainerTarget } from '../../../shared/operations/start-container/types.js';
import { visibleIn } from '../../../shared/reading.js';
import { msg } from '../../../shared/text/index.js';
import { openPortsOf } from '../../../shared/topology/public-ports.js';
import { isExpected } from '../../../shared/values/expected.js';
import { groupName } from '../../../shared/values/group-name.js';
import { coversPort, isLoopback } from '../../../shared/values/index.js';
import { serves } from '../../../shared/values/lost-names.js';
import { inspectContainers } from '../../capabilities/registrar/containers.js';
import { composeNames } from '../../capabilities/registrar/crashes.js';
import { registrarHealth } from '../../capabilities/registrar/health.js';
import type { ClusterAccess } from '../../engine/access/index.js';
import type { HostConnection } from '../../host/types.js';
import { withHost } from '../../host/with-host.js';
import { type Containers, findTarget, instancesIfRunning, placeOf } from './crashed.js';
import type { Running, Surroundings, Turn } from './interruption.js';
import { readCatalog, unreadCatalog } from './rivals.js';

async function canRedeployOn({ topology }: ClusterAccess, node: string, connection: HostConnection) {
  if (topology.registerContainers === undefined) return false;
  const [{ state }, { code }] = await Promise.all([
    registrarHealth(topology, node, connection),
    // A user's own file of that name is never run.
    connection.exec(['grep', '-qs', REDEPLOY_MARK, redeployPath(topology.workdir)], { root: 'if-possible' }),
  ]);
  return state === 'running' && code === 0;
}

/** Returns the ports that a container publishes beyond its host's loopback. */
const publishedPorts = ({ NetworkSettings }: ContainerInspectInfo): number[] =>
  Object.values(NetworkSettings.Ports ?? {})
    .flatMap((bindings) => bindings ?? [])
    .flatMap(({ HostIp, HostPort }) => (isLoopback(HostIp) ? [] : Number(HostPort)));

/** @param openPorts those that are meant for the internet @throws RaftyardError conflict if the container no longer runs; as {@link findTarget} */
export function runningIn(containers: Containers, target: ContainerTarget, openPorts: readonly string[]) {
  const { run, container, mapping } = findTarget(target, containers);
  const { host, id, name } = target;
  if (!run.State.Running || run.State.Paused)
    throw new RaftyardError('conflict', msg`the container ${name} is not running`, { host });
  // Between two starts, a container that keeps restarting has no ports.
  const instances = run.State.Restarting
    ? instancesIfRunning(container, containers.options)
    : mapping.services;
  const ports =
    run.HostConfig.NetworkMode === 'host' ? instances.flatMap(({ Port }) => Port ?? []) : publishedPorts(run);
  const itsNetwork = [`container:${id}`, `container:${name}`];
  return {
    ...target,
    group: groupName({ name, ...composeNames(run) }),
    instances: instances.map(({ ID, Name, Tags }) => ({ id: ID, service: Name, tags: Tags })),
    isRemovedOnStop: run.HostConfig.AutoRemove === true,
    startsWithDocker: run.HostConfig.RestartPolicy?.Name === 'always',
    stopSeconds: container.Config?.StopTimeout ?? undefined,
    visitedPorts: ports.filter((port) => coversPort(openPorts, port)).map(String),
    dependents: containers.all
      .filter(({ State, HostConfig }) => State.Running && itsNetwork.includes(HostConfig.NetworkMode ?? ''))
      .map(({ Name }) => Name.slice(1)),
  };
}

/** @throws as {@link runningIn} */
function readHost(
  access: ClusterAccess,
  [first, ...more]: readonly [ContainerTarget, ...ContainerTarget[]],
): Promise<Turn['containers']> {
  const { topology, context } = access;
  const { host, node, datacenter } = placeOf(topology, first);
  return withHost(host, context, async (connection) => {
    const [containers, canRedeploy] = await Promise.all([
      inspectContainers(topology, node.name, connection),
      canRedeployOn(access, node.name, connection),
    ]);
    const running = (target: ContainerTarget): Running => ({
      ...runningIn(containers, target, openPortsOf(topology)),
      node: node.name,
      datacenter: datacenter.name,
      canRedeploy,
    });
    return [running(first), ...more.map(running)];
  });
}

/** Returns the containers by host. They are read anew, because the window's state may be old. */
export const readRunning = (access: ClusterAccess, targets: readonly ContainerTarget[]) =>
  Promise.all([...groupBy(targets, ({ host }) => host).values()].map((ofHost) => readHost(access, ofHost)));

export async function readSurroundings(
  access: ClusterAccess,
  containers: readonly Running[],
): Promise<Surroundings> {
  const catalogs = await Promise.all(
    [...groupBy(containers, ({ datacenter }) => datacenter)].flatMap(([datacenter, own]) => {
      const services = new Set(own.flatMap(({ instances }) => instances.map(({ service }) => service)));
      return services.size === 0 ? [] : readCatalog(access, datacenter, [...services]);
    }),
  );
  const all = catalogs.flatMap(({ datacenter, instances }) =>
    (visibleIn(instances) ?? []).map((one) => ({ ...one, datacenter })),
  );
  return {
    healthy: all.filter(({ checks }) => checks.every(({ status }) => status === 'passing')),
    warning: all.filter((one) => serves(one) && one.checks.some(({ status }) => status === 'warning')),
    inMaintenance: all.filter(({ checks }) => checks.some(({ check }) => check.startsWith(SERVICE_CHECK))),
    unread: catalogs.flatMap(unreadCatalog),
    isExpected: (name, datacenter) => isExpected(access.topology.expect, name, datacenter),
  };
}
