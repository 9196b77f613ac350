/** Re-registers agents whose names the catalog reserves for other node IDs. */

import { agentToken, WRITE_TOKEN } from '../../../../shared/desired/index.js';
import { RaftyardError } from '../../../../shared/errors.js';
import { msg } from '../../../../shared/text/index.js';
import type { ConsulApi, OtherDatacenter } from '../../../consul/client.js';
import type { HostConnection } from '../../../host/types.js';
import type { ClusterSecrets } from '../../secrets/index.js';
import type { NodeLocation } from '../../sessions/servers.js';
import { verifiedAgent } from '../../sessions/verified-agent.js';
import { type Action, agentWith, pollInStep, retryUntilReady, type StepContext } from '../context.js';
import type { StepResult } from '../scheduler.js';

/** The leader compares members and catalog once a minute. */
const REGISTERED_WITHIN_MS = 150_000;
const PAUSE_MS = 500;

/**
 * Removes the catalog entries of agents that now have another ID, as on new machines: their names would stay reserved, and the agents could
 * not register. Source: https://developer.hashicorp.com/consul/docs/manage/disaster-recovery/federation
 * @param ids of the running agents, by name
 */
export async function releaseNodeNames(
  api: ConsulApi,
  ids: ReadonlyMap<string, string>,
  place?: OtherDatacenter,
): Promise<void> {
  for (const { name, id } of await api.catalogNodes(place)) {
    const now = ids.get(name);
    if (now !== undefined && now !== '' && id !== '' && now !== id) await api.deregisterNode(name, place);
  }
}

/**
 * Makes an agent register its node and services within seconds instead of at its next periodic sync. Consul has no request for that, but
 * syncs when the agent token changes, so the token is cleared and set again. Does nothing without ACLs.
 */
export async function syncNow(
  connection: HostConnection,
  node: NodeLocation,
  secrets: ClusterSecrets | undefined | null,
  signal: AbortSignal,
): Promise<void> {
  const name = agentToken(node.name);
  const token = secrets?.token(name) ?? null;
  if (secrets == null || token === null || !(await secrets.heldBy(connection))) return;
  const api = verifiedAgent(connection, node, secrets, name);
  await retryUntilReady({ connection, signal }, () => api.setAgentToken('agent', token));
  // Not cancellable: the agent must not be left without its token.
  await api.setAgentToken('agent', '').catch(() => undefined);
  await retryUntilReady({ connection, signal: new AbortController().signal }, () =>
    api.setAgentToken('agent', token),
  );
}

/** Frees the names, and waits until the catalog has the agents' own IDs. @throws RaftyardError consul-api */
export async function registerNodes(
  action: Action<'node-register'>,
  context: StepContext,
): Promise<StepResult> {
  const api = agentWith(context, WRITE_TOKEN);
  const ids = new Map(action.nodes.map(({ name, id }) => [name, id]));
  await retryUntilReady(context, () => releaseNodeNames(api, ids));
  // An unreachable agent syncs by itself later.
  await Promise.allSettled(
    [...context.nodes.values()]
      .filter(({ name }) => ids.has(name))
      .map(async (node) =>
        syncNow(await context.connectionOf(node.host), node, context.secrets, context.signal),
      ),
  );
  const late = await pollInStep(
    context,
    { everyMs: PAUSE_MS, withinMs: REGISTERED_WITHIN_MS },
    async () => {
      const found = await api.catalogNodes().catch(() => []);
      return [...ids].flatMap(([name, id]) =>
        found.some((node) => node.name === name && node.id === id) ? [] : [name],
      );
    },
    (names) => names.length === 0,
  );
  if (late.length === 0) return 'done';
  throw new RaftyardError('consul-api', msg`these agents have not registered again: ${late}`, {
    host: context.connection.host.name,
    hint: msg`Check the agent’s log.`,
    retryable: true,
  });
}
