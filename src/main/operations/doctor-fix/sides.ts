/** Saves a snapshot of each side of a split cluster. */
import type { Topology } from '../../../shared/topology/types.js';
import { saveSnapshot } from '../../engine/snapshots/save.js';
import type { Examination } from '../../features/doctor/examine.js';

/** Any other server could answer for another side. */
const withOnly = (topology: Topology, node: string): Topology => ({
  ...topology,
  datacenters: topology.datacenters.map((datacenter) =>
    datacenter.nodes.some(({ name }) => name === node)
      ? { ...datacenter, nodes: datacenter.nodes.filter(({ name }) => name === node) }
      : datacenter,
  ),
});

/** Returns their paths, in the order of the servers. @throws the errors of {@link saveSnapshot} */
export function saveSides(
  { open }: Examination,
  datacenter: string,
  servers: readonly string[],
  signal: AbortSignal,
): Promise<string[]> {
  return open(async ({ topology, context, secrets }) => {
    const paths: string[] = [];
    // A side may have lost its quorum.
    const request = { datacenter, stale: true, document: topology };
    for (const node of servers)
      paths.push((await saveSnapshot(withOnly(topology, node), request, context, await secrets())).path);
    return paths;
  }, signal);
}
