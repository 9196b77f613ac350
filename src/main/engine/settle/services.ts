/** Compares the services of agents with the catalog. `status` compares only checks, which a service need not have. */

import { type Evidence, lastKnown, PENDING } from '../../../shared/live/evidence.js';
import type { Expectation } from '../../../shared/settled/pending.js';
import type { ServiceComparison } from '../../../shared/settled/unmet.js';
import type { ConsulApi } from '../../consul/client.js';
import { isTrialId } from '../../consul/trial.js';
import type { ClusterAccess } from '../access/index.js';
import { Observer } from '../observe/observer.js';

/** Returns the IDs that differ in what DNS answers: name, address, port or tags. Like DNS, it accepts any server's copy of the catalog. */
async function differingServices(api: ConsulApi, node: string): Promise<string[]> {
  const lists = await Promise.all([api.agentInstances(), api.registeredServices(node)]);
  const [own, listed] = lists.map(
    (list) =>
      new Map(
        list
          // The leader registers the service `consul`.
          .filter(({ id, name }) => name !== 'consul' && !isTrialId(id))
          .map(({ id, name, address, port, tags }) => [id, JSON.stringify([name, address, port, tags])]),
      ),
  );
  const ids = new Set([...(own?.keys() ?? []), ...(listed?.keys() ?? [])]);
  return [...ids].filter((id) => own?.get(id) !== listed?.get(id)).sort();
}

/** Asks each agent whose catalog entries are expected to settle. @throws RaftyardError cancelled */
export async function compareServices(
  access: ClusterAccess,
  evidence: Evidence,
  { datacenters, conditions, nodes }: Expectation,
  signal: AbortSignal,
): Promise<ServiceComparison[]> {
  if (!conditions.includes('catalog')) return [];
  // Behind a load balancer, the two lists could be those of different agents.
  const addressed = lastKnown(evidence.address?.agent ?? PENDING);
  const observer = new Observer(access);
  const asked = evidence.datacenters
    .filter(({ name, forwarded }) => datacenters.includes(name) && !forwarded)
    .flatMap(({ name }) => observer.sources(name))
    .map((source) => ({ source, node: source.node || (!addressed?.balanced && addressed?.name) || '' }))
    .filter(({ node }) => node !== '' && nodes?.changed.includes(node) !== false)
    .map(async ({ source, node }) => ({
      datacenter: source.datacenter,
      node,
      differing: await observer.read(source, signal, (api) => differingServices(api, node)),
    }));
  return await Promise.all(asked).finally(() => observer.close());
}
