/** Reconnects the agents of a datacenter to the state that a restore has put in place. */

import PQueue from 'p-queue';
import { hooks } from '../../../shared/capabilities/contract/index.js';
import { WRITE_TOKEN } from '../../../shared/desired/index.js';
import { RaftyardError } from '../../../shared/errors.js';
import { SERF } from '../../../shared/live/index.js';
import { whyNoLeader } from '../../../shared/settled/conditions.js';
import { type Message, msg, suggest } from '../../../shared/text/index.js';
import type { ConsulApi, Member, OtherDatacenter } from '../../consul/client.js';
import { agentApi, errorText, type NodeLocation } from '../../engine/agents/servers.js';
import { verifiedAgent } from '../../engine/agents/verified-agent.js';
import { retryUntilReady } from '../../engine/apply/context.js';
import { refuseFullDisk } from '../../engine/apply/full-disk.js';
import { restartWithoutLeaving } from '../../engine/apply/steps/halt.js';
import { syncNow } from '../../engine/apply/steps/register.js';
import { MAIN_PARTS } from '../../engine/capabilities.js';
import type { ClusterSecrets } from '../../engine/secrets/index.js';
import type { HostConnection } from '../../host/types.js';
import type { ConnectionOf } from '../../host/with-host.js';
import { askServer } from '../../probes/raft.js';

const AT_ONCE = 8;

/**
 * Removes the nodes that a snapshot brought back although their agents are no longer members: their services would pass as healthy.
 * External nodes stay. Consul's periodic reconciliation removes only nodes that have a `serfHealth` check, which is missing in a snapshot
 * saved within a minute after a restore onto new hosts.
 */
export async function removeFormerNodes(
  api: ConsulApi,
  members: readonly Member[],
  place?: OtherDatacenter,
): Promise<void> {
  const present = new Set(members.flatMap(({ name, status }) => (status === 'left' ? [] : [name])));
  const [nodes, checks] = await Promise.all([api.catalogNodes(place), api.checks(undefined, place)]);
  const agents = new Set([
    ...nodes.filter(({ syncedByAgent }) => syncedByAgent).map(({ name }) => name),
    ...checks.value.filter(({ check }) => check === SERF).map(({ node }) => node),
  ]);
  for (const node of agents) if (!present.has(node)) await api.deregisterNode(node, place);
}

/** Restarts a running client, and waits until a server accepts its new certificate. */
async function restart(connection: HostConnection, node: NodeLocation, signal: AbortSignal): Promise<void> {
  const container = (await connection.docker()).getContainer(node.container);
  if (!(await container.inspect()).State.Running) return;
  await refuseFullDisk(connection, node);
  await restartWithoutLeaving(connection, container, true);
  await retryUntilReady({ connection, signal }, async () => {
    const reason = whyNoLeader([await askServer(node, async () => connection)]);
    if (reason !== null) throw new RaftyardError('consul-api', reason, { retryable: true });
  });
}

/**
 * Makes the agents register their services again. One that fails does not stop the others.
 * @param otherCa the servers no longer trust the Connect CA that signed the clients' auto-encrypt certificates. Only a starting client can
 * get a certificate without presenting one, so clients are restarted.
 * @returns notes for the user
 */
export async function reconnectAgents(
  nodes: readonly NodeLocation[],
  connectionOf: ConnectionOf,
  secrets: ClusterSecrets | undefined | null,
  otherCa: boolean,
): Promise<readonly Message[]> {
  const { signal } = new AbortController();
  const restarted: string[] = [];
  const failures = await new PQueue({ concurrency: AT_ONCE }).addAll(
    nodes.map((node) => async (): Promise<readonly Message[]> => {
      const restarts = otherCa && node.role === 'client';
      try {
        const connection = await connectionOf(node.host);
        if (restarts) {
          await restart(connection, node, signal);
          restarted.push(node.name);
        } else if (await answers(connection, node)) await syncNow(connection, node, secrets, signal);
        if (secrets != null && secrets.token(WRITE_TOKEN) !== null)
          for (const afterRestore of hooks(MAIN_PARTS, 'afterRestore'))
            await afterRestore(verifiedAgent(connection, node, secrets, WRITE_TOKEN), node.name).catch(
              () => undefined,
            );
        return [];
      } catch (error) {
        return [
          restarts
            ? msg`${node.name} needs a new certificate and could not be restarted: ${errorText(error)}. Run on ${node.host}: docker restart ${node.container}`
            : msg`could not ask ${node.name} to register its services again: ${errorText(error)}. Check its status${suggest('status')}.`,
        ];
      }
    }),
  );
  return [
    ...(restarted.length === 0
      ? []
      : [
          msg`The snapshot has a different Connect CA. Restarted to get a new certificate: ${restarted.toSorted()}`,
        ]),
    ...failures.flat(),
  ];
}

/** Returns whether an agent runs; one that is stopped syncs when it starts. */
const answers = (connection: HostConnection, { container }: NodeLocation): Promise<boolean> =>
  agentApi(connection, container)
    .leader()
    .then(
      () => true,
      () => false,
    );
