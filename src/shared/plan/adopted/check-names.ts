/**
 * The names of a service's checks across an adoption. Raftyard names a check after its target, and Consul after its service. Alerts and
 * dashboards select checks by name, so the adopted document states Consul's name for each check that has none.
 */
import type { DocumentPath, TopologyDocument } from '../../topology/index.js';
import { fields, list } from '../../topology/lenient.js';
import type { Service } from '../../topology/types.js';

/** Source: Consul's agent/agent.go */
const consulsName = (service: unknown): string => `Service '${String(service)}' check`;

/** Writes Consul's name into each unnamed check of a node's services. */
export function keepCheckNames(document: TopologyDocument, nodeAt: DocumentPath): void {
  for (const [index, service] of list(document.get([...nodeAt, 'services'])).entries()) {
    const { name, check, checks } = fields(service);
    const places = [
      ...list(checks).map((_, at) => ['checks', at]),
      ...(check === undefined ? [] : [['check']]),
    ];
    for (const place of places) {
      const path = [...nodeAt, 'services', index, ...place, 'name'];
      if (document.get(path) === undefined) document.set(path, consulsName(name));
    }
  }
}

/** Returns a check of a service without a name that Consul would give it anyway. */
export function withoutDefaultName<Check extends { readonly name?: unknown }>(
  check: Check,
  service: unknown,
) {
  const { name, ...unnamed } = check;
  return name === consulsName(service) ? unnamed : check;
}

/** Returns a service as it was before {@link keepCheckNames}. */
export const withoutDefaultNames = (service: Service): Service => ({
  ...service,
  checks: service.checks.map((check) => withoutDefaultName(check, service.name)),
});
