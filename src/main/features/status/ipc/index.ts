/** Request handlers for single readings of a datacenter. */

import type { Topology } from '../../../../shared/topology/types.js';
import type { SomeHandlers } from '../../../ipc/gateway.js';
import type { ClusterOperations } from '../../../operations/cluster.js';
import { readAutopilot } from '../operations.js';
import { readDatacenter } from '../read-datacenter.js';

export function statusHandlers(cluster: ClusterOperations, watched: () => Topology) {
  return {
    'live:autopilot': ({ datacenter }) => readAutopilot(cluster, watched(), datacenter, { unlock: false }),
    'live:read': ({ datacenter, through }) => {
      const topology = watched();
      return cluster.ask(topology, (context) => readDatacenter(topology, datacenter, through, context), {
        unlock: false,
      });
    },
  } satisfies SomeHandlers;
}
