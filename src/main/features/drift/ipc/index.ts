/** Request handlers for configuration drift. */

import type { Topology } from '../../../../shared/topology/types.js';
import type { ClusterOperations } from '../../../cluster/index.js';
import type { SomeHandlers } from '../../../ipc/gateway.js';
import { findDrift } from '../operations.js';

export function driftHandlers(cluster: ClusterOperations, watched: () => Topology) {
  return {
    'live:drift': () => findDrift(cluster, watched(), { unlock: false }),
  } satisfies SomeHandlers;
}
