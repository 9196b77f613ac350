/** Request handlers for starting, restarting and stopping containers. */

import type { Message } from '../../../../shared/text/index.js';
import type { Topology } from '../../../../shared/topology/types.js';
import type { SomeHandlers } from '../../../ipc/gateway.js';
import type { Tasks } from '../../../ipc/tasks.js';
import type { ClusterOperations } from '../../cluster.js';
import { awaitAnswer } from '../answer.js';

export function startContainerHandlers(cluster: ClusterOperations, tasks: Tasks, watched: () => Topology) {
  return {
    'live:start-container': ({ task, ...asked }) => {
      const request = { ...asked, onTurn: (title: Message) => tasks.note(task)({ title }) };
      return tasks.run(task, (signal) => cluster.run('start-container', watched(), request, { signal }));
    },
    'live:await-container': ({ task, ...target }) =>
      tasks.run(task, (signal) =>
        cluster.open(watched(), (access) => awaitAnswer(access, target), { signal, unlock: false }),
      ),
  } satisfies SomeHandlers;
}
