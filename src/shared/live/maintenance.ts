/**
 * Maintenance mode: Consul represents it as a critical check with a reserved ID whose notes hold the reason
 * (https://developer.hashicorp.com/consul/commands/maint). Pure.
 */
import type { CheckStatus, LiveNode, LiveService } from './types.js';

const NODE_CHECK = '_node_maintenance';
const SERVICE_CHECK = '_service_maintenance:';
/** Consul's default text if no reason was given. */
const NO_REASON = /^Maintenance mode is enabled for this (node|service), but no reason was provided/;

interface Check {
  readonly id: string;
  readonly status: CheckStatus;
  readonly output: string;
}

/** Returns whether a check is one that Consul creates for maintenance mode. */
export const isMaintenanceCheck = (id: string): boolean => id === NODE_CHECK || id.startsWith(SERVICE_CHECK);

/** Returns why a node or an instance is in maintenance, empty if no reason was given; undefined if it is not in maintenance. */
export function maintenanceOf(checks: readonly Check[]): string | undefined {
  const found = checks.find(({ id, status }) => isMaintenanceCheck(id) && status === 'critical');
  if (found === undefined) return undefined;
  return NO_REASON.test(found.output) ? '' : found.output;
}

/** Effect of a maintenance on lookups. */
export interface MaintenanceEffect {
  /** Instances that are returned now and would no longer be. */
  readonly instances: readonly { readonly service: string; readonly id: string }[];
  /** Services that would have no instance left. */
  readonly emptied: readonly string[];
}

type Services = readonly LiveService[];

/** Returns the instances that DNS returns: no check of the service or its node is critical. */
function answers(services: Services, datacenter: string, failing: ReadonlySet<string>) {
  return services
    .filter((service) => service.datacenter === datacenter)
    .map(({ name, instances }) => ({
      name,
      good: instances.filter(
        ({ node, checks }) => !failing.has(node) && checks.every(({ status }) => status !== 'critical'),
      ),
    }));
}

/**
 * Returns what putting a node, or one of its services, into maintenance would remove from lookups.
 * @param id ID of one service; absent for the whole node
 */
export function maintenanceEffect(
  {
    services,
    datacenters,
  }: {
    readonly services: Services;
    readonly datacenters: readonly {
      readonly name: string;
      readonly nodes: readonly Pick<LiveNode, 'name' | 'nodeChecks'>[];
    }[];
  },
  datacenter: string,
  node: string,
  id?: string,
): MaintenanceEffect {
  const nodes = datacenters.find(({ name }) => name === datacenter)?.nodes ?? [];
  const failing = new Set(
    nodes
      .filter(({ nodeChecks }) => nodeChecks.some(({ status }) => status === 'critical'))
      .map(({ name }) => name),
  );
  const touched = answers(services, datacenter, failing).map(({ name, good }) => ({
    name,
    gone: good.filter((entry) => entry.node === node && (id === undefined || entry.id === id)),
    left: good.filter((entry) => entry.node !== node || (id !== undefined && entry.id !== id)),
  }));
  return {
    instances: touched.flatMap(({ name, gone }) => gone.map((entry) => ({ service: name, id: entry.id }))),
    emptied: touched.filter(({ gone, left }) => gone.length > 0 && left.length === 0).map(({ name }) => name),
  };
}
