/** Request handlers for rehearsals. */

import type { SomeHandlers } from '../../../ipc/gateway.js';
import type { HeldPlans } from '../../../ipc/held-plans.js';
import type { Tasks } from '../../../ipc/tasks.js';
import type { ClusterOperations } from '../../../operations/cluster.js';
import { twinServices } from '../../range/ipc/index.js';
import { rehearse } from '../rehearse.js';

export function rehearsalHandlers(cluster: ClusterOperations, tasks: Tasks, plans: HeldPlans) {
  return {
    'cluster:rehearse': ({ task, plan: id, consul }) =>
      tasks.run(task, (signal) =>
        rehearse(
          {
            planned: plans.get(id),
            cluster,
            signal,
            onProgress: tasks.note(task),
            ...(consul && { consul }),
          },
          twinServices,
        ),
      ),
  } satisfies SomeHandlers;
}
