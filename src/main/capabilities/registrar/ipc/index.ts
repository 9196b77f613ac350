/** Request handlers for the containers of a cluster's hosts. */

import type { Topology } from '../../../../shared/topology/types.js';
import { topologyOf } from '../../../engine/state/topology-of.js';
import type { SomeHandlers } from '../../../ipc/gateway.js';
import type { Tasks } from '../../../ipc/tasks.js';
import type { ClusterOperations } from '../../../operations/cluster.js';
import { listContainers, pollContainers } from '../list.js';

export function registrarHandlers(cluster: ClusterOperations, tasks: Tasks, watched: () => Topology) {
  return {
    // The app polls this request, so it must not prompt for the passphrase; the live view does that.
    'containers:list': ({ task, text, node }) =>
      tasks.run(task, (signal) => listContainers(cluster, topologyOf(text), { node, signal, unlock: false })),
    'live:containers': ({ hosts }) => pollContainers(cluster, watched(), hosts),
    'containers:remove-instance': ({ task, text, node, id }) =>
      tasks.run(task, (signal) => cluster.run('deregister', topologyOf(text), { node, id }, { signal })),
  } satisfies SomeHandlers;
}
