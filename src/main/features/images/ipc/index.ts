/** Request handlers for images. */

import { topologyOf } from '../../../engine/state/topology-of.js';
import type { Dialogs } from '../../../ipc/dialogs.js';
import type { SomeHandlers } from '../../../ipc/gateway.js';
import type { HeldPlans } from '../../../ipc/held-plans.js';
import type { Tasks } from '../../../ipc/tasks.js';
import type { ClusterOperations } from '../../../operations/cluster.js';
import { fetchImagesForPlan, listVersions, pinImages } from '../operations.js';

export function imageHandlers(cluster: ClusterOperations, tasks: Tasks, plans: HeldPlans, dialogs: Dialogs) {
  return {
    'cluster:choose-archive': async () => {
      const path = await dialogs.openArchive();
      return path === null ? null : { path };
    },
    'cluster:pin': ({ task, text }) =>
      tasks.run(task, async (signal) => {
        const { consul, references } = await pinImages(cluster, topologyOf(text), signal);
        return { ...consul, ...references };
      }),
    'cluster:versions': ({ task, text, thorough }) =>
      tasks.run(task, (signal) => listVersions(cluster, topologyOf(text), thorough === true, signal)),
    'cluster:fetch-image': ({ task, plan: id }) =>
      tasks.run(task, async (signal) => ({
        path: await fetchImagesForPlan(cluster, plans.get(id), { signal, onNote: tasks.note(task) }),
      })),
  } satisfies SomeHandlers;
}
