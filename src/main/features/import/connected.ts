/** An import that continues the document of a cluster connected by address. Its ID carries the snapshots and the history. */
import { RaftyardError } from '../../../shared/errors.js';
import { msg, type Text } from '../../../shared/text/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import { idsOf, knownIds, serversAmong } from '../../engine/access/identity.js';
import { openCluster } from '../../engine/access/index.js';
import type { ClusterOperations } from '../../operations/cluster.js';
import { recordCluster, shareServer } from '../../store/cluster-identities.js';
import { answers, type Described } from './describe.js';
import type { AddressToken } from './token.js';

/** Returns the token that was typed for a document's address, if any. @throws RaftyardError io */
export async function addressToken(
  cluster: ClusterOperations,
  topology: Topology,
  signal: AbortSignal,
): Promise<AddressToken | undefined> {
  const { id, name, connection } = topology;
  if (connection?.token !== 'prompt') return undefined;
  const token = await cluster.connections.addressToken(topology, signal).catch(() => null);
  if (token === null) return undefined;
  const known = await knownIds({ id, name, connection });
  const found = await cluster.connections
    .use(topology, signal, (context) =>
      openCluster(topology, context).query({}, async ({ api }) =>
        (await Promise.all([api.members(), api.members({ wan: true }).catch(() => [])])).flat(),
      ),
    )
    // The known servers can be verified without the address.
    .catch(() => []);
  // The address may lead to another cluster by now.
  const members = shareServer(known, idsOf(serversAmong(found))) ? found : [];
  const ids = idsOf(members.map(({ tags }) => ({ id: tags['id'] ?? '' })));
  return { cluster: name, token, members: [...known, ...ids] };
}

/** Returns the node IDs of the servers in the agents' own datacenters. */
const serverIdsAmong = (agents: readonly Described[]): string[] =>
  agents.flatMap(({ found: { agent } }) => {
    if (!answers(agent)) return [];
    const own = agent.self.server ? [{ id: agent.self.tags['id'] ?? '' }] : [];
    return idsOf([...own, ...serversAmong(agent.members)]);
  });

/**
 * Verifies that the agents belong to the connected cluster.
 * @returns a note if its address never showed a node ID
 * @throws RaftyardError usage; conflict for another cluster, or one that cannot be identified; io
 */
export async function verifyConnected(
  { id, name, connection }: Topology,
  agents: readonly Described[],
): Promise<Text[]> {
  if (connection === undefined) throw new RaftyardError('usage', msg`${name} is not connected by address`);
  const known = await knownIds({ id, name, connection });
  if (known.length === 0)
    return [msg`The node IDs of ${name} are unknown. Check yourself that these hosts run it.`];
  const found = serverIdsAmong(agents);
  if (found.length === 0)
    throw new RaftyardError('conflict', msg`cannot verify that these hosts run ${name}`, {
      hint: msg`Include a running server. With ACLs, provide a token that can read agents and nodes.`,
    });
  if (!shareServer(known, found))
    throw new RaftyardError('conflict', msg`these hosts run another cluster than ${name}`, {
      hint: msg`Include a host of the datacenter at ${connection.address}.`,
    });
  // Snapshots of its other datacenters would otherwise be marked as another cluster's.
  await recordCluster(id, { servers: known, federated: found });
  return [];
}
