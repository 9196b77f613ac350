/** Request handlers for starting and stopping agents. */

import type { Topology } from '../../../../shared/topology/types.js';
import type { ClusterOperations } from '../../../cluster/index.js';
import type { SomeHandlers } from '../../../ipc/gateway.js';
import type { Tasks } from '../../../ipc/tasks.js';
import { operateAgent, transferLeader } from '../operations.js';

export function nodeHandlers(cluster: ClusterOperations, tasks: Tasks, watched: () => Topology) {
  return {
    'live:operate': ({ task, node, operation, anyway = false }) =>
      tasks.run(task, async (signal) => {
        await operateAgent(cluster, watched(), node, operation, { signal, anyway });
        return undefined;
      }),
    'live:transfer-leadership': ({ task, node }) =>
      tasks.run(task, (signal) => transferLeader(cluster, watched(), node, signal)),
  } satisfies SomeHandlers;
}
