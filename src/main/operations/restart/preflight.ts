/** Completes the hosts' facts for a restart: imported agents, which preflight does not query, and what each restart would start. */
import PQueue from 'p-queue';
import { toEnvelope } from '../../../shared/errors.js';
import type { RestartFacts, RestartHostFacts } from '../../../shared/operations/restart/facts.js';
import { type Place, restartedNodes } from '../../../shared/operations/restart/scope.js';
import { duringAdoption } from '../../../shared/plan/adopted/unfinished.js';
import type { Facts, ReachableFacts } from '../../../shared/plan/facts.js';
import type { Restartable, RestartRequest } from '../../../shared/plan/operation-data/restart.js';
import { hostsAtOnce } from '../../../shared/plan/scale.js';
import { allNodes, type Topology } from '../../../shared/topology/index.js';
import { endsLegacyTokens } from '../../../shared/versions/index.js';
import { openCluster } from '../../engine/access/index.js';
import { legacyTokens } from '../../engine/acl/legacy.js';
import { agentApi, errorText } from '../../engine/agents/servers.js';
import { readAgent } from '../../engine/preflight/agent.js';
import type { InspectOptions } from '../../engine/runner/plan-definition.js';
import type { KeptSecrets } from '../../engine/secrets/index.js';
import { withReadToken } from '../../engine/secrets/tokens.js';
import type { UseCaseContext } from '../../engine/types.js';
import type { HostConnection } from '../../host/types.js';
import { withHost } from '../../host/with-host.js';
import { versionOfProcess } from '../../probes/agent/processes.js';
import { inspectAgent } from './inspect.js';
import { wasRestarted } from './progress.js';
import { removedDefinitions } from './removed.js';

/** Returns the version that a stopped agent last announced to the others; undefined if they no longer know it. */
async function lastVersion(
  topology: Topology,
  { node, datacenter }: Place,
  context: UseCaseContext,
): Promise<string | undefined> {
  const members = await openCluster(topology, context)
    .query({ datacenter: datacenter.name }, ({ api }) => api.members())
    .catch(() => undefined);
  return members?.find(({ name }) => name === node.name)?.tags['build']?.split(':')[0];
}

async function restartable(
  connection: HostConnection,
  topology: Topology,
  place: Place,
  { agent }: ReachableFacts,
  context: UseCaseContext,
): Promise<Restartable> {
  const { process, next, command, ...found } = await inspectAgent(connection, topology, place);
  const inspected = { ...found, done: await wasRestarted(connection, topology, { ...found, next, command }) };
  if (inspected.target.version === undefined) return inspected;
  const api = agentApi(connection, place.node.container);
  return {
    ...inspected,
    current:
      agent?.version ??
      (process?.nested === false ? await versionOfProcess(connection, process) : undefined) ??
      (await lastVersion(topology, place, context)),
    // If this is unknown, nothing is announced, and whatever disappears stops the run.
    removed: next && (await removedDefinitions(connection, api, next.config).catch(() => undefined)),
  };
}

/**
 * @param preflight gathers the usual facts of the hosts within a limit
 * @throws RaftyardError usage for an unknown node; cancelled
 */
export async function restartFacts(
  topology: Topology,
  request: RestartRequest,
  context: UseCaseContext,
  secrets: KeptSecrets,
  preflight: (options: InspectOptions) => Promise<Facts>,
): Promise<RestartFacts> {
  const restarted = new Set(restartedNodes(topology, request).map(({ host }) => host.name));
  const facts = await preflight({ limit: [...restarted] });
  const reading = withReadToken(context, secrets);
  const complete = async (
    place: Place,
    usual: ReachableFacts,
    connection: HostConnection,
  ): Promise<RestartHostFacts> => {
    const { unmanaged, name } = place.host;
    const found =
      unmanaged === undefined
        ? usual
        : {
            ...usual,
            ...(await readAgent(connection, { container: unmanaged.container, signal: context.signal })),
          };
    if (!restarted.has(name)) return found;
    const restart = await restartable(connection, topology, place, found, reading);
    const { server, acl } = found.agent ?? {};
    if (
      !server ||
      !acl?.enabled ||
      restart.current === undefined ||
      !endsLegacyTokens(restart.current, restart.target.version)
    )
      return { ...found, restart };
    const legacy = await legacyTokens(topology, context, secrets).then(
      (tokens) => ({ tokens }),
      (error: unknown) => ({ problem: errorText(error) }),
    );
    return { ...found, restart, legacyTokens: legacy };
  };
  const each = await new PQueue({ concurrency: hostsAtOnce(topology) }).addAll(
    allNodes(topology).flatMap((place) => {
      const found = facts[place.host.name];
      if (found?.reachable !== true) return [];
      return () =>
        withHost(place.host, reading, (connection) => complete(place, found, connection)).catch(
          (error: unknown): RestartHostFacts => ({
            ...found,
            restart: duringAdoption(topology, found, toEnvelope(error, found.host)),
          }),
        );
    }),
  );
  context.signal?.throwIfAborted();
  return { ...facts, ...Object.fromEntries(each.map((found) => [found.host, found])) };
}
