import { encryptionOf } from '../../../shared/live/encryption.js';
import { buildLiveState } from '../../../shared/live/state.js';
import { type ClusterStatus, statusOf } from '../../../shared/live/status.js';
import type { LiveService } from '../../../shared/live/types.js';
import { allNodes } from '../../../shared/topology/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import { type AccessContext, openCluster } from '../../engine/access/index.js';
import { observe } from '../../engine/observe/index.js';
import { readPastChange } from '../../engine/observe/past-change.js';
import { readDatacenter } from './read-datacenter.js';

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
  const { found } = await readPastChange(read, (one) => one.found.healthy || !waitsForChange, context.signal);
  const services = topology.tunnel ? await allServices(topology, found, context) : [];
  const members = found.datacenters.flatMap(({ nodes }) => nodes);
  const encrypted = services && encryptionOf(allNodes(topology), members, services, Boolean(topology.tunnel));
  return { ...found, ...(encrypted && { encrypted }) };
}

/** A status reads only the document's own services, but any may lead past the tunnel. Returns undefined if some cannot be read. */
async function allServices(topology: Topology, { datacenters }: ClusterStatus, context: AccessContext) {
  const services: LiveService[] = [];
  for (const { name, leader } of datacenters) {
    if (leader === null) return undefined;
    const read = await readDatacenter(topology, name, leader, context).catch(() => undefined);
    if (read === undefined || read.missing !== undefined) return undefined;
    services.push(...read.services);
  }
  return services;
}
