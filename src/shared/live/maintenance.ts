/**
 * Maintenance mode: Consul represents it as a critical check with a reserved ID whose notes hold the reason
 * (https://developer.hashicorp.com/consul/commands/maint). Pure.
 */
import { gapOf, type Reading, visibleIn } from '../reading.js';
import { commandLine } from '../shell/quote.js';
import { type Message, msg } from '../text/index.js';
import { lostNames, type NamedInstance, serves } from '../values/lost-names.js';
import type { CheckStatus } from './types.js';

const NODE_CHECK = '_node_maintenance';
export const SERVICE_CHECK = '_service_maintenance:';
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

/** Returns Consul's command that ends the maintenance of an instance; without an ID, that of the node. */
export const endCommand = (id: string | undefined): string =>
  commandLine(['consul', 'maint', '-disable', ...(id === undefined ? [] : [`-service=${id}`])]);

/** Effect of a maintenance on lookups. */
export interface MaintenanceEffect {
  /** Instances that are returned now and would no longer be. */
  readonly instances: readonly { readonly service: string; readonly id: string }[];
  /** Names that would have no instance left. */
  readonly emptied: readonly string[];
}

interface Instance extends NamedInstance {
  readonly node: string;
  readonly id: string;
  /** Including those of its node. */
  readonly checks: readonly { readonly status: string }[];
}

/**
 * Returns what putting a node, or one of its services, into maintenance would remove from lookups.
 * @param instances all instances of the node's services
 * @param id ID of one service; absent for the whole node
 */
export function maintenanceEffect(
  instances: readonly Instance[],
  node: string,
  id?: string,
): MaintenanceEffect {
  const isAffected = (one: Instance): boolean => one.node === node && (id === undefined || one.id === id);
  const leaving = instances.filter((one) => serves(one) && isAffected(one));
  const staying = instances.filter((one) => serves(one) && !isAffected(one));
  return {
    instances: leaving.map((one) => ({ service: one.service, id: one.id })),
    emptied: lostNames(leaving, staying),
  };
}

/** Returns why a maintenance needs confirmation; empty if every service is known to keep an instance. */
export function maintenanceRisks(effect: Reading<MaintenanceEffect>, node: string): Message[] {
  const [emptied = [], gap] = [visibleIn(effect)?.emptied, gapOf(effect)];
  const risks: Message[] = [];
  if (emptied.length > 0)
    risks.push(msg`During this maintenance on ${node}, no instances are available for ${emptied}.`);
  if (gap !== undefined)
    risks.push(msg`Could not check whether ${node} has the last instance of a service: ${gap.reason}`);
  return risks;
}
