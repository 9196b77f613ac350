/** Runs Consul's own command line against a cluster: selects the agent and the token. */

import type Docker from 'dockerode';
import { canRun, offersOf, unmanagedNodes } from '../../../shared/availability.js';
import { API_PORT, TOKEN_HEADER } from '../../../shared/consul/index.js';
import type { TemporaryToken } from '../../../shared/consul/temporary-token.js';
import { aclObjects, primaryDatacenter, READ_TOKEN, WRITE_TOKEN } from '../../../shared/desired/index.js';
import { RaftyardError } from '../../../shared/errors.js';
import { consulCall } from '../../../shared/operations/consul/consul-arguments.js';
import { type Message, msg, suggest } from '../../../shared/text/index.js';
import { locateNode } from '../../../shared/topology/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import { apiEndpoint } from '../../consul/client.js';
import { queryWithManagementToken, requireManagementToken } from '../../engine/access/management.js';
import { type AgentSelector, queryAgent } from '../../engine/access/ssh.js';
import { ownContainer, requireManaged } from '../../engine/agents/own-container.js';
import type { NodeLocation } from '../../engine/agents/servers.js';
import { verifiedAgent } from '../../engine/agents/verified-agent.js';
import { OperationRecord } from '../../engine/runner/recorded.js';
import type { ClusterSecrets } from '../../engine/secrets/index.js';
import type { UseCaseContext } from '../../engine/types.js';
import type { HostConnection } from '../../host/types.js';
import { withHost } from '../../host/with-host.js';
import { pollUntil } from '../../lib/wait.js';
import type { ClusterOperations } from '../cluster.js';
import { createTemporaryToken, GLOBAL_MANAGEMENT, revokeTemporaryToken } from '../token/temporary-token.js';
import { execConsul, type Streams } from './exec.js';
import { localFiles } from './local-files.js';

export interface ConsulRequest extends AgentSelector {
  /** The arguments after `consul`. */
  readonly args: readonly string[];
  readonly write: boolean;
  /** @param input whether the command may read standard input @param needed whether it certainly does */
  readonly streams: (input: boolean, needed: boolean) => Streams;
  readonly onWarning: (warning: Message) => void;
  readonly signal: AbortSignal;
}

/** Limits the damage if the token cannot be revoked when the command ends. */
const WRITE_TTL_MS = 15 * 60_000;
/** A client agent caches an unknown token for 30 seconds. */
const TOKEN_KNOWN = { everyMs: 200, withinMs: 40_000 };

interface Agent {
  readonly place: NodeLocation;
  readonly connection: HostConnection;
  readonly container: Docker.Container;
  readonly hostNetwork: boolean;
  /** Of the HTTP API, as seen from the container. */
  readonly address: string;
}

/** Connects to the selected agent, or to a running server, while `use` runs. `use` is never repeated on another server. */
async function withAgent<T>(
  topology: Topology,
  selector: AgentSelector,
  context: UseCaseContext,
  use: (agent: Agent) => Promise<T>,
): Promise<T> {
  const { place, id, hostNetwork } = await queryAgent(topology, selector, context, async (asked) => {
    const { info } = await ownContainer(asked.connection, topology, locateNode(topology, asked.name).node);
    if (!info.State.Running)
      throw new RaftyardError('conflict', msg`agent ${asked.name} is not running`, {
        host: asked.host,
        hint: msg`Start it with raftyard restart, or select another with --node.`,
      });
    return { place: asked, id: info.Id, hostNetwork: info.HostConfig.NetworkMode === 'host' };
  });
  const { host } = locateNode(topology, place.name);
  const { address, port } = hostNetwork ? apiEndpoint(host) : { address: '127.0.0.1', port: API_PORT };
  return await withHost(host, context, async (connection) =>
    use({
      place,
      connection,
      hostNetwork,
      container: (await connection.docker()).getContainer(id),
      address: `${address.includes(':') ? `[${address}]` : address}:${port}`,
    }),
  );
}

/** Checks that the host holds the cluster's secrets, and that the agent itself listens on its port. @throws RaftyardError */
async function verifyAgent(
  { connection, place }: Agent,
  secrets: ClusterSecrets,
  signal: AbortSignal,
): Promise<void> {
  if (!(await secrets.heldBy(connection)))
    throw new RaftyardError('secrets-needed', msg`this host has not received the cluster’s tokens`, {
      host: place.host,
      hint: msg`Apply the document first${suggest('apply')}.`,
    });
  await verifiedAgent(connection, place, secrets, () => null, signal).leader();
}

/** Returns the document's token, after a request with it has shown that the agent has its port. @throws RaftyardError */
async function givenToken({ connection, hostNetwork }: Agent, signal: AbortSignal): Promise<string | null> {
  const token = (await connection.token?.()) ?? null;
  if (token === null || !hostNetwork) return token;
  const headers = { [TOKEN_HEADER]: token };
  await connection.http({ method: 'GET', ...apiEndpoint(connection.host), path: '/', headers, signal });
  return token;
}

