/** The health of services and their instances, as every page and notification reports it. Pure. */
import { oncePer } from '../memo.js';
import { msg } from '../text/index.js';
import { isMaintenanceCheck } from './maintenance.js';
import type { NameVerdict, Standing } from './names/types.js';
import type { CheckStatus, LiveCheck, LiveService, LiveServiceInstance, LiveState } from './types.js';

export type Health = CheckStatus | 'none' | 'maintenance';

/** Shown in place of "passing" for an instance without a check: DNS returns it, but nothing has tested it. */
export const NO_CHECK = msg`No check{#health}`;

/** Returns the number of an instance's own health checks. Maintenance mode is stored as a check, but tests nothing. */
export const checkCount = (checks: readonly Pick<LiveCheck, 'id'>[]): number =>
  checks.filter(({ id }) => !isMaintenanceCheck(id)).length;

/** Returns the health that a set of checks amounts to. */
export function worstOf(all: readonly Pick<LiveCheck, 'id' | 'status'>[]): Health {
  // Maintenance mode is intentional, so it is not reported as a failure.
  const checks = all.filter(({ id }) => !isMaintenanceCheck(id));
  if (checks.some((check) => check.status === 'critical')) return 'critical';
  if (checks.length < all.length) return 'maintenance';
  if (checks.some((check) => check.status === 'warning')) return 'warning';
  return checks.length === 0 ? 'none' : 'passing';
}

/** Returns the checks that decide an instance's health. On a failed node, its own checks keep their last result. */
export const decidingChecks = ({ checks, failingNodeChecks }: LiveServiceInstance): readonly LiveCheck[] =>
  failingNodeChecks === undefined ? checks : [...failingNodeChecks, ...checks];

export const instanceHealth = (instance: LiveServiceInstance): Health => worstOf(decidingChecks(instance));

export interface Tally {
  readonly instances: number;
  /** Critical, or on a node that is. */
  readonly failing: number;
  readonly maintenance: number;
  /** Instances that are starting in a redeploy; absent if there are none. */
  readonly redeploying?: number;
  /** They count as healthy, because DNS returns them by default. */
  readonly warning: number;
  /** Instances without a check. They count as healthy too, because DNS returns them. */
  readonly unchecked: number;
  /** The state of a service's verdict, if it has one. */
  readonly verdict?: NameVerdict['state'] | 'muted';
}

export function tallyOf(healths: readonly Health[]): Tally {
  const count = (wanted: Health): number => healths.filter((health) => health === wanted).length;
  return {
    instances: healths.length,
    failing: count('critical'),
    maintenance: count('maintenance'),
    warning: count('warning'),
    unchecked: count('none'),
  };
}

export const serviceTally = oncePer(({ instances, verdict }: LiveService): Tally => {
  const tally = tallyOf(instances.map(instanceHealth));
  if (verdict === undefined) return tally;
  const count = (wanted: Standing): number =>
    verdict.troubled.filter(({ standing }) => standing === wanted).length;
  const [maintenance, redeploying] = [count('maintenance'), count('redeploying')];
  return {
    ...tally,
    instances: verdict.instances,
    failing: verdict.instances - verdict.inDns - maintenance - redeploying,
    maintenance,
    ...(redeploying > 0 && { redeploying }),
    verdict: verdict.muted ? 'muted' : verdict.state,
  };
});

export const healthyIn = ({ instances, failing, maintenance, redeploying = 0 }: Tally): number =>
  instances - failing - maintenance - redeploying;

/** Worst first. Without a verdict, as for a node, `down` means that all instances fail. */
export const SERVICE_STATES = ['down', 'critical', 'warning', 'maintenance', 'passing'] as const;
export type ServiceState = (typeof SERVICE_STATES)[number];

export function serviceState(tally: Tally): ServiceState {
  // Like maintenance, a muted state is intended.
  if (tally.verdict === 'muted') return 'maintenance';
  if (tally.verdict === undefined ? tally.failing > 0 && healthyIn(tally) === 0 : tally.verdict === 'down')
    return 'down';
  if (tally.failing > 0) return 'critical';
  if (tally.warning > 0) return 'warning';
  return tally.maintenance > 0 ? 'maintenance' : 'passing';
}

/** Sorts the worst first: by state, and then by the share of healthy instances. */
export const byHealth = (a: Tally, b: Tally): number =>
  SERVICE_STATES.indexOf(serviceState(a)) - SERVICE_STATES.indexOf(serviceState(b)) ||
  healthyIn(a) * b.instances - healthyIn(b) * a.instances;

const withVerdict = oncePer((verdict: NameVerdict) =>
  oncePer((service: LiveService): LiveService => ({ ...service, verdict })),
);

/** Returns the services with their verdicts, and also those whose instances have all crashed or been reaped. */
export function judgedServices(
  services: readonly LiveService[],
  verdicts: readonly NameVerdict[] = [],
): LiveService[] {
  const left = new Map(verdicts.map((one) => [`${one.datacenter}/${one.service}`, one]));
  const listed = services.map((service) => {
    const key = `${service.datacenter}/${service.name}`;
    const verdict = left.get(key);
    left.delete(key);
    return verdict === undefined ? service : withVerdict(verdict)(service);
  });
  const absent = [...left.values()].map((verdict) => ({
    datacenter: verdict.datacenter,
    name: verdict.service,
    instances: [],
    verdict,
  }));
  return [...listed, ...absent];
}

/**
 * Returns the datacenters whose checks have not been read. Every datacenter has some, because each agent has one for gossip. Its instances
 * would otherwise seem to have no check.
 */
export const withoutChecks = ({ datacenters, services }: Pick<LiveState, 'datacenters' | 'services'>) =>
  new Set(
    datacenters.flatMap(({ name, nodes }) =>
      nodes.some(({ nodeChecks }) => nodeChecks.length > 0) ||
      services.some(
        ({ datacenter, instances }) =>
          datacenter === name && instances.some((one) => decidingChecks(one).length > 0),
      )
        ? []
        : name,
    ),
  );
