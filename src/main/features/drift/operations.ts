/** Configuration drift. */

import { type Drift, driftOf } from '../../../shared/plan/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import type { AskOptions, ClusterOperations } from '../../cluster/index.js';

/** Returns the configuration drift, derived from the plan and grouped by cause. @throws RaftyardError secrets-needed, cancelled */
export async function findDrift(
  cluster: ClusterOperations,
  topology: Topology,
  { signal, unlock = true }: AskOptions,
): Promise<Drift> {
  const secrets = await (unlock
    ? cluster.secrets.of(topology, { create: false })
    : cluster.secrets.opened(topology));
  const { facts, plan } = await cluster.planWith(topology, secrets, signal);
  return driftOf(topology, facts, plan);
}
