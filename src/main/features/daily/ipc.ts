/** Request handlers for daily work with a running cluster. */
import type { ClusterOperations } from '../../cluster/index.js';
import { topologyOf } from '../../cluster/topology-of.js';
import type { SomeHandlers } from '../../ipc/gateway.js';
import type { Tasks } from '../../ipc/tasks.js';
import { issueManagementToken } from './token.js';

export function dailyHandlers(cluster: ClusterOperations, tasks: Tasks) {
  return {
    'token:create': ({ task, text, ttlMs }) =>
      tasks.run(task, (signal) => issueManagementToken(cluster, topologyOf(text), { ttlMs, signal })),
  } satisfies SomeHandlers;
}
