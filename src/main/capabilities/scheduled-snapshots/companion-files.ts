/** Every apply stores the document and the recovery kit next to the daily snapshots, since a restore elsewhere needs them. */
import { dailyKept } from '../../../shared/desired/index.js';
import { allNodes, serialiseTopology } from '../../../shared/topology/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import { agentsOf } from '../../engine/agents/answers.js';
import { agentApi } from '../../engine/agents/servers.js';
import type { ClusterSecrets } from '../../engine/secrets/index.js';
import { putBeside } from '../../engine/snapshots/host-folder.js';
import type { ConnectionOf } from '../../host/with-host.js';

/**
 * Updates the restore metadata next to the daily snapshots on hosts. Must not fail a run: an unreachable host keeps its old files.
 * @param left hosts to skip
 * @param lineage its ID
 */
export async function describeSnapshots(
  topology: Topology,
  left: ReadonlySet<string>,
  connectionOf: ConnectionOf,
  secrets: ClusterSecrets | undefined,
  lineage: string | undefined,
): Promise<void> {
  const daily = allNodes(topology).filter(
    ({ node, host }) => dailyKept(topology, node) !== undefined && !left.has(host.name),
  );
  if (daily.length === 0) return;
  const keys = await secrets?.forRunSnapshot();
  await Promise.allSettled(
    daily.map(async ({ node, host, datacenter }) => {
      const connection = await connectionOf(host.name);
      const { consul, nodes } = await agentsOf(agentApi(connection, node.container));
      const record = {
        cluster: { id: topology.id, name: topology.name },
        ...(lineage === undefined ? {} : { lineage }),
        datacenter: datacenter.name,
        nodes,
        ...(keys === undefined ? {} : { keys: keys.names }),
        document: serialiseTopology(topology),
      };
      await putBeside(connection, topology, consul, record, keys?.kit);
    }),
  );
}
