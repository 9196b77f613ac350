/** What a restore does with a login on the hosts: it keeps tokens, autopilot and agents working. */

import {
  primaryDatacenter,
  READ_TOKEN,
  REPLICATION_TOKEN,
  WRITE_TOKEN,
} from '../../../shared/desired/index.js';
import { gapOf, visibleIn } from '../../../shared/reading.js';
import type { PlannedRestore, SavedSnapshot } from '../../../shared/snapshots/index.js';
import { type Message, msg } from '../../../shared/text/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import type { ConsulApi } from '../../consul/client.js';
import type { Agent } from '../../engine/access/index.js';
import type { ManagementAccess } from '../../engine/access/management.js';
import { type RevivedToken, revokeAgain } from '../../engine/acl/revived.js';
import { nodeLocations } from '../../engine/agents/servers.js';
import { verifiedAgent } from '../../engine/agents/verified-agent.js';
import { persistAnonymousToken } from '../../engine/apply/anonymous-token.js';
import { retryUntilReady } from '../../engine/apply/context.js';
import { writeAutopilot } from '../../engine/apply/steps/autopilot.js';
import { releaseNodeNames } from '../../engine/apply/steps/register.js';
import { type ConnectionOf, withHosts } from '../../host/with-host.js';
import { reconnectAgents, removeFormerNodes } from './restore-agents.js';
import { type PresentSettings, type PresentTokens, readRoots } from './restore-present.js';
import { refuseUnknownHost } from './restore-receiver.js';
import { restoreTokens } from './restore-tokens.js';

/** Returns whether an archive may have tokens that Raftyard created under another cluster ID. */
export const mayHaveForeignTokens = (
  topology: Topology,
  { datacenter, record }: Pick<PlannedRestore, 'datacenter' | 'record'>,
): boolean => datacenter === primaryDatacenter(topology) && record?.cluster.id !== topology.id;

/** Returns the access to a server and, through its host's connection, to the other agents. It cannot be cancelled. */
async function reachOf({ topology, tokens }: ManagementAccess, asked: Agent, connectionOf: ConnectionOf) {
  const connection = await connectionOf(asked.host);
  if (tokens !== undefined) await refuseUnknownHost(connection, null, tokens);
  const { signal } = new AbortController();
  const nodes = new Map(nodeLocations(topology).map((one) => [one.name, one]));
  return {
    reach: { connection, connectionOf, signal, nodes },
    apiWith: (token: string | (() => string)): ConsulApi => verifiedAgent(connection, asked, tokens, token),
  };
}

/**
 * Restores Raftyard's tokens, and revokes the revoked ones again.
 * @param seen receives the revoked tokens that Consul had
 * @returns whether Consul had the stored management token
 */
export function repairTokens(
  cluster: ManagementAccess,
  { datacenter, foreign }: { readonly datacenter: string; readonly foreign: boolean },
  { secrets, carried, revoked }: PresentTokens,
  seen: Map<string, RevivedToken>,
): Promise<boolean> {
  const { topology, context, query, manage } = cluster;
  return withHosts(topology.hosts, context, (connectionOf) =>
    manage({ datacenter }, async ({ asked }) => {
      const { reach, apiWith } = await reachOf(cluster, asked, connectionOf);
      const known = await restoreTokens(reach, apiWith, secrets, carried, foreign, { revoked, seen });
      if (datacenter !== primaryDatacenter(topology) && revoked.size > 0)
        await retryUntilReady(reach, () =>
          query({ datacenter }, async (server) => {
            const api = verifiedAgent(await connectionOf(server.host), server, secrets, REPLICATION_TOKEN);
            await revokeAgain(api, revoked, true, seen);
          }),
        );
      return known;
    }),
  );
}

/** Restores autopilot's settings, and registers the agents again. @returns notes for the user */
export function repairAgents(
  cluster: ManagementAccess,
  datacenter: string,
  { roots, autopilot, nodes }: PresentSettings & Pick<SavedSnapshot, 'nodes'>,
  connectionOf: ConnectionOf,
): Promise<readonly Message[]> {
  const { topology, tokens: secrets, query, manage } = cluster;
  const ids = new Map(nodes.map(({ name, id }) => [name, id]));
  return manage({ datacenter }, async ({ place, asked }) => {
    const { reach, apiWith } = await reachOf(cluster, asked, connectionOf);
    const notes: Message[] = [];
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
    else if (autopilot.value !== null) await writeAutopilot(apiWith(WRITE_TOKEN), autopilot.value, reach);
    const former = visibleIn(roots) ?? [];
    const now = former.length === 0 ? roots : await readRoots(apiWith(READ_TOKEN), place);
    const unread = gapOf(now);
    if (unread !== undefined)
      notes.push(
        msg`Could not check whether the Connect CA has changed: ${unread.reason}. Restart any client that cannot reach the servers.`,
      );
    const agents = nodeLocations(topology).filter(
      (node) => node.datacenter === datacenter && ids.has(node.name),
    );
    notes.push(...(await persistAnonymousToken({ ...reach, topology, secrets }, agents)));
    const otherCa = former.some((id) => visibleIn(now)?.includes(id) !== true);
    return [...notes, ...(await reconnectAgents(agents, connectionOf, secrets, otherCa))];
  });
}
