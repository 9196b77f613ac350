/** Request handlers for the actions on a node: start, stop, restart, the transfer of leadership, and Start Docker. */

import { RaftyardError } from '../../../../shared/errors.js';
import type { Plan } from '../../../../shared/plan/types.js';
import { msg } from '../../../../shared/text/index.js';
import type { Topology } from '../../../../shared/topology/types.js';
import { requireManaged } from '../../../engine/agents/own-container.js';
import { topologyOf } from '../../../engine/state/topology-of.js';
import type { SomeHandlers } from '../../../ipc/gateway.js';
import type { Tasks } from '../../../ipc/tasks.js';
import type { ClusterOperations } from '../../cluster.js';
import { mayUpgrade, restartNode } from '../../restart/one-agent.js';
import { SAFE_TO_STOP_MS } from '../gate.js';
import { operateAgent } from '../index.js';

async function refuseUpgrade(plan: Plan): Promise<void> {
  if (mayUpgrade(plan))
    throw new RaftyardError('conflict', msg`this restart may change the Consul version`, {
      hint: msg`Choose Restart again, and then Show the plan.`,
    });
}

export function nodeHandlers(cluster: ClusterOperations, tasks: Tasks, watched: () => Topology) {
  return {
    'live:operate': ({ task, node, operation, anyway = false }) =>
      tasks.run(task, async (signal) => {
        if (operation !== 'restart') {
          await operateAgent(cluster, watched(), { node, operation, anyway }, { signal });
          return undefined;
        }
        // The restart of an imported agent may need the confirmations of its plan.
        requireManaged(watched(), node);
        const request = { node, anyway, quorumWaitMs: SAFE_TO_STOP_MS };
        return await restartNode(cluster, watched(), request, {
          signal,
          onEvent: () => undefined,
          review: refuseUpgrade,
        });
      }),
    'cluster:start-docker': ({ task, text, host, awaitAgent }) =>
      tasks.run(task, async (signal) => {
        await cluster.run('start-docker', topologyOf(text), { host, awaitAgent }, { signal });
        return undefined;
      }),
    'live:transfer-leadership': ({ task, node }) =>
      tasks.run(task, (signal) => cluster.run('leadership', watched(), { node }, { signal })),
  } satisfies SomeHandlers;
}
