/** Request handlers for configuration drift. */

import type { Topology } from '../../../../shared/topology/types.js';
import type { SomeHandlers } from '../../../ipc/gateway.js';
import type { ClusterOperations } from '../../../operations/cluster.js';
import { findDrift } from '../operations.js';

export function driftHandlers(cluster: ClusterOperations, watched: () => Topology) {
  return {
    // The window links drift to the plan, and lists changes to an adopted agent's old files among the problems.
    'live:drift': () => findDrift(cluster, watched(), { unlock: false, planOnly: true }),
  } satisfies SomeHandlers;
}
