/** Request handlers for applications. */

import { topologyOf } from '../../../engine/state/topology-of.js';
import type { SomeHandlers } from '../../../ipc/gateway.js';
import type { Tasks } from '../../../ipc/tasks.js';
import type { ClusterOperations } from '../../../operations/cluster.js';
import { checkApplication } from '../check.js';
import { applicationEnv } from '../env.js';
import { applicationsInOverlap } from '../rotation.js';

const masked = (content: string): string => content.replace(/^(\w*TOKEN=).*$/gm, '$1••••••••');

export function applicationHandlers(cluster: ClusterOperations, tasks: Tasks) {
  return {
    'applications:env': ({ task, text, name, reveal, ...where }) =>
      tasks.run(task, async (signal) => {
        const env = await applicationEnv(cluster, topologyOf(text), name, { ...where, signal });
        return reveal ? env : { ...env, content: masked(env.content) };
      }),
    'applications:check': ({ task, text, name, ...where }) =>
      tasks.run(task, (signal) => checkApplication(cluster, topologyOf(text), name, { ...where, signal })),
    'applications:in-overlap': ({ text }) => applicationsInOverlap(cluster, topologyOf(text)),
  } satisfies SomeHandlers;
}
