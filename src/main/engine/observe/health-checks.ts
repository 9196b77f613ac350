/** Runs the capabilities' health checks on a node's host. */
import { hooks } from '../../../shared/capabilities/contract/index.js';
import { AGENT_DOWN } from '../../../shared/live/evidence.js';
import { checksOf } from '../../../shared/live/sight.js';
import type { FailedContainer, HostSurvey } from '../../../shared/live/survey.js';
import { gapOf, unavailable, visibleIn } from '../../../shared/reading.js';
import type { Topology } from '../../../shared/topology/types.js';
import type { HealthCheck } from '../../capabilities/contract.js';
import type { NodeLocation } from '../agents/servers.js';
import { MAIN_PARTS } from '../capabilities.js';
import { fromLed } from './datacenter.js';
import { aliveIn, type Round } from './round.js';

export type HealthReadings = Pick<
  HostSurvey,
  'capabilities' | 'standalone' | 'failedContainers' | 'lostServices'
>;

export const healthChecksOf = (topology: Topology): HealthCheck[] =>
  hooks(MAIN_PARTS, 'health').filter(({ isEnabled }) => isEnabled(topology));

/** Returns the services of these containers that have no other healthy instance in their datacenter. */
async function readLostServices(
  { observer, signal, ready }: Round,
  { name, datacenter }: NodeLocation,
  crashed: readonly FailedContainer[],
): Promise<HostSurvey['lostServices']> {
  if (crashed.length === 0) return undefined;
  await ready;
  const gap = gapOf(checksOf(observer.datacenter(datacenter)));
  if (gap?.cause === 'filtered') return unavailable(gap);
  const own = new Set(crashed.flatMap(({ instances }) => instances));
  return await fromLed(observer, datacenter, (source) =>
    observer.read(source, signal, async (api) => {
      const lost: string[] = [];
      for (const service of new Set(crashed.flatMap(({ services }) => services))) {
        const others = (await api.serviceHealth(service)).filter(
          ({ node, id }) => node !== name || !own.has(id),
        );
        if (others.every(({ checks }) => checks.some(({ status }) => status === 'critical')))
          lost.push(service);
      }
      return lost;
    }),
  );
}

async function readFailedContainers(round: Round, place: NodeLocation): Promise<Partial<HealthReadings>> {
  const { observer, signal, containers } = round;
  const { topology } = observer.access;
  const [read] = healthChecksOf(topology).flatMap((check) => check.failedContainers ?? []);
  if (read === undefined || observer.options.skipsLabeled) return {};
  const failedContainers = await observer.on(place.host, signal, async (connection) =>
    read(topology, place, connection, await containers(connection)),
  );
  const crashed = visibleIn(failedContainers)?.filter(({ kind }) => kind === 'crash') ?? [];
  return { failedContainers, lostServices: await readLostServices(round, place, crashed) };
}

/** @throws RaftyardError cancelled */
export async function runHealthChecks(round: Round, place: NodeLocation): Promise<HealthReadings> {
  const { observer, signal, ready } = round;
  const { topology } = observer.access;
  const checks = healthChecksOf(topology);
  const run = ({ problems }: HealthCheck) =>
    observer.on(place.host, signal, (connection) => problems(topology, place, connection, observer.access));
  const runWithAgent = async (check: HealthCheck) => {
    await ready;
    return aliveIn(observer.datacenter(place.datacenter))?.has(place.name) ? await run(check) : AGENT_DOWN;
  };
  const [capabilities, standalone, ofContainers] = await Promise.all([
    Promise.all(checks.filter((one) => !one.standalone).map(runWithAgent)),
    Promise.all(checks.filter((one) => one.standalone).map(run)),
    readFailedContainers(round, place),
  ]);
  return { capabilities, ...(standalone.length > 0 && { standalone }), ...ofContainers };
}
