/** Request handlers for maintenance mode and service instances. */

import { msg } from '../../../../shared/text/index.js';
import type { Topology } from '../../../../shared/topology/types.js';
import type { SomeHandlers } from '../../../ipc/gateway.js';
import type { Tasks } from '../../../ipc/tasks.js';
import type { ClusterOperations } from '../../cluster.js';
import { readEffect } from '../effect.js';
import { readMeta, reviewInstances } from '../instances/review.js';

export function maintenanceHandlers(cluster: ClusterOperations, tasks: Tasks, watched: () => Topology) {
  return {
    'live:maintenance-effect': ({ task, ...target }) =>
      tasks.run(task, (signal) =>
        cluster.open(watched(), (access) => readEffect(access, target), { signal, unlock: false }),
      ),
    'live:maintenance': ({ task, ...request }) =>
      tasks.run(task, (signal) => cluster.run('maintenance', watched(), request, { signal })),
    'live:instance-meta': ({ task, instance }) =>
      tasks.run(task, (signal) =>
        cluster.open(watched(), (access) => readMeta(access, instance), { signal, unlock: false }),
      ),
    'live:review-instances': ({ task, action, instances }) =>
      tasks.run(task, (signal) =>
        cluster.open(watched(), (access) => reviewInstances(access, action, instances), { signal }),
      ),
    'live:change-instances': ({ task, ...request }) => {
      const [note, total] = [tasks.note(task), request.instances.length];
      const onProgress = (done: number): void =>
        note({ title: msg`${done} of ${total}`, progress: done / total });
      return tasks.run(task, (signal) =>
        cluster.run('maintenance-instances', watched(), { ...request, onProgress }, { signal }),
      );
    },
  } satisfies SomeHandlers;
}
