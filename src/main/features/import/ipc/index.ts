/** Request handlers for importing a running cluster. */

import { topologyOf } from '../../../engine/state/topology-of.js';
import { hostsOf } from '../../../ipc/entered.js';
import type { SomeHandlers } from '../../../ipc/gateway.js';
import type { Tasks } from '../../../ipc/tasks.js';
import type { ClusterOperations } from '../../../operations/cluster.js';
import { importDocument } from '../operations.js';

export function importHandlers(cluster: ClusterOperations, tasks: Tasks) {
  return {
    'cluster:import': ({ task, connected, ...entered }) =>
      tasks.run(task, (signal) =>
        importDocument(
          cluster,
          hostsOf(entered),
          signal,
          connected === undefined ? undefined : topologyOf(connected),
        ),
      ),
  } satisfies SomeHandlers;
}
