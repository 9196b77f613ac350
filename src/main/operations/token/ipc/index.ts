/** Request handlers for temporary tokens. */

import { topologyOf } from '../../../engine/state/topology-of.js';
import type { SomeHandlers } from '../../../ipc/gateway.js';
import type { Tasks } from '../../../ipc/tasks.js';
import type { ClusterOperations } from '../../cluster.js';
import { issueManagementToken } from '../temporary-token.js';

export function operatorToolHandlers(cluster: ClusterOperations, tasks: Tasks) {
  return {
    'token:create': ({ task, text, ttlMs }) =>
      tasks.run(task, (signal) => issueManagementToken(cluster, topologyOf(text), { ttlMs, signal })),
  } satisfies SomeHandlers;
}
