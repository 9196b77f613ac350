/** Queues the stops of servers, so that the second of two waits for the first instead of failing on its locks. */

import type { Topology } from '../../../shared/topology/types.js';
import { oneServerAtATime } from '../../engine/apply/gate.js';
import type { RunOptions } from '../../engine/runner/types.js';
import type { ClusterOperations } from '../cluster.js';
import type { AgentRequest } from './definition.js';
import { serverNamed } from './gate.js';

/** The stops that this process has requested, by cluster and datacenter. */
const stops = { apply: { restartQueues: new Map() } };

/** Starts or stops a node's agent. @throws RaftyardError lock-held, blocked, usage, conflict, docker-failed, and connection errors */
export async function operateAgent(
  cluster: ClusterOperations,
  topology: Topology,
  request: AgentRequest,
  options: RunOptions,
): Promise<{ readonly changed: boolean }> {
  const run = () => cluster.run('start-stop', topology, request, options);
  const server = serverNamed(topology, request.node);
  if (request.operation === 'start' || request.anyway === true || server === undefined) return await run();
  return await oneServerAtATime(stops, `${topology.id}/${server.datacenter}`, run);
}
