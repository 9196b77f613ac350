/** What the handover of a node needs in both directions. */

import type Docker from 'dockerode';
import { CLUSTER_LABEL } from '../../../../shared/desired/labels.js';
import { RaftyardError } from '../../../../shared/errors.js';
import type { AdoptionAction } from '../../../../shared/plan/adopted/types.js';
import type { ConsulApi } from '../../../consul/client.js';
import { gapFrom } from '../../../consul/reading.js';
import { agentOf, type StepContext } from '../../../engine/apply/context.js';
import { prepareToStop, type StateBeforeStop } from '../../../engine/apply/gate.js';
import { inspectOrNull } from '../../../engine/apply/steps/containers.js';
import { haltContainer } from '../../../engine/apply/steps/halt.js';
import { parseRecord, readRecord, type Site } from '../../../engine/state/adoption-record.js';

export interface Handover extends Site {
  readonly context: StepContext;
  readonly docker: Docker;
  readonly node: string;
  readonly volume: string;
}

export async function handoverOf(
  { record: text, volume }: AdoptionAction,
  context: StepContext,
): Promise<Handover> {
  const { connection, topology } = context;
  const record = parseRecord(text);
  const docker = await connection.docker();
  return { connection, cluster: topology.id, record, context, docker, node: record.agent.node, volume };
}

/** Returns how far the handover has come, by the host's record. */
export async function progressOf({ connection, cluster }: Site) {
  const found = await readRecord(connection, cluster);
  return { stage: found?.stage, sole: found?.sole };
}

/** Returns Raftyard's container. The old one may have its name. */
export async function ownContainer({ docker, context, node, cluster }: Handover) {
  const found = await inspectOrNull(docker, context.nodes.get(node)?.container ?? '');
  return found?.Config.Labels?.[CLUSTER_LABEL] === cluster ? found : null;
}

/** Removes it, so that nothing can start it on data that is being copied or has become stale. */
export async function removeOwn(handover: Handover): Promise<void> {
  const own = await ownContainer(handover);
  if (own === null) return;
  const container = handover.docker.getContainer(own.Id);
  await haltContainer(container, !handover.record.agent.server);
  await container.remove({ v: true });
}

export const UNKNOWN: StateBeforeStop = { index: null };

/** Returns whether an agent takes no part in a quorum. One that is too slow to answer may still be voting. */
export async function isOutOfQuorum(api: Pick<ConsulApi, 'leader'>): Promise<boolean> {
  try {
    return (await api.leader()) === '';
  } catch (error) {
    return gapFrom(error).code !== 'timeout';
  }
}

/** Passes the gate, unless the agent is down already: the quorum may then be waiting for it. */
export async function passGate({ context, node }: Handover, mayBeDown: boolean): Promise<StateBeforeStop> {
  if (mayBeDown && (await isOutOfQuorum(agentOf(context)))) return UNKNOWN;
  return await prepareToStop(context, node);
}

export const isCancelled = (error: unknown): boolean =>
  error instanceof RaftyardError && error.code === 'cancelled';

export async function ownRuns(handover: Handover): Promise<boolean> {
  const state = (await ownContainer(handover))?.State;
  return state?.Running === true && !state.Restarting;
}
