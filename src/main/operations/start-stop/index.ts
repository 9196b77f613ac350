/** Starts and stops agents, and transfers leadership. */

import { type Message, msg } from '../../../shared/text/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import { requireManaged } from '../../engine/agents/own-container.js';
import { withReadToken } from '../../engine/index.js';
import { OperationRecord } from '../../engine/runner/recorded.js';
import type { ClusterOperations } from '../cluster.js';
import {
  type ContainerOperation,
  containerOperation,
  leadershipTransfer,
  type OperationOptions,
} from './definition.js';

/** Titles of the operations on an agent. */
const AGENT_TITLES: Readonly<Record<ContainerOperation, (node: string) => Message>> = {
  start: (node) => msg`Start agent ${node}`,
  stop: (node) => msg`Stop agent ${node}`,
};

/** Starts or stops a node's agent: see {@link containerOperation}. */
export async function operateAgent(
  cluster: ClusterOperations,
  topology: Topology,
  node: string,
  operation: ContainerOperation,
  { signal, ...options }: Pick<OperationOptions, 'anyway'> & { readonly signal: AbortSignal },
): Promise<void> {
  requireManaged(topology, node);
  const title = AGENT_TITLES[operation](node);
  if (operation !== 'start') await cluster.confirmProduction(topology, [title]);
  // With ACLs, the servers need a token to report whether one of them can be stopped.
  const secrets = operation === 'start' ? null : await cluster.secrets.forQueries(topology).catch(() => null);
  await cluster.connections.use(topology, signal, (context) => {
    const record = new OperationRecord(topology, context, operation, title);
    return containerOperation(topology, node, operation, withReadToken(context, secrets), {
      ...options,
      secrets: secrets ?? undefined,
      onEnd: (result, connection) => record.endOnLocked(result, connection),
    });
  });
}

/** Makes another server the leader: see {@link leadershipTransfer}. */
export async function transferLeader(
  cluster: ClusterOperations,
  topology: Topology,
  node: string,
  signal: AbortSignal,
): Promise<{ readonly leader: string }> {
  const title = msg`Transfer leadership from ${node}`;
  await cluster.confirmProduction(topology, [title]);
  const secrets = await cluster.secrets.forQueries(topology);
  return await cluster.connections.use(topology, signal, (context) => {
    const record = new OperationRecord(topology, context, 'leadership', title);
    return leadershipTransfer(topology, node, withReadToken(context, secrets), {
      secrets: secrets ?? undefined,
      onEnd: (result, connection) => record.endOnLocked(result, connection),
    });
  });
}
