/** Request handlers for the history of a cluster. */

import { topologyOf } from '../../../engine/state/topology-of.js';
import type { SomeHandlers } from '../../../ipc/gateway.js';
import type { Tasks } from '../../../ipc/tasks.js';
import type { ClusterOperations } from '../../../operations/cluster.js';
import { readHistory } from '../operations.js';

export function historyHandlers(cluster: ClusterOperations, tasks: Tasks) {
  return {
    'cluster:history': ({ task, text }) =>
      tasks.run(task, (signal) => readHistory(cluster, topologyOf(text), signal)),
  } satisfies SomeHandlers;
}
