/** Starts and stops a node's container, or transfers its leadership, at the user's request. */

import type Docker from 'dockerode';
import type PQueue from 'p-queue';
import { RaftyardError } from '../../../shared/errors.js';
import { type Message, msg } from '../../../shared/text/index.js';
import { locateNode } from '../../../shared/topology/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import { addressOf } from '../../../shared/values/index.js';
import { ownContainer, requireManaged } from '../../engine/agents/own-container.js';
import { agentApi, nodeLocations, serversOf } from '../../engine/agents/servers.js';
import { ApplicationRun } from '../../engine/apply/applications/run.js';
import { type GateContext, pollInStep } from '../../engine/apply/context.js';
import { prepareToStop, transferLeadership, withRollingGate } from '../../engine/apply/gate.js';
import { asOverridable } from '../../engine/apply/overridable.js';
import { locked } from '../../engine/runner/host-lock.js';
import type { ClusterSecrets } from '../../engine/secrets/index.js';
import { dockerError, dockerStatus } from '../../host/docker/errors.js';
import type { HostConnection } from '../../host/types.js';
import { type ConnectionOf, type HostContext, withHosts } from '../../host/with-host.js';
import { stopIfAborted } from '../../lib/wait.js';

export type ContainerOperation = 'start' | 'stop';

export interface OperationOptions {
  /** Stop a server even if the cluster needs it. */
  readonly anyway?: boolean;
  /** With the cluster's tokens, a leader transfers leadership before it stops. */
  readonly secrets?: ClusterSecrets | undefined;
  /** Called while the host is still locked, if something was changed or that was attempted. */
  readonly onEnd?: (result: 'done' | 'failed', connection: HostConnection) => Promise<void>;
}

const STOP_SECONDS = 20;
/** Short, because a user is waiting, but longer than autopilot needs to detect that a server is back. */
export const SAFE_TO_STOP_MS = 5_000;
const ELECTION = { everyMs: 250, withinMs: 15_000 };

const OPERATE: Readonly<Record<ContainerOperation, (container: Docker.Container) => Promise<unknown>>> = {
  start: (container) => container.start(),
  stop: (container) => container.stop({ t: STOP_SECONDS }),
};

const FAILED: Readonly<Record<ContainerOperation, (name: string) => Message>> = {
  start: (name) => msg`cannot start ${name}`,
  stop: (name) => msg`cannot stop ${name}`,
};

/** Server stops from this process, by cluster and datacenter; each is checked after the previous one has finished. */
const pendingStops = new Map<string, Map<string, PQueue>>();

function pendingStopsOf({ id }: Topology): Map<string, PQueue> {
  const known = pendingStops.get(id) ?? new Map<string, PQueue>();
  pendingStops.set(id, known);
  return known;
}

/**
 * Runs `work` while holding the locks of a node's host, and for a server those of all servers of its datacenter that can be reached: another
 * computer could stop a second one between check and stop.
 * @throws RaftyardError lock-held; what `work` throws
 */
async function lockedFor<T>(
  gate: GateContext,
  clusterId: string,
  node: string,
  why: string,
  work: () => Promise<T>,
): Promise<T> {
  const isServer = gate.nodes.get(node)?.role === 'server';
  const others = isServer ? serversOf(gate, node).filter(({ name }) => name !== node) : [];
  const reached = await Promise.all(others.map(({ host }) => gate.connectionOf(host).catch(() => null)));
  // Always lock in the same order, so that one of two concurrent callers gets all locks.
  const connections = [gate.connection, ...reached.filter((connection) => connection !== null)].sort(
    (a, b) => (a.host.name < b.host.name ? 1 : -1),
  );
  return await connections.reduce(
    (inner, connection) => () => locked(connection, clusterId, why, inner),
    work,
  )();
}

function gateOf(
  topology: Topology,
  connection: HostConnection,
  connectionOf: ConnectionOf,
  { secrets }: OperationOptions,
  signal = new AbortController().signal,
): GateContext {
  return {
    connection,
    connectionOf,
    topology,
    signal,
    progress: () => undefined,
    ...(secrets === undefined ? {} : { secrets }),
    nodes: new Map(nodeLocations(topology).map((place) => [place.name, place])),
    apply: { away: new Map(), restartQueues: pendingStopsOf(topology), applications: new ApplicationRun() },
  };
}

