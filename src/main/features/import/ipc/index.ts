/** Request handlers for importing a running cluster. */

import type { ClusterOperations } from '../../../cluster/index.js';
import type { SomeHandlers } from '../../../ipc/gateway.js';
import { hostOfInput } from '../../../ipc/hosts.js';
import type { Tasks } from '../../../ipc/tasks.js';
import { importDocument } from '../operations.js';

export function importHandlers(cluster: ClusterOperations, tasks: Tasks) {
  return {
    'cluster:import': ({ task, hosts, token }) =>
      tasks.run(task, (signal) =>
        importDocument(
          cluster,
          hosts.map((host) => ({ ...hostOfInput(host), ...(token === true ? { token: 'prompt' } : {}) })),
          signal,
        ),
      ),
  } satisfies SomeHandlers;
}
