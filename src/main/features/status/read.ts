import { buildLiveState } from '../../../shared/live/state.js';
import { type ClusterStatus, statusOf } from '../../../shared/live/status.js';
import type { Topology } from '../../../shared/topology/types.js';
import { type AccessContext, openCluster } from '../../engine/access/index.js';
import { observe } from '../../engine/observe/index.js';
import { readPastChange } from '../../engine/observe/past-change.js';

/** Reads a cluster, and returns its status. @throws as {@link observe} */
export async function status(
  topology: Topology,
  context: AccessContext,
  { visitsSites = false, waitsForChange = false } = {},
): Promise<ClusterStatus> {
  const read = async () => {
    const evidence = await observe(openCluster(topology, context), { visitsSites });
    return { evidence, found: statusOf(buildLiveState(evidence, null, Date.now()), evidence.datacenters) };
  };
  return (await readPastChange(read, ({ found }) => found.healthy || !waitsForChange, context.signal)).found;
}