/**
 * Starts or stops a node's container. A server is stopped only if the cluster does not need it. The agent has 20 seconds to exit.
 * @returns whether anything changed: a running container is not started again
 * @throws RaftyardError lock-held (a run changes this host), blocked (the cluster needs the server), usage, conflict (the container is not
 * this cluster's), docker-failed, and connection errors
 */
export async function containerOperation(
  topology: Topology,
  node: string,
  operation: ContainerOperation,
  context: HostContext,
  options: OperationOptions = {},
): Promise<{ readonly changed: boolean }> {
  const { anyway = false, onEnd } = options;
  const place = locateNode(topology, node);
  const host = place.host.name;
  const name = place.node.container;
  const why = `${operation} ${node}`;
  return await withHosts(topology.hosts, context, async (connectionOf) => {
    const connection = await connectionOf(host);
    const { container, info } = await ownContainer(connection, topology, place.node);
    const gate = gateOf(topology, connection, connectionOf, options, context.signal);
    const needsQuorumCheck = operation !== 'start' && info.State.Running && !anyway;
    const change = async (): Promise<boolean> => {
      try {
        // Docker refuses to start a paused container.
        await (operation === 'start' && info.State.Paused
          ? container.unpause()
          : OPERATE[operation](container));
      } catch (error) {
        if (dockerStatus(error) === 304) return false;
        throw dockerError(host, FAILED[operation](name), error);
      }
      return true;
    };
    const operate = async (): Promise<{ readonly changed: boolean }> => {
      if (needsQuorumCheck) await prepareToStop(gate, node, SAFE_TO_STOP_MS).catch(asOverridable);
      stopIfAborted({ signal: context.signal, host });
      const changed = await change().catch(async (error: unknown) => {
        await onEnd?.('failed', connection);
        throw error;
      });
      if (changed) await onEnd?.('done', connection);
      return { changed };
    };
    return needsQuorumCheck
      ? await withRollingGate(gate, node, () => lockedFor(gate, topology.id, node, why, operate))
      : await locked(connection, topology.id, why, operate);
  });
}

/**
 * Transfers leadership from a server to the voter that Consul selects. No agent is stopped.
 * @returns the name of the new leader
 * @throws RaftyardError lock-held, conflict (the node is not the leader, or still is), quorum-not-reached, and connection errors
 */
export async function leadershipTransfer(
  topology: Topology,
  node: string,
  context: HostContext,
  { secrets, onEnd }: Pick<OperationOptions, 'secrets' | 'onEnd'>,
): Promise<{ readonly leader: string }> {
  requireManaged(topology, node);
  const host = locateNode(topology, node).host.name;
  return await withHosts(topology.hosts, context, async (connectionOf) => {
    const gate = gateOf(topology, await connectionOf(host), connectionOf, { secrets }, context.signal);
    const place = gate.nodes.get(node);
    const api = agentApi(gate.connection, place?.container ?? '');
    const leaderAddress = async (): Promise<string> => addressOf(await api.leader());
    const transfer = async (from: NonNullable<typeof place>): Promise<string> => {
      await transferLeadership(gate, api, from);
      const address = await pollInStep(gate, ELECTION, leaderAddress, (found) => found !== '');
      if (address === '')
        throw new RaftyardError('quorum-not-reached', msg`${node} reports no leader`, { host });
      if (address === from.address)
        throw new RaftyardError('conflict', msg`${node} is still the leader`, {
          host,
          hint: msg`Check that the other servers are healthy, then try again.`,
        });
      return serversOf(gate, node).find((server) => server.address === address)?.name ?? address;
    };
    return await lockedFor(gate, topology.id, node, `transfer leadership from ${node}`, async () => {
      if (place === undefined || (await leaderAddress()) !== place.address)
        throw new RaftyardError('conflict', msg`${node} is not the leader`, { host });
      const leader = await transfer(place).catch(async (error: unknown) => {
        await onEnd?.('failed', gate.connection);
        throw error;
      });
      await onEnd?.('done', gate.connection);
      return { leader };
    });
  });
}
