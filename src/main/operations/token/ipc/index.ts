/** Request handlers for temporary tokens. */

import { topologyOf } from '../../../engine/state/topology-of.js';
import type { SomeHandlers } from '../../../ipc/gateway.js';
import type { Tasks } from '../../../ipc/tasks.js';
import type { ClusterOperations } from '../../cluster.js';

export function tokenHandlers(cluster: ClusterOperations, tasks: Tasks) {
  return {
    'token:create': ({ task, text, ttlMs }) =>
      tasks.run(task, (signal) => cluster.run('token', topologyOf(text), { ttlMs }, { signal })),
  } satisfies SomeHandlers;
}
