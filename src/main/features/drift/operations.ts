/** Configuration drift. */

import PQueue from 'p-queue';
import type { Facts } from '../../../shared/plan/facts.js';
import { type Drift, driftOf } from '../../../shared/plan/index.js';
import { hostsAtOnce } from '../../../shared/plan/scale.js';
import { unavailable } from '../../../shared/reading.js';
import { allNodes } from '../../../shared/topology/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import { gapFrom } from '../../consul/reading.js';
import type { AskOptions } from '../../engine/index.js';
import { readIgnoredChanges } from '../../engine/observe/old-files.js';
import { type HostContext, withHost } from '../../host/with-host.js';
import type { ClusterOperations } from '../../operations/cluster.js';

async function readOldFiles(topology: Topology, facts: Facts, context: HostContext) {
  const reads = allNodes(topology)
    .filter(({ host }) => facts[host.name]?.reachable)
    .map(({ host, node }) => async () => {
      const read = withHost(host, context, (connection) =>
        readIgnoredChanges(
          connection,
          topology,
          node,
          async (script, args) => (await connection.script(script, args, { root: 'if-possible' })).stdout,
        ),
      );
      return [host.name, await read.catch((error: unknown) => unavailable(gapFrom(error)))] as const;
    });
  return new Map(await new PQueue({ concurrency: hostsAtOnce(topology) }).addAll(reads));
}

/** Returns the configuration drift, derived from the plan and grouped by cause. @throws RaftyardError secrets-needed, cancelled */
export async function findDrift(
  cluster: ClusterOperations,
  topology: Topology,
  { signal, unlock = true, planOnly = false }: AskOptions & { readonly planOnly?: boolean },
): Promise<Drift> {
  const secrets = await (unlock
    ? cluster.secrets.of(topology, { create: false })
    : cluster.secrets.opened(topology));
  const { facts, plan } = await cluster.planWith(topology, secrets, signal);
  if (planOnly) return driftOf(topology, facts, plan);
  const oldFiles = await cluster.connections.use(topology, signal, (context) =>
    readOldFiles(topology, facts, context),
  );
  return driftOf(topology, facts, plan, oldFiles);
}