/** Waits until an agent accepts a new token. @throws RaftyardError consul-api */
async function waitUntilAccepted(
  topology: Topology,
  { connection, place }: Agent,
  context: UseCaseContext,
  secrets: ClusterSecrets,
  { accessor, token }: TemporaryToken,
): Promise<void> {
  const { signal } = context;
  const polling = { ...TOKEN_KNOWN, signal };
  if (place.datacenter !== primaryDatacenter(topology))
    await queryWithManagementToken(topology, { datacenter: place.datacenter }, context, secrets, (manager) =>
      pollUntil(polling, () => manager.api.aclToken(accessor, manager.place), Boolean),
    );
  const api = verifiedAgent(connection, place, secrets, () => token, signal);
  if ((await pollUntil(polling, () => api.aclSelf(), Boolean)) === null)
    throw new RaftyardError('consul-api', msg`${place.name} does not accept the new token`, {
      host: place.host,
      hint: msg`Check the agent’s log.`,
    });
}

/** Only servers of the primary datacenter get management permissions; other agents get those of the write token, which exclude ACLs. */
function policiesFor(topology: Topology, { role, datacenter }: NodeLocation): readonly string[] {
  if (role === 'server' && datacenter === primaryDatacenter(topology)) return [GLOBAL_MANAGEMENT];
  return aclObjects(topology).tokens.find(({ secret }) => secret === WRITE_TOKEN)?.policies ?? [];
}

/** Returns the cluster's secrets, with the token that the command needs; null without ACLs. @throws RaftyardError secrets-needed */
async function secretsFor(
  cluster: ClusterOperations,
  topology: Topology,
  write: boolean,
): Promise<ClusterSecrets | null> {
  if (!topology.secure.acl) return null;
  const secrets = await cluster.secrets.forQueries(topology);
  return !write && secrets?.has(READ_TOKEN) === true ? secrets : requireManagementToken(topology, secrets);
}

/**
 * Runs `consul` in an agent's container. Without `write`, only subcommands that change nothing are run, with the stored read token: that
 * needs no leader. With it, the command gets a token that is revoked afterwards, and the history records the subcommand without arguments.
 * @returns the command's exit code
 * @throws RaftyardError usage, secrets-needed, cancelled, conflict, consul-api, docker-failed, and connection errors
 */
export async function runConsul(
  cluster: ClusterOperations,
  topology: Topology,
  request: ConsulRequest,
): Promise<number> {
  const { write, signal } = request;
  const { name, readOnly, readsInput, needsInput } = consulCall(request.args);
  const { args, copies } = await localFiles(name, request.args, request.onWarning);
  const command = `consul ${name === '' ? '…' : name}`;
  // Applies with ACLs too: the document may enable them before the cluster enforces them.
  if (!write && !readOnly)
    throw new RaftyardError('usage', msg`${command} is not a read-only command`, {
      hint: msg`Add --write before the -- to run it.`,
    });
  const [unmanaged] = canRun('consul', offersOf(topology, request.node)) ? [] : unmanagedNodes(topology);
  if (unmanaged !== undefined) requireManaged(topology, request.node ?? unmanaged);
  if (write) await cluster.confirmProduction(topology, [msg`This runs ${command} with write access.`]);
  const secrets = await secretsFor(cluster, topology, write);
  const streams = request.streams(readsInput, needsInput);
  return await cluster.connections.use(topology, signal, (context) =>
    withAgent(topology, request, context, async (agent) => {
      const { place, container, address } = agent;
      const run = (token: string | null): Promise<number> =>
        execConsul(container, {
          ...streams,
          args,
          copies,
          address,
          token,
          host: place.host,
          signal,
        });
      const recorded = async (token: string | null): Promise<number> => {
        const record = new OperationRecord(topology, context, 'consul', msg`Run ${command} on ${place.name}`);
        let code: number | undefined;
        try {
          code = await run(token);
          return code;
        } finally {
          await record.endOn(code === 0 ? 'done' : 'failed', [place.host]);
        }
      };
      // An adopted agent may have ACLs of its own, with a token that the document refers to.
      if (secrets === null) return await (write ? recorded : run)(await givenToken(agent, signal));
      await verifyAgent(agent, secrets, signal);
      if (!write) return await run(secrets.token(READ_TOKEN));
      const params = { policies: policiesFor(topology, place), ttlMs: WRITE_TTL_MS };
      const { created } = await createTemporaryToken(topology, context, secrets, params);
      try {
        await waitUntilAccepted(topology, agent, context, secrets, created);
        return await recorded(created.token);
      } finally {
        if (!(await revokeTemporaryToken(topology, context, secrets, created)))
          request.onWarning(
            msg`The command’s token could not be revoked. It expires at ${created.expiresAt}.`,
          );
      }
    }),
  );
}
