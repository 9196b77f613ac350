/** Reads the state of a running cluster once. */

import type { AutopilotValues } from '../../../shared/consul/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import type { AskOptions, ClusterStatus } from '../../engine/index.js';
import { readAsApplied } from '../../engine/lineage/applied.js';
import type { ClusterOperations } from '../../operations/cluster.js';
import { status } from './read.js';

/** Returns the cluster's status as reported by Consul. @throws RaftyardError cancelled, secrets-needed */
export async function readStatus(
  cluster: ClusterOperations,
  topology: Topology,
  signal: AbortSignal,
): Promise<ClusterStatus> {
  const found = await readAsApplied(topology, (applied) =>
    cluster.ask(applied, (context) => status(applied, context, { visitsSites: true, waitsForChange: true }), {
      signal,
      orAnonymous: true,
    }),
  );
  signal.throwIfAborted();
  return found;
}

/** Returns autopilot's settings in a datacenter; none if its Consul is too old. @throws RaftyardError consul-api … */
export function readAutopilot(
  cluster: ClusterOperations,
  topology: Topology,
  datacenter: string,
  options: AskOptions,
): Promise<AutopilotValues> {
  return cluster.open(
    topology,
    ({ query }) =>
      query({ datacenter }, async ({ api }) => (await api.autopilotConfiguration())?.values ?? {}),
    options,
  );
}
