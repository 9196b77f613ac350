import { buildLiveState } from '../../../shared/live/state.js';
import { type ClusterStatus, statusOf } from '../../../shared/live/status.js';
import type { Topology } from '../../../shared/topology/types.js';
import { type AccessContext, openCluster } from '../../engine/access/index.js';
import { observe } from '../../engine/observe/index.js';

/** Reads a cluster once, and returns its status. @throws as {@link observe} */
export async function status(
  topology: Topology,
  context: AccessContext,
  { visitsSites = false } = {},
): Promise<ClusterStatus> {
  const evidence = await observe(openCluster(topology, context), { visitsSites });
  return statusOf(buildLiveState(evidence, null, Date.now()), evidence.datacenters);
}
