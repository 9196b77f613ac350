/** Request handlers for upgrades. */

import { topologyOf } from '../../../engine/state/topology-of.js';
import type { SomeHandlers } from '../../../ipc/gateway.js';
import type { Tasks } from '../../../ipc/tasks.js';
import type { ClusterOperations } from '../../cluster.js';
import { findUpgradePath, listUpgradeTasks } from '../operations.js';

export function upgradeHandlers(cluster: ClusterOperations, tasks: Tasks) {
  return {
    'cluster:upgrade': ({ task, text, version }) =>
      tasks.run(task, async (signal) => {
        const topology = topologyOf(text);
        const upgradePath = await findUpgradePath(cluster, topology, version, signal);
        return {
          way: upgradePath,
          tasks: await listUpgradeTasks(cluster, topology, upgradePath, { signal }),
        };
      }),
  } satisfies SomeHandlers;
}
