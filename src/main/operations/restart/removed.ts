/** Finds the services and checks that an agent will not load again: neither its files nor its data directory have them. */
import type { Restartable } from '../../../shared/plan/operation-data/restart.js';
import {
  type ConfigValue,
  type ConsulConfig,
  isMapping,
} from '../../../shared/topology/agent-config/values.js';
import type { ConsulApi } from '../../consul/client.js';
import type { HostConnection } from '../../host/types.js';
import { readStored } from '../../probes/stored-definitions.js';

/** Consul accepts `check_id`, `CheckID` and the like. */
const valuesAt = (block: ConsulConfig, ...keys: readonly string[]): ConfigValue[] =>
  keys.flatMap((key) =>
    Object.entries(block).flatMap(([name, value]) =>
      name.toLowerCase().replaceAll('_', '') === key ? value : [],
    ),
  );

const textAt = (block: ConsulConfig, ...keys: readonly string[]): string | undefined =>
  valuesAt(block, ...keys).find((value): value is string => typeof value === 'string' && value !== '');

/** Returns the IDs that a configuration defines. Source: Consul's agent/agent.go, addServiceInternal */
function definedIn(config: ConsulConfig) {
  const services = new Set(['consul']);
  const checks = new Set(
    valuesAt(config, 'checks')
      .filter(isMapping)
      .map((check) => textAt(check, 'id', 'checkid', 'name')),
  );
  for (const service of valuesAt(config, 'services').filter(isMapping)) {
    const id = textAt(service, 'id', 'name') ?? '';
    services.add(id);
    const own = valuesAt(service, 'checks', 'check').filter(isMapping);
    for (const [at, check] of own.entries())
      checks.add(textAt(check, 'id', 'checkid') ?? `service:${id}${own.length > 1 ? `:${at + 1}` : ''}`);
  }
  return { services, checks };
}

/** @throws RaftyardError if the agent or its data cannot be read */
export async function removedDefinitions(
  connection: HostConnection,
  api: ConsulApi,
  config: ConsulConfig,
): Promise<Restartable['removed']> {
  // In this order, a registration in between is not taken for a removal.
  const [self, services, checks] = await Promise.all([api.self(), api.agentServices(), api.agentChecks()]);
  const stored = await readStored(connection, self);
  const kept = definedIn(config);
  const sidecars = new Set([...kept.services].map((id) => `${id}-sidecar-proxy`));
  for (const id of stored.services.keys()) kept.services.add(id);
  for (const id of stored.checks.keys()) kept.checks.add(id);
  const gone = services.map(({ id }) => id).filter((id) => !kept.services.has(id) && !sidecars.has(id));
  return {
    services: gone.sort(),
    checks: checks
      .filter(
        ({ check, serviceId }) =>
          !kept.checks.has(check) && !gone.includes(serviceId) && !sidecars.has(serviceId),
      )
      .map(({ check }) => check)
      .sort(),
  };
}
