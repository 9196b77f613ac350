/**
 * Since Consul 1.15, a leader of the primary datacenter that gets a request without a token while it still replays its log creates the
 * anonymous token again, without its policies, which ends DNS. A server whose Raft snapshot has that token knows it from its start, but
 * Consul takes the first snapshot only after 16,384 entries. Source: ResolveIdentityFromToken in Consul's agent/consul/acl_server.go.
 */
import { imageFamily } from '../../../shared/consul/index.js';
import { MANAGEMENT_TOKEN, primaryDatacenter } from '../../../shared/desired/index.js';
import { errorText, RaftyardError } from '../../../shared/errors.js';
import { english, type Message, msg, suggest } from '../../../shared/text/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import { reaches } from '../../../shared/values/index.js';
import type { ConsulApi, Self } from '../../consul/client.js';
import { attempt } from '../../consul/reading.js';
import { AWAITS_ENTRY, NEXT_ENTRY } from '../../consul/snapshot.js';
import { pollUntil, retry } from '../../lib/wait.js';
import { ANONYMOUS } from '../acl/inventory.js';
import type { NodeLocation } from '../agents/servers.js';
import { verifiedAgent } from '../agents/verified-agent.js';
import type { GateContext } from './context.js';

const CATCHING_UP = { everyMs: 250, withinMs: 10_000 };

const isAffected = (version = ''): boolean => reaches(version, '1.15.0') !== false;
const hasAffectedImage = ({ image }: Topology): boolean => isAffected(imageFamily(image).version);

async function takeSnapshot(api: ConsulApi): Promise<void> {
  // Raft has stored it before the first byte is sent.
  for await (const _chunk of await api.snapshot({ stale: true })) break;
}

/** Makes a server take a snapshot before it restarts. Without a management token, the application check finds the loss. */
export async function keepAnonymousToken(
  { connection, secrets, signal, topology }: GateContext,
  place: NodeLocation,
  { acl, version, datacenter }: Self,
): Promise<void> {
  if (acl?.enabled !== true || !['', datacenter].includes(acl.primary)) return;
  // The restart may be an upgrade.
  if (!isAffected(version) && !hasAffectedImage(topology)) return;
  const take = async (): Promise<void> =>
    takeSnapshot(verifiedAgent(connection, place, secrets, MANAGEMENT_TOKEN, signal));
  await attempt(take());
}

/** Returns the index of the token's last change; undefined if the server's last snapshot has it. */
async function unsavedChange(api: ConsulApi): Promise<number | undefined> {
  const [changed, { raft }] = await Promise.all([api.aclTokenIndex(ANONYMOUS), api.self()]);
  return raft?.snapshotIndex != null && raft.snapshotIndex >= changed ? undefined : changed;
}

type Access = Pick<GateContext, 'connectionOf' | 'secrets' | 'signal' | 'topology'>;

const affectedAmong = ({ topology, secrets }: Access, nodes: readonly NodeLocation[]): NodeLocation[] =>
  topology.secure.acl && hasAffectedImage(topology) && secrets?.has(MANAGEMENT_TOKEN) === true
    ? nodes.filter(({ role, datacenter }) => role === 'server' && datacenter === primaryDatacenter(topology))
    : [];

const apiOf = async ({ connectionOf, secrets, signal }: Access, server: NodeLocation): Promise<ConsulApi> =>
  verifiedAgent(await connectionOf(server.host), server, secrets, MANAGEMENT_TOKEN, signal);

/** Returns whether a server among these nodes needs {@link persistAnonymousToken}, or cannot be asked. */
export async function mayLoseAnonymousToken(
  access: Access,
  nodes: readonly NodeLocation[],
): Promise<boolean> {
  const changes = await Promise.allSettled(
    affectedAmong(access, nodes).map(async (server) => unsavedChange(await apiOf(access, server))),
  );
  access.signal.throwIfAborted();
  return changes.some((one) => one.status === 'rejected' || one.value !== undefined);
}

/** A snapshot of a large cluster is costly, so a server whose last one has the present token takes none. */
async function snapshotIfOutdated(api: ConsulApi, signal: AbortSignal): Promise<void> {
  const changed = await unsavedChange(api);
  if (changed === undefined) return;
  const hasToken = async (): Promise<boolean> => ((await api.self()).raft?.appliedIndex ?? 0) >= changed;
  if (!(await pollUntil({ ...CATCHING_UP, signal }, hasToken, (has) => has)))
    throw new RaftyardError('consul-api', msg`the server has not caught up with the leader`);
  const isTransient = (error: unknown): boolean => AWAITS_ENTRY.test(english(errorText(error)));
  await retry({ ...NEXT_ENTRY, signal, isTransient }, () => takeSnapshot(api));
}

/**
 * Protects the anonymous token against restarts that Raftyard does not make, such as those after a power failure.
 * @returns a note for each server among these nodes that may be unprotected
 */
export async function persistAnonymousToken(
  access: Access,
  nodes: readonly NodeLocation[],
): Promise<Message[]> {
  const notes = affectedAmong(access, nodes).map(async (server) => {
    try {
      await snapshotIfOutdated(await apiOf(access, server), access.signal);
      return [];
    } catch (error) {
      return msg`${server.name} may lack the Raft snapshot that keeps DNS working after a power failure: ${errorText(error)}. The next apply tries again${suggest('apply')}.`;
    }
  });
  return (await Promise.all(notes)).flat();
}
