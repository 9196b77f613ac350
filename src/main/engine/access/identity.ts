/**
 * Tells clusters apart by the node IDs of their servers. Raft and gossip report them; the catalog would not do, because a restore replaces
 * it. Only the agent's own datacenter counts, since it receives every request that names none.
 */
import { RaftyardError, toEnvelope } from '../../../shared/errors.js';
import type { IdentifiedServer, NewClusterQuestion } from '../../../shared/live/identity.js';
import type { ClusterIdentity } from '../../../shared/live/types.js';
import { visibleIn } from '../../../shared/reading.js';
import { msg } from '../../../shared/text/index.js';
import type { Connection } from '../../../shared/topology/connection.js';
import { uuid } from '../../../shared/topology/fields.js';
import type { ConsulApi, Member } from '../../consul/client.js';
import { NotSent } from '../../consul/refusals.js';
import { inTime } from '../../lib/wait.js';
import { acceptedCluster, recordCluster, shareServer } from '../../store/cluster-identities.js';
import { readSnapshots } from '../../store/snapshots/index.js';
import { serverIdsOf } from '../../store/snapshots/origin.js';

export interface AddressDocument {
  readonly id: string;
  readonly name: string;
  readonly connection: Connection;
}

export interface FoundCluster extends ClusterIdentity {
  readonly servers: readonly IdentifiedServer[];
}

/** Why a cluster is identified. Saving its snapshot counts as a change. */
export type Purpose = 'read' | 'change';

/** Before Raft protocol 3, a server's ID is its address, which two clusters can share. */
const withNodeId = <T extends { readonly id: string }>(servers: readonly T[]): T[] =>
  servers.filter(({ id }) => uuid(id) === undefined);

export const idsOf = (servers: readonly { readonly id: string }[]): string[] =>
  withNodeId(servers).map(({ id }) => id);

/** A lost connection stays an error: that is the moment at which a tunnel is replaced. */
function unlessRefused(error: unknown): null {
  if (error instanceof NotSent || toEnvelope(error).code === 'consul-api') return null;
  throw error;
}

export const serversAmong = (members: readonly Member[] | null): IdentifiedServer[] =>
  withNodeId(
    (members ?? [])
      .filter(({ server, status }) => server && status !== 'left')
      .map(({ name, address, tags }) => ({ id: tags['id'] ?? '', name, address })),
  );

/** A server that has never had a leader holds the request for longer than its timeout. Gossip has the same IDs. */
const RAFT_MS = 3000;

async function readServers(
  api: ConsulApi,
  mayReadRaft: boolean,
  purpose: Purpose,
): Promise<IdentifiedServer[]> {
  let failure: unknown;
  const orNull = (error: unknown): null => {
    if (toEnvelope(error).retryable) failure = error;
    return unlessRefused(error);
  };
  const asked = mayReadRaft ? api.raftConfiguration().catch(orNull) : Promise.resolve(null);
  const raft = await (purpose === 'read' ? inTime(RAFT_MS, asked) : asked);
  const peers = withNodeId(raft?.servers ?? []).map(({ id, node, address }) => ({ id, name: node, address }));
  const servers = peers.length > 0 ? peers : serversAmong(await api.members().catch(orNull));
  // A change may go unverified if the servers are hidden, but not because a request happened to fail.
  if (servers.length === 0 && failure !== undefined && purpose === 'change') throw failure;
  return servers;
}

/** Returns the IDs that are known before this computer's first contact: from the document, or else from its latest snapshots. */
async function inheritedIds({ id, connection }: AddressDocument): Promise<readonly string[]> {
  if (connection.serverIds !== undefined) return connection.serverIds;
  const known: string[] = [];
  const snapshots = await readSnapshots(id);
  // Only the records of the agent's own datacenter have nodes.
  for (const { nodes } of visibleIn(snapshots) ?? []) {
    const ids = serverIdsOf({ nodes });
    if (known.length === 0 || shareServer(known, ids)) known.push(...ids);
  }
  if (known.length > 0 || snapshots.state === 'complete') return known;
  // Whichever cluster answers would otherwise be recorded as the one that these snapshots belong to.
  const { reason, hint } = snapshots.gap;
  throw new RaftyardError('io', msg`cannot verify the cluster by its earlier snapshots: ${reason}`, { hint });
}

/** Returns the node IDs of the cluster that a document stands for; empty if none was ever read. @throws RaftyardError io */
export const knownIds = async (document: AddressDocument): Promise<readonly string[]> =>
  acceptedCluster(document.id)?.servers ?? (await inheritedIds(document));

/** Compares node IDs with the known ones, and records new servers of the document's cluster. @throws RaftyardError io */
export async function followServers(
  document: AddressDocument,
  ids: readonly string[],
): Promise<ClusterIdentity> {
  const stored = acceptedCluster(document.id);
  const known = stored?.servers ?? (await inheritedIds(document));
  const isSame = known.length === 0 || shareServer(known, ids);
  const servers = isSame ? [...known, ...ids] : known;
  if (servers.some((id) => stored?.servers.includes(id) !== true))
    // Monitoring must work with a read-only data directory. The document's IDs still apply there.
    await recordCluster(document.id, { servers }).catch(() => undefined);
  const match = isSame ? 'same' : 'other';
  return { match: ids.length === 0 ? 'unknown' : match, accepted: stored?.number ?? 0 };
}

/** Identifies the cluster that answers. @param api for the agent's own datacenter @throws RaftyardError io, and connection errors */
export async function findCluster(
  document: AddressDocument,
  api: ConsulApi,
  mayReadRaft = true,
  purpose: Purpose = 'read',
): Promise<FoundCluster> {
  const servers = await readServers(api, mayReadRaft, purpose);
  return { ...(await followServers(document, idsOf(servers))), servers };
}

/**
 * Makes a document stand for the cluster that was found, if the user confirms it.
 * @returns whether the user did
 * @throws RaftyardError io, and connection errors
 */
export async function acceptCluster(
  { id, name, connection }: AddressDocument,
  api: ConsulApi,
  { servers }: FoundCluster,
  confirm: (question: NewClusterQuestion) => Promise<boolean>,
): Promise<boolean> {
  const federated = idsOf(serversAmong(await api.members({ wan: true }).catch(unlessRefused)));
  const listed = shareServer(connection.serverIds ?? [], idsOf(servers));
  if (!(await confirm({ cluster: name, address: connection.address, servers, listed }))) return false;
  await recordCluster(id, { servers: idsOf(servers), federated }, { accept: true });
  return true;
}
