/** A backup without the document and the keys is of little use: every apply puts them beside the daily snapshots. */
import { dailyKept } from '../../../shared/desired/index.js';
import { allNodes, serialiseTopology } from '../../../shared/topology/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import type { ClusterSecrets } from '../../cluster/secrets/index.js';
import { agentsOf } from '../../cluster/sessions/answers.js';
import { agentApi } from '../../cluster/sessions/servers.js';
import type { ConnectionOf } from '../../host/with-host.js';
import { putBeside } from './host-folder.js';

/**
 * Puts beside the daily snapshots on hosts what a restore elsewhere needs, as it is now. Like the history, it must not fail a run: a host
 * that does not answer keeps what it has.
 * @param left hosts to leave alone
 */
export async function describeSnapshots(
  topology: Topology,
  left: ReadonlySet<string>,
  connectionOf: ConnectionOf,
  secrets: ClusterSecrets | undefined,
): Promise<void> {
  const daily = allNodes(topology).filter(
    ({ node, host }) => dailyKept(topology, node) !== undefined && !left.has(host.name),
  );
  if (daily.length === 0) return;
  const keys = await secrets?.forSnapshot().catch(() => undefined);
  await Promise.allSettled(
    daily.map(async ({ node, host, datacenter }) => {
      const connection = await connectionOf(host.name);
      const { consul, nodes } = await agentsOf(agentApi(connection, node.container));
      const record = {
        cluster: { id: topology.id, name: topology.name },
        datacenter: datacenter.name,
        nodes,
        ...(keys === undefined ? {} : { keys: keys.names }),
        document: serialiseTopology(topology),
      };
      await putBeside(connection, topology, consul, record, keys?.kit);
    }),
  );
}
