/** Request handlers for name lookups. */

import type { Topology } from '../../../../shared/topology/types.js';
import type { ClusterOperations } from '../../../cluster/index.js';
import type { SomeHandlers } from '../../../ipc/gateway.js';
import type { Tasks } from '../../../ipc/tasks.js';
import { lookUpName } from '../operations.js';

export function lookupHandlers(cluster: ClusterOperations, tasks: Tasks, watched: () => Topology) {
  return {
    'live:look-up': ({ task, name, ...selector }) =>
      tasks.run(task, (signal) => lookUpName(cluster, watched(), name, selector, { signal, unlock: false })),
  } satisfies SomeHandlers;
}
