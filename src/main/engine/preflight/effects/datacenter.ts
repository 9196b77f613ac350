/** Reads the services and sessions that depend on some agents of a datacenter, from one of its servers. */
import { groupBy } from '../../../../shared/group-by.js';
import { SERF } from '../../../../shared/live/index.js';
import type { Interrupted } from '../../../../shared/plan/continuity/interruptions.js';
import {
  type Departing,
  type LostService,
  namesLostWith,
} from '../../../../shared/plan/continuity/lost-services.js';
import type { SessionAtRestart, SingleInstance } from '../../../../shared/plan/continuity/restart-issues.js';
import { findAgentContainer } from '../../../../shared/plan/host/containers.js';
import { mapReading, partial, type Reading, unavailable, visibleIn } from '../../../../shared/reading.js';
import { msg } from '../../../../shared/text/index.js';
import { hostOf } from '../../../../shared/topology/index.js';
import type { Topology } from '../../../../shared/topology/types.js';
import { namesOf, ROLE_TAGS, serves } from '../../../../shared/values/lost-names.js';
import { type ConsulApi, consulApi } from '../../../consul/client.js';
import type { HealthEntry } from '../../../consul/lookup.js';
import { attempt, gapFrom } from '../../../consul/reading.js';
import type { HostConnection } from '../../../host/types.js';
import { withHost } from '../../../host/with-host.js';
import { forEachAtOnce } from '../../../lib/concurrent.js';
import { type ListingAgent, readListed } from '../../access/filtering.js';
import { readSessions } from '../../access/sessions.js';
import { nodeLocations } from '../../agents/servers.js';
import { retryingRateLimits } from '../reads.js';
import { type KeepsName, keepsNameBy } from './kept-names.js';
import type { Planning } from './types.js';

const AT_ONCE = 4;
const MAX_AGENTS = 2;
/** Up to this many services, reading each one costs less than reading all checks. */
const FEW_SERVICES = 20;
const MAX_SERVICES = 300;

const byService = (a: { readonly service: string }, b: { readonly service: string }): number =>
  a.service.localeCompare(b.service, 'en');

/** Returns the nodes whose interruption leaves a service without a healthy instance. A run never restarts all of several together. */
function exposedNodes(healthy: readonly string[], interrupted: Interrupted): string[] {
  const nodes = [...new Set(healthy)];
  const staying = nodes.filter((node) => interrupted.get(node) !== 'leaves');
  if (staying.length === 0) return nodes;
  return staying.length === 1 ? staying.filter((node) => interrupted.has(node)) : [];
}

/** Drops the services whose checks already show enough healthy instances. */
async function doubtful(
  api: ConsulApi,
  names: readonly string[],
  interrupted: Interrupted,
): Promise<readonly string[]> {
  if (names.length <= FEW_SERVICES) return names;
  const checks = groupBy((await api.checks()).value, ({ node, serviceId }) => `${node}/${serviceId}`);
  const healthy = [...checks.values()].flatMap((own) =>
    serves({ checks: [...own, ...(checks.get(`${own[0].node}/`) ?? [])] }) ? own[0] : [],
  );
  const healthyOf = groupBy(healthy, ({ service }) => service);
  return names.filter((name) => {
    const nodes = healthyOf.get(name)?.map(({ node }) => node) ?? [];
    return nodes.length === 0 || exposedNodes(nodes, interrupted).length > 0;
  });
}

interface DependentServices {
  readonly singles: readonly SingleInstance[];
  /** They are not among the others. */
  readonly lost: readonly LostService[];
}

/** Traefik reads the catalog, so a last answer does not keep its routes. */
const isRouted = ({ tags }: HealthEntry): boolean => tags.some((tag) => tag.startsWith('traefik.'));

