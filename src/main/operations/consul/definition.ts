/** Runs Consul's own command line against a cluster: selects the agent and the token. */

import type Docker from 'dockerode';
import { canRun, offersOf, unmanagedNodes } from '../../../shared/availability.js';
import { API_PORT, TOKEN_HEADER } from '../../../shared/consul/index.js';
import type { TemporaryToken } from '../../../shared/consul/temporary-token.js';
import { aclObjects, primaryDatacenter, READ_TOKEN, WRITE_TOKEN } from '../../../shared/desired/index.js';
import { RaftyardError } from '../../../shared/errors.js';
import type { consulCall } from '../../../shared/operations/consul/consul-arguments.js';
import { type Message, msg, suggest } from '../../../shared/text/index.js';
import { locateNode } from '../../../shared/topology/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import { apiEndpoint } from '../../consul/client.js';
import { queryWithManagementToken, requireManagementToken } from '../../engine/access/management.js';
import { type AgentSelector, queryAgent } from '../../engine/access/ssh.js';
import { ownContainer, requireManaged } from '../../engine/agents/own-container.js';
import type { NodeLocation } from '../../engine/agents/servers.js';
import { verifiedAgent } from '../../engine/agents/verified-agent.js';
import type { Operation } from '../../engine/runner/operation.js';
import type { ClusterSecrets } from '../../engine/secrets/index.js';
import type { UseCaseContext } from '../../engine/types.js';
import type { HostConnection } from '../../host/types.js';
import { withHost } from '../../host/with-host.js';
import { pollUntil } from '../../lib/wait.js';
import { createTemporaryToken, GLOBAL_MANAGEMENT, revokeTemporaryToken } from '../token/temporary-token.js';
import { execConsul, type Streams } from './exec.js';
import type { localFiles } from './local-files.js';

interface ConsulRequest extends AgentSelector {
  readonly call: ReturnType<typeof consulCall>;
  /** The arguments after `consul`, with the local files that they name. */
  readonly files: Awaited<ReturnType<typeof localFiles>>;
  readonly write: boolean;
  /** @param input whether the command may read standard input @param needed whether it certainly does */
  readonly streams: (input: boolean, needed: boolean) => Streams;
  readonly onWarning: (warning: Message) => void;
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

type FoundAgent = Pick<Agent, 'place' | 'hostNetwork'> & { readonly id: string };

/** Finds the container of the selected agent, or of a running server. The command is never repeated on another server. */
const findAgent = (
  topology: Topology,
  selector: AgentSelector,
  context: UseCaseContext,
): Promise<FoundAgent> =>
  queryAgent(topology, selector, context, async (asked) => {
    const { info } = await ownContainer(asked.connection, topology, locateNode(topology, asked.name).node);
    if (!info.State.Running)
      throw new RaftyardError('conflict', msg`agent ${asked.name} is not running`, {
        host: asked.host,
        hint: msg`Start it with raftyard restart, or select another with --node.`,
      });
    return { place: asked, id: info.Id, hostNetwork: info.HostConfig.NetworkMode === 'host' };
  });

/** Connects to an agent while `use` runs. */
async function withAgent<T>(
  topology: Topology,
  { place, id, hostNetwork }: FoundAgent,
  context: UseCaseContext,
  use: (agent: Agent) => Promise<T>,
): Promise<T> {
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

/**
 * Runs `consul` in an agent's container, and returns its exit code. Without `write`, only subcommands that change nothing are run, with
 * the stored read token: that needs no leader. With it, the command gets a token that is revoked afterwards, and the history records the
 * subcommand without arguments. It takes no lock: a command can run for hours, and must work while a failed run holds the locks.
 * @throws RaftyardError usage, conflict
 */
export function define(topology: Topology, request: ConsulRequest): Operation<FoundAgent, number> {
  const { write, files } = request;
  const { name, readOnly, readsInput, needsInput, leavesToken } = request.call;
  const command = `consul ${name === '' ? '…' : name}`;
  if (leavesToken && topology.secure.acl)
    throw new RaftyardError(
      'usage',
      msg`after ${command}, the agent would need a token that ends with the command`,
      {
        hint: msg`Define services in the document, and use raftyard maintenance for maintenance mode.`,
      },
    );
  // Applies with ACLs too: the document may enable them before the cluster enforces them.
  if (!write && !readOnly)
    throw new RaftyardError('usage', msg`${command} is not a read-only command`, {
      hint: msg`Add --write before the -- to run it.`,
    });
  const [unmanaged] = canRun('consul', offersOf(topology, request.node)) ? [] : unmanagedNodes(topology);
  if (unmanaged !== undefined) requireManaged(topology, request.node ?? unmanaged);
  return {
    confirmation: write ? [msg`This runs ${command} with write access.`] : [],
    secrets: async (access) => {
      if (!topology.secure.acl) return null;
      const secrets = await access.forQueries(topology);
      return !write && secrets?.has(READ_TOKEN) === true
        ? secrets
        : requireManagementToken(topology, secrets);
    },
    prepare: ({ context }) => findAgent(topology, request, context),
    history: ({ place }) =>
      write
        ? { operation: 'consul', title: msg`Run ${command} on ${place.name}`, hosts: [place.host] }
        : undefined,
    run: (found, { context, secrets }) =>
      withAgent(topology, found, context, async (agent) => {
        const { place, container, address } = agent;
        const { signal } = context;
        const streams = request.streams(readsInput, needsInput);
        const run = (token: string | null): Promise<number> =>
          execConsul(container, { ...streams, ...files, address, token, host: place.host, signal });
        // An adopted agent may have ACLs of its own, with a token that the document refers to.
        if (secrets == null) return await run(await givenToken(agent, signal));
        await verifyAgent(agent, secrets, signal);
        if (!write) return await run(secrets.token(READ_TOKEN));
        const params = { policies: policiesFor(topology, place), ttlMs: WRITE_TTL_MS };
        const { created } = await createTemporaryToken(topology, context, secrets, params);
        try {
          await waitUntilAccepted(topology, agent, context, secrets, created);
          return await run(created.token);
        } finally {
          if (!(await revokeTemporaryToken(topology, context, secrets, created)))
            request.onWarning(
              msg`The command’s token could not be revoked. It expires at ${created.expiresAt}.`,
            );
        }
      }),
    outcome: (code) => (code === 0 ? { result: 'done', changed: 1 } : { result: 'failed', changed: 0 }),
  };
}
