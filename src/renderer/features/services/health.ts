/** Aggregates health checks, and filters and sorts the lists of the views. Pure. */

import { groupBy } from '../../../shared/group-by.js';
import {
  type CheckHistory,
  type CheckStatus,
  changesWithin,
  checkKey,
  isMaintenanceCheck,
  type LiveCheck,
  type LiveService,
  type LiveState,
  maintenanceOf,
} from '../../../shared/live/index.js';
import type { LiveServiceInstance } from '../../../shared/live/types.js';
import { oncePer } from '../../../shared/memo.js';
import { matching } from '../../lib/search.js';
import type { Tone } from '../../ui/parts.js';

export type Health = CheckStatus | 'none' | 'maintenance';

export const TONE: Readonly<Record<Health, Tone>> = {
  passing: 'good',
  warning: 'warn',
  maintenance: 'warn',
  critical: 'bad',
  none: 'muted',
};

export function worst(all: readonly LiveCheck[]): Health {
  // Maintenance mode is intentional and does not count as unhealthy.
  const checks = all.filter(({ id }) => !isMaintenanceCheck(id));
  if (checks.some((check) => check.status === 'critical')) return 'critical';
  if (checks.length < all.length) return 'maintenance';
  if (checks.some((check) => check.status === 'warning')) return 'warning';
  return checks.length === 0 ? 'none' : 'passing';
}

/** Returns the checks that decide an instance's health. On a failed node, its own checks keep their last result. */
export const decidingChecks = ({ checks, failingNodeChecks }: LiveServiceInstance): readonly LiveCheck[] =>
  failingNodeChecks === undefined ? checks : [...failingNodeChecks, ...checks];

/** Returns the health of a service: the worst of all its instances' checks. */
export const serviceHealth = oncePer(
  ({ instances }: LiveService): Health => worst(instances.flatMap(decidingChecks)),
);

/** Sort order: unhealthy first. */
const ORDER: Readonly<Record<Health, number>> = {
  critical: 0,
  warning: 1,
  maintenance: 2,
  passing: 3,
  none: 4,
};

/** Returns the instances of a service, unhealthy first. */
export const instancesByHealth = oncePer(({ instances }: LiveService) =>
  instances.toSorted((a, b) => ORDER[worst(decidingChecks(a))] - ORDER[worst(decidingChecks(b))]),
);

const searchText = oncePer(({ name, instances }: LiveService) =>
  [name, ...instances.flatMap(({ node, tags }) => [node, ...tags])].join(' '),
);

const checkKeys = oncePer(({ datacenter, instances }: LiveService) =>
  instances.flatMap(({ node, id, checks }) =>
    checks.map((check) => checkKey(datacenter, node, id, check.id)),
  ),
);

const checksOf = oncePer(({ datacenter, name: service, instances }: LiveService) =>
  instances.flatMap(({ node, checks }) =>
    checks.map((check) => ({ place: `${datacenter}/${node}`, entry: { service, check } })),
  ),
);

export interface ServiceFilter {
  readonly query: string;
  /** Empty: all datacenters. */
  readonly datacenter: string;
}

/** Returns the services whose name, tag or node contains all search terms; unhealthy first, then by name. */
export function filterServices(liveState: LiveState, filter: ServiceFilter): LiveService[] {
  return matching(liveState.services, filter.query, searchText)
    .filter((service) => filter.datacenter === '' || service.datacenter === filter.datacenter)
    .sort(
      (a, b) =>
        ORDER[serviceHealth(a)] - ORDER[serviceHealth(b)] ||
        a.name.localeCompare(b.name) ||
        a.datacenter.localeCompare(b.datacenter),
    );
}

export const serviceKey = (service: LiveService): string => `${service.datacenter}/${service.name}`;

/** Number of changes per hour from which a service counts as flapping: down and up again may be a restart. */
export const FLAPS_FROM = 4;

/** Returns how often the checks of all instances of a service changed in the last hour. @param now milliseconds since the epoch */
export function changesOf(service: LiveService, history: CheckHistory, now: number): number {
  return checkKeys(service).reduce((sum, key) => sum + changesWithin(history.get(key) ?? [], now).length, 0);
}

export interface NodeHealth {
  readonly datacenter: string;
  readonly name: string;
  readonly health: Health;
  readonly maintenance: string | undefined;
  /** `service` is empty for a check of the node itself. */
  readonly checks: readonly { readonly service: string; readonly check: LiveCheck }[];
}

/** Returns the nodes with all their checks, including those of their services; unhealthy first, then by name. */
export function nodesByHealth({ datacenters, services }: LiveState): NodeHealth[] {
  const byNode = groupBy(
    services.flatMap((service) => checksOf(service)),
    ({ place }) => place,
  );
  return datacenters
    .flatMap(({ name: datacenter, nodes }) =>
      nodes.map((node): NodeHealth => {
        const own = byNode.get(`${datacenter}/${node.name}`)?.map(({ entry }) => entry) ?? [];
        const checks = [...node.nodeChecks.map((check) => ({ service: '', check })), ...own];
        return {
          datacenter,
          name: node.name,
          health: worst(checks.map(({ check }) => check)),
          maintenance: maintenanceOf(node.nodeChecks),
          checks,
        };
      }),
    )
    .filter(({ checks }) => checks.length > 0)
    .sort(
      (a, b) =>
        ORDER[a.health] - ORDER[b.health] ||
        a.datacenter.localeCompare(b.datacenter) ||
        a.name.localeCompare(b.name),
    );
}