/** @param interrupted includes the departing nodes @throws RaftyardError cancelled */
export async function readDependentServices(
  topology: Topology,
  agent: ListingAgent,
  interrupted: Interrupted,
  departing: Departing,
  keepsName: KeepsName = async () => false,
): Promise<Reading<DependentServices>> {
  let total = 0;
  const reading = await readListed(
    { topology },
    agent,
    { of: 'services', datacenter: agent.datacenter },
    async (api) => {
      const catalog = (await api.catalogServices()).value;
      const all = Object.keys(catalog).filter((name) => name !== 'consul');
      const withRoles = all.filter((name) =>
        catalog[name]?.some((tag) => ROLE_TAGS.includes(tag.toLowerCase())),
      );
      const names = [...new Set([...withRoles, ...(await doubtful(api, all, interrupted))])];
      total = names.length;
      const singles: SingleInstance[] = [];
      const lost: LostService[] = [];
      await forEachAtOnce(names.slice(0, MAX_SERVICES), AT_ONCE, async (service) => {
        const entries = await api.serviceHealth(service, { stale: true });
        const instances = entries.map((one) => ({ ...one, service, isHealthy: serves(one) }));
        const losses = namesLostWith(instances, departing);
        lost.push(...losses);
        const isLost = (name: string): boolean => losses.some((one) => one.service === name);
        if (isLost(service)) return;
        const exposed = (tag?: string): SingleInstance[] => {
          const name = tag === undefined ? service : `${tag}.${service}`;
          const nodes = instances.flatMap((one) =>
            serves(one) && namesOf(one).includes(name) ? one.node : [],
          );
          return isLost(name)
            ? []
            : exposedNodes(nodes, interrupted).map((node) => ({ service: name, node }));
        };
        const whole = exposed();
        const [sole] = whole;
        const onlyRestarts = sole !== undefined && interrupted.get(sole.node) === 'restarts';
        const allPass = instances.every(serves);
        if (onlyRestarts && !instances.some(isRouted) && (await keepsName(sole, allPass)))
          singles.push({ ...sole, keepsName: true }, ...ROLE_TAGS.flatMap(exposed));
        else singles.push(...(whole.length > 0 ? whole : ROLE_TAGS.flatMap(exposed)));
      });
      return { singles: singles.sort(byService), lost: lost.sort(byService) };
    },
  ).catch((error: unknown) => unavailable(gapFrom(error)));
  return reading.state === 'complete' && total > MAX_SERVICES
    ? partial(reading.value, {
        cause: 'sampled',
        reason: msg`only ${MAX_SERVICES} of ${total} services were read`,
      })
    : reading;
}

async function readSessionsAtRestart(
  topology: Topology,
  agent: ListingAgent,
  nodes: ReadonlySet<string>,
): Promise<Reading<SessionAtRestart[]>> {
  const sessions = await readSessions(topology, agent, { datacenter: agent.datacenter, nodes });
  const withChecks = (visibleIn(sessions) ?? []).filter(({ checks }) => checks.some((id) => id !== SERF));
  const restored = new Map<string, readonly string[]>();
  const types = await attempt(
    forEachAtOnce(new Set(withChecks.map(({ node }) => node)), AT_ONCE, async (node) => {
      const checks = await agent.apiWith({}).nodeChecks(node);
      restored.set(
        node,
        checks.flatMap(({ check, type }) => (type === 'ttl' ? check : [])),
      );
    }),
  );
  const reading = mapReading(sessions, (all) =>
    all.map((one) => ({
      ...one,
      resetChecks: one.checks.filter((id) => id !== SERF && !restored.get(one.node)?.includes(id)),
    })),
  );
  return reading.state === 'complete' && types.state !== 'complete'
    ? partial(reading.value, types.gap)
    : reading;
}

/** Returns the agents to query, best first. The document may have none of the running servers, and the facts have no unmanaged agents. */
function agentsOf({ topology, facts }: Planning, datacenter: string) {
  const placed = new Map(nodeLocations(topology).map((place) => [place.host, place]));
  return Object.values(facts)
    .flatMap((found) => {
      if (!found.reachable) return [];
      const { host, agent, containers } = found;
      const place = placed.get(host);
      if ((agent ?? place)?.datacenter !== datacenter) return [];
      const rank = (agent?.leader ? 0 : 2) + ((agent?.server ?? place?.role === 'server') ? 0 : 1);
      return { host, rank, container: findAgentContainer(containers)?.name ?? place?.container };
    })
    .sort((a, b) => a.rank - b.rank);
}

interface Dependents {
  readonly services: Reading<DependentServices>;
  readonly sessions: Reading<SessionAtRestart[]>;
}

/** @param others further nodes whose sessions are wanted @throws RaftyardError cancelled */
export async function readDatacenter(
  planning: Planning,
  datacenter: string,
  interrupted: Interrupted,
  departing: Departing,
  others: readonly string[],
): Promise<Dependents> {
  const { topology, context } = planning;
  const none = unavailable({ cause: 'failed', reason: msg`none of its agents is reachable` });
  let found: Dependents = { services: none, sessions: none };
  const orRead = async <T>(known: Reading<T>, read: () => Promise<Reading<T>>) =>
    known.state === 'unavailable' ? await read() : known;
  for (const { host, container } of agentsOf(planning, datacenter).slice(0, MAX_AGENTS)) {
    const through =
      <T>(read: (agent: ListingAgent, connection: HostConnection) => Promise<Reading<T>>) =>
      () =>
        withHost(hostOf(topology, host), context, (connection) =>
          read(
            {
              datacenter,
              apiWith: (options) =>
                retryingRateLimits(consulApi(connection, { container, signal: context.signal, ...options })),
            },
            connection,
          ),
        ).catch((error: unknown) => unavailable(gapFrom(error)));
    const nodes = new Set([...interrupted.keys(), ...others]);
    const [services, sessions] = await Promise.all([
      orRead(
        found.services,
        through((agent, connection) =>
          readDependentServices(topology, agent, interrupted, departing, keepsNameBy(planning, connection)),
        ),
      ),
      orRead(
        found.sessions,
        through((agent) => readSessionsAtRestart(topology, agent, nodes)),
      ),
    ]);
    found = { services, sessions };
  }
  return found;
}
