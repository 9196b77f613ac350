/** Runs the capabilities' health checks on a node's host. */
import { hooks } from '../../../shared/capabilities/contract/index.js';
import { AGENT_DOWN } from '../../../shared/live/evidence.js';
import type { HostSurvey } from '../../../shared/live/survey.js';
import { mapReading, visibleIn } from '../../../shared/reading.js';
import type { Topology } from '../../../shared/topology/types.js';
import type { HealthCheck, Resolver } from '../../capabilities/contract.js';
import type { NodeLocation } from '../agents/servers.js';
import { MAIN_PARTS } from '../capabilities.js';
import { aliveIn, type Round } from './round.js';

export type HealthReadings = Pick<
  HostSurvey,
  | 'capabilities'
  | 'standalone'
  | 'uninspected'
  | 'failedContainers'
  | 'startedInstances'
  | 'crashedWorkers'
  | 'tunnel'
>;

export const healthChecksOf = (topology: Topology): HealthCheck[] =>
  hooks(MAIN_PARTS, 'health').filter(({ isEnabled }) => isEnabled(topology));

export const resolverOf = (topology: Topology): Resolver | undefined =>
  healthChecksOf(topology).find(({ resolver }) => resolver)?.resolver;

export async function readFailedContainers(
  round: Round,
  place: NodeLocation,
): Promise<Partial<HealthReadings>> {
  const { observer, signal, containers } = round;
  const { topology } = observer.access;
  const [read] = healthChecksOf(topology).flatMap((check) => check.failedContainers ?? []);
  if (read === undefined || observer.options.skipsLabeled) return {};
  const found = await observer.on(place.host, signal, async (connection) =>
    read(topology, place, connection, await containers(connection)),
  );
  return {
    uninspected: visibleIn(found)?.uninspected,
    failedContainers: mapReading(found, ({ failed }) => failed),
    startedInstances: visibleIn(found)?.started,
    crashedWorkers: visibleIn(found)?.crashedWorkers,
  };
}

/** @throws RaftyardError cancelled */
export async function runHealthChecks(round: Round, place: NodeLocation): Promise<HealthReadings> {
  const { observer, signal, ready } = round;
  const { topology } = observer.access;
  const checks = healthChecksOf(topology).filter(({ problems }) => problems);
  const [readTunnel] = healthChecksOf(topology).flatMap(({ tunnel }) => tunnel ?? []);
  const run = ({ problems }: HealthCheck) =>
    observer.on(
      place.host,
      signal,
      async (connection) => (await problems?.(topology, place, connection, observer.access)) ?? [],
    );
  const runWithAgent = async (check: HealthCheck) => {
    await ready;
    return aliveIn(observer.datacenter(place.datacenter))?.has(place.name) ? await run(check) : AGENT_DOWN;
  };
  const [capabilities, standalone, ofContainers, tunnel] = await Promise.all([
    Promise.all(checks.filter((one) => !one.standalone).map(runWithAgent)),
    Promise.all(checks.filter((one) => one.standalone).map(run)),
    readFailedContainers(round, place),
    readTunnel && observer.on(place.host, signal, (connection) => readTunnel(topology, connection)),
  ]);
  return {
    capabilities,
    ...(standalone.length > 0 && { standalone }),
    ...ofContainers,
    ...(tunnel && { tunnel }),
  };
}
