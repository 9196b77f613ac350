/** Re-registers agents whose names the catalog reserves for other node IDs. */

import { agentToken, WRITE_TOKEN } from '../../../../shared/desired/index.js';
import { RaftyardError } from '../../../../shared/errors.js';
import { msg } from '../../../../shared/text/index.js';
import type { ConsulApi, OtherDatacenter } from '../../../consul/client.js';
import type { HostConnection } from '../../../host/types.js';
import { agentApi, type NodeLocation } from '../../agents/servers.js';
import { verifiedAgent } from '../../agents/verified-agent.js';
import type { ClusterSecrets } from '../../secrets/index.js';
import {
  type Action,
  agentOf,
  agentWith,
  pollInStep,
  retryUntilReady,
  type StepContext,
} from '../context.js';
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

/**
 * Frees the names of some nodes, and waits until the catalog has the agents' own IDs.
 * @throws RaftyardError consul-api
 */
async function registerAgain(nodes: Action<'node-register'>['nodes'], context: StepContext): Promise<void> {
  const api = agentWith(context, WRITE_TOKEN);
  const ids = new Map(nodes.map(({ name, id }) => [name, id]));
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
  if (late.length === 0) return;
  throw new RaftyardError('consul-api', msg`these agents have not registered again: ${late}`, {
    host: context.connection.host.name,
    hint: msg`Check the agent’s log.`,
    retryable: true,
  });
}

/**
 * Waits until the catalog lists the services that a node had there, if its agent still has them. The leader can register the node itself
 * before the agent has synchronized.
 * @throws RaftyardError consul-api
 */
async function awaitServices(name: string, before: readonly string[], context: StepContext): Promise<void> {
  const node = context.nodes.get(name);
  if (node === undefined) return;
  const agent = agentApi(await context.connectionOf(node.host), node.container);
  const missing = await pollInStep(
    context,
    { everyMs: PAUSE_MS, withinMs: REGISTERED_WITHIN_MS },
    () =>
      Promise.all([agent.agentServices(), agentOf(context).catalogInstances(name)]).then(
        ([own, listed]) =>
          before.filter((id) => own.some((one) => one.id === id) && !listed.some((one) => one.id === id)),
        () => before,
      ),
    (ids) => ids.length === 0,
  );
  if (missing.length > 0)
    throw new RaftyardError('consul-api', msg`${name} has not registered these services again: ${missing}`, {
      host: node.host,
      hint: msg`Check the agent’s log.`,
      retryable: true,
    });
}

/**
 * Registers nodes again under their agents' IDs. Nodes with services take turns, so that no service loses all its instances at once.
 * @throws RaftyardError consul-api
 */
export async function registerNodes(
  action: Action<'node-register'>,
  context: StepContext,
): Promise<StepResult> {
  const services = new Map<string, readonly string[]>();
  for (const { name } of action.nodes)
    await retryUntilReady(context, async () => {
      const ids = (await agentOf(context).registeredServices(name)).map(({ id }) => id);
      if (ids.length > 0) services.set(name, ids);
    });
  await registerAgain(
    action.nodes.filter(({ name }) => !services.has(name)),
    context,
  );
  for (const node of action.nodes.filter(({ name }) => services.has(name))) {
    await registerAgain([node], context);
    await awaitServices(node.name, services.get(node.name) ?? [], context);
  }
  return 'done';
}
