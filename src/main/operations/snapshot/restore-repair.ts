/** What a restore does with a login on the hosts: it verifies the recipient, and keeps tokens, autopilot and agents working. */

import type { AutopilotValues } from '../../../shared/consul/index.js';
import {
  MANAGEMENT_TOKEN,
  primaryDatacenter,
  READ_TOKEN,
  REPLICATION_TOKEN,
  WRITE_TOKEN,
} from '../../../shared/desired/index.js';
import { RaftyardError } from '../../../shared/errors.js';
import { complete, gapOf, type Reading, visibleIn } from '../../../shared/reading.js';
import type {
  PlannedRestore,
  Receiver,
  Restored,
  RestorePart,
  SavedSnapshot,
} from '../../../shared/snapshots/index.js';
import { type Message, msg } from '../../../shared/text/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import type { ConsulApi, OtherDatacenter } from '../../consul/client.js';
import { unlessConnectIsOff } from '../../consul/connect-ca.js';
import { attempt } from '../../consul/reading.js';
import type { ManagementAccess } from '../../engine/access/management.js';
import {
  OWN_TOKEN_REVOKED,
  type RevivedToken,
  revokeAgain,
  revokedAgainNotes,
  uncheckedRevocations,
} from '../../engine/acl/revived.js';
import { isRevoked, RevocationList } from '../../engine/acl/revoked.js';
import { nodeLocations } from '../../engine/agents/servers.js';
import { verifiedAgent } from '../../engine/agents/verified-agent.js';
import { retryUntilReady } from '../../engine/apply/context.js';
import { writeAutopilot } from '../../engine/apply/steps/autopilot.js';
import { releaseNodeNames } from '../../engine/apply/steps/register.js';
import type { ClusterSecrets } from '../../engine/secrets/index.js';
import type { HostConnection } from '../../host/types.js';
import { type ConnectionOf, withHosts } from '../../host/with-host.js';
import { reconnectAgents, removeFormerNodes } from './restore-agents.js';
import { type PreservedAcls, restoreTokens, tokensToPreserve } from './restore-tokens.js';

/**
 * Refuses to send the archive, which contains all keys and tokens, to a host that is trusted only by the document.
 * @throws RaftyardError blocked, host-key-changed
 */
export async function refuseUnknownHost(
  connection: HostConnection | null,
  to: Receiver | null,
  secrets: ClusterSecrets | undefined | null,
): Promise<void> {
  // An address is verified before every write.
  if (connection === null) return;
  const host = connection.host.name;
  if (to === null) {
    if ((await secrets?.heldBy(connection)) === true) return;
    throw new RaftyardError('blocked', msg`this host has never received the cluster secrets`, {
      host,
      hint: msg`A snapshot contains all cluster secrets. If you trust the host, apply the document first and confirm it.`,
    });
  }
  if (connection.hostKey !== to.hostKey)
    throw new RaftyardError('host-key-changed', msg`its host key differs from the confirmed one`, {
      host,
    });
}

type Revocations = Awaited<ReturnType<RevocationList['read']>>;

/** Reads the list of revoked tokens from the servers' hosts. */
export const readRevocations = (
  { topology, context }: Pick<ManagementAccess, 'topology' | 'context'>,
  secrets: ClusterSecrets,
): Promise<Revocations> =>
  withHosts(topology.hosts, context, (connectionOf) => new RevocationList(secrets, connectionOf).read());

/** Cluster state that must be preserved across a restore. */
interface Present {
  /** null unless Raftyard owns the tokens. */
  readonly carried: PreservedAcls | null;
  /** null unless Raftyard owns the tokens. */
  readonly revocations: Revocations | null;
  /** IDs of the Connect CA roots; empty if no client depends on them. */
  readonly roots: Reading<readonly string[]>;
  /** They depend on the present servers, not on those of the snapshot; null if there are none to keep. */
  readonly autopilot: Reading<{ readonly values: AutopilotValues } | null>;
}

const readRoots = (api: ConsulApi, place: OtherDatacenter | undefined): Promise<Present['roots']> =>
  attempt(unlessConnectIsOff(api.connectRoots(place), []));

/** Returns whether an archive may have tokens that Raftyard created under another cluster ID. */
export const mayHaveForeignTokens = (
  topology: Topology,
  { datacenter, record }: Pick<PlannedRestore, 'datacenter' | 'record'>,
): boolean => datacenter === primaryDatacenter(topology) && record?.cluster.id !== topology.id;

/** Reads the state to preserve across a restore. @throws RaftyardError secrets-needed if the store is outdated */
export function readPresent(
  { topology, context, tokens, routes, manage }: ManagementAccess,
  datacenter: string,
): Promise<Present> {
  const clients = routes.some(({ node }) => node?.role === 'client' && node.datacenter === datacenter);
  return manage({ datacenter }, async ({ api, place, asked }) => {
    if (tokens !== undefined) await refuseUnknownHost(asked.login, null, tokens);
    return {
      carried: tokens === undefined ? null : await tokensToPreserve(api, topology, tokens),
      revocations: tokens === undefined ? null : await readRevocations({ topology, context }, tokens),
      autopilot: place === undefined ? await attempt(api.autopilotConfiguration()) : complete(null),
      roots: topology.secure.tls && clients ? await readRoots(api, place) : complete([]),
    };
  });
}

