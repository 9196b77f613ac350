import { encryptionOf } from '../../../shared/live/encryption.js';
import { buildLiveState } from '../../../shared/live/state.js';
import { type ClusterStatus, statusOf } from '../../../shared/live/status.js';
import { allNodes } from '../../../shared/topology/index.js';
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
    const state = buildLiveState(evidence, null, Date.now());
    return { evidence, state, found: statusOf(state, evidence.datacenters) };
  };
  const { found, state } = await readPastChange(
    read,
    (one) => one.found.healthy || !waitsForChange,
    context.signal,
  );
  const encrypted = encryptionOf(
    allNodes(topology),
    found.datacenters.flatMap(({ nodes }) => nodes),
    state.services,
    Boolean(topology.tunnel),
  );
  return { ...found, ...(encrypted && { encrypted }) };
}