export interface RepairOptions {
  /** Called when a part of the restore begins. */
  readonly onPart: (title: Message, part: RestorePart) => void;
  /** Leaves the catalog as the archive has it, including the nodes that this cluster lacks. */
  readonly keepCatalog?: boolean;
}

/** Restores Raftyard's tokens and autopilot's settings, and registers the agents again. */
export function repair(
  { topology, tokens: secrets, query, manage }: ManagementAccess,
  { datacenter, record, oldCredentials }: PlannedRestore,
  { carried, revocations, roots, autopilot, nodes }: Present & Pick<SavedSnapshot, 'nodes'>,
  connectionOf: ConnectionOf,
  { onPart, keepCatalog }: RepairOptions,
): Promise<Pick<Restored, 'tokens' | 'notes' | 'revokedAgain'>> {
  const places = nodeLocations(topology);
  const ids = new Map(nodes.map(({ name, id }) => [name, id]));
  return manage({ datacenter }, async ({ place, asked }) => {
    const connection = await connectionOf(asked.host);
    const { signal } = new AbortController();
    const reach = { connection, connectionOf, signal, nodes: new Map(places.map((one) => [one.name, one])) };
    const apiWith = (token: string | (() => string)): ConsulApi =>
      verifiedAgent(connection, asked, secrets, token);
    let tokens: boolean | null = null;
    const notes: Message[] = [];
    // The archive also has those that replication removes from a secondary datacenter before anything can list them.
    const seen = new Map<string, RevivedToken>(
      oldCredentials.revokedTokens?.map((one) => [one.accessor, one]),
    );
    if (carried !== null && revocations !== null && secrets !== undefined) {
      const { revoked, gap } = revocations;
      await refuseUnknownHost(connection, null, secrets);
      onPart(msg`Restoring this computer’s tokens`, 'tokens');
      const other = mayHaveForeignTokens(topology, { datacenter, record });
      tokens = await restoreTokens(reach, apiWith, secrets, carried, other, { revoked, seen });
      if (datacenter !== primaryDatacenter(topology) && revoked.size > 0)
        await retryUntilReady(reach, () =>
          query({ datacenter }, async (server) => {
            const api = verifiedAgent(await connectionOf(server.host), server, secrets, REPLICATION_TOKEN);
            await revokeAgain(api, revoked, true, seen);
          }),
        );
      if (isRevoked(revoked, secrets.value(MANAGEMENT_TOKEN)))
        notes.push(uncheckedRevocations(OWN_TOKEN_REVOKED));
      if (gap !== undefined) notes.push(uncheckedRevocations(msg`${gap.reason}`));
    }
    notes.push(...revokedAgainNotes([...seen.values()]));
    const revokedAgain = [...seen.keys()];
    if (keepCatalog) return { tokens, notes, revokedAgain };
    onPart(msg`Registering the agents again`, 'agents');
    await retryUntilReady(reach, () => releaseNodeNames(apiWith(WRITE_TOKEN), ids, place));
    await retryUntilReady(reach, async () => {
      let filtered = false;
      const members = await query({ datacenter }, (agent) =>
        agent.apiWith({ onFiltered: () => (filtered = true) }).members(),
      );
      // A hidden member would look like a former one. Without any permission, Consul lists none.
      if (filtered || members.length === 0)
        notes.push(msg`Nodes of former agents were not removed, because ACLs hide members from the token.`);
      else await removeFormerNodes(apiWith(WRITE_TOKEN), members, place);
    });
    if (autopilot.state !== 'complete')
      notes.push(
        msg`Autopilot now has the snapshot’s settings, because the previous ones could not be read: ${autopilot.gap.reason}`,
      );
    else if (autopilot.value !== null)
      await writeAutopilot(apiWith(WRITE_TOKEN), autopilot.value.values, reach);
    const former = visibleIn(roots) ?? [];
    const now = former.length === 0 ? roots : await readRoots(apiWith(READ_TOKEN), place);
    const unread = gapOf(now);
    if (unread !== undefined)
      notes.push(
        msg`Could not check whether the Connect CA has changed: ${unread.reason}. Restart any client that cannot reach the servers.`,
      );
    const agents = places.filter((node) => node.datacenter === datacenter && ids.has(node.name));
    const otherCa = former.some((id) => visibleIn(now)?.includes(id) !== true);
    return {
      tokens,
      revokedAgain,
      notes: [...notes, ...(await reconnectAgents(agents, connectionOf, secrets, otherCa))],
    };
  });
}
