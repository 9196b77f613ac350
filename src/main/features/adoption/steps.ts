/** The steps that hand a node from its old agent to a container, and back. Each continues from the stage that the host records. */
import type Docker from 'dockerode';
import { CLUSTER_LABEL, CONFIG_LABEL } from '../../../shared/desired/labels.js';
import { RaftyardError } from '../../../shared/errors.js';
import type { AdoptionAction } from '../../../shared/plan/adoption/types.js';
import { english, msg, suggest } from '../../../shared/text/index.js';
import { type Action, agentOf, type StepContext, stopIfCancelled } from '../../cluster/apply/context.js';
import {
  prepareToStop,
  recordServices,
  type StateBeforeStop,
  waitForAgentHealthy,
  waitForServersHealthy,
} from '../../cluster/apply/gate.js';
import type { StepResult } from '../../cluster/apply/scheduler.js';
import { assertRunning, createAndStart, inspectOrNull } from '../../cluster/apply/steps/containers.js';
import { errorText } from '../../cluster/sessions/servers.js';
import { dockerError, orNull } from '../../host/docker/errors.js';
import { copyFromVolume, copyToVolume, ownerIn } from './data.js';
import { parseRecord, readRecord, type Site, writeStage } from './host-record.js';
import { assertOldRuns, haltContainer, startOld, stopOld } from './old-agent.js';

interface Handover extends Site {
  readonly context: StepContext;
  readonly docker: Docker;
  readonly node: string;
  readonly volume: string;
}

const UNKNOWN: StateBeforeStop = { index: null };

async function handoverOf({ record: text, volume }: AdoptionAction, context: StepContext): Promise<Handover> {
  const { connection, topology } = context;
  const record = parseRecord(text);
  const docker = await connection.docker();
  return { connection, cluster: topology.id, record, context, docker, node: record.agent.node, volume };
}

const stageOf = async ({ connection, cluster }: Site) => (await readRecord(connection, cluster))?.stage;

/** Returns Raftyard's container. The old one may have its name. */
async function ownContainer({ docker, context, node, cluster }: Handover) {
  const found = await inspectOrNull(docker, context.nodes.get(node)?.container ?? '');
  return found?.Config.Labels?.[CLUSTER_LABEL] === cluster ? found : null;
}

/** Removes it, so that nothing can start it on data that is being copied or has become stale. */
async function removeOwn(handover: Handover): Promise<void> {
  const own = await ownContainer(handover);
  if (own === null) return;
  const container = handover.docker.getContainer(own.Id);
  await haltContainer(container, !handover.record.agent.server);
  await container.remove({ v: true });
}

/** Passes the gate, unless the agent is down already: the quorum may then be waiting for it. */
async function passGate({ context, node }: Handover, mayBeDown: boolean): Promise<StateBeforeStop> {
  if (
    mayBeDown &&
    (await agentOf(context)
      .leader()
      .catch(() => '')) === ''
  )
    return UNKNOWN;
  return await prepareToStop(context, node);
}

/** Starts the old agent on the current data, and waits until it is healthy. */
async function handBack(handover: Handover, before: StateBeforeStop): Promise<void> {
  const { context, node, volume } = handover;
  const stage = await stageOf(handover);
  if (stage === 'copied' || stage === 'adopted') {
    await writeStage(handover, 'copied');
    await removeOwn(handover);
    context.progress(undefined, msg`copying its data`);
    await copyFromVolume(handover, volume);
    await writeStage(handover, 'original');
  }
  await startOld(handover);
  await waitForAgentHealthy(context, node, before, () => assertOldRuns(handover));
  await orNull(handover.docker.getVolume(volume).remove());
  await writeStage(handover, undefined);
}

/** Goes back after a failure, and returns the error that reports both. */
async function afterFailure(
  handover: Handover,
  before: StateBeforeStop,
  error: unknown,
): Promise<RaftyardError> {
  const host = handover.connection.host.name;
  const { code, text } = dockerError(host, msg`cannot adopt ${handover.node}`, error);
  const hint = msg`Correct the cause and continue${suggest('adoption')}, or go back to the old agents${suggest('adoption-undo')}.`;
  handover.context.progress(undefined, msg`going back to the old agent`);
  const outcome = await handBack(handover, before).then(
    () => msg`the old agent is running again`,
    (second: unknown) => msg`the old agent has not recovered either: ${errorText(second)}`,
  );
  return new RaftyardError(code, msg`${handover.node} was not adopted, and ${outcome}. The cause: ${text}`, {
    host,
    hint,
    cause: error,
  });
}

/** Replaces the old agent with a container; goes back if that does not become healthy. */
export async function adoptAgent(action: Action<'agent-adopt'>, context: StepContext): Promise<StepResult> {
  const { container, volume } = action;
  const handover = await handoverOf(action, context);
  const { docker, node, record } = handover;
  const stage = await stageOf(handover);
  const isCopied = stage === 'copied' || stage === 'adopted';
  const own = await ownContainer(handover);
  const stays =
    isCopied &&
    own?.State.Running === true &&
    own.Config.Labels[CONFIG_LABEL] === container.labels[CONFIG_LABEL];
  const owner = await ownerIn(docker, container.image);
  const servicesBack = await recordServices(context, node);
  const before = stays ? UNKNOWN : await passGate(handover, stage !== undefined);
  stopIfCancelled(context);
  if (!isCopied) await writeStage(handover, 'original');
  try {
    if (!stays) await removeOwn(handover);
    if (!isCopied) {
      context.progress(undefined, msg`stopping the old agent`);
      await stopOld(handover);
      context.progress(undefined, msg`copying its data`);
      await copyToVolume(handover, volume, owner);
      await writeStage(handover, 'copied');
    }
    context.progress(undefined, msg`starting the new agent`);
    const successor = docker.getContainer(container.name);
    // An interrupted return has turned its restart policy off.
    if (stays) await successor.update({ RestartPolicy: { Name: container.restart } });
    else await createAndStart(context, container);
    const expected = { ...before, version: record.agent.version };
    await waitForAgentHealthy(context, node, expected, () =>
      assertRunning(context, successor, container.name),
    );
  } catch (error) {
    // The new agent keeps running, and the next run verifies it.
    if (error instanceof RaftyardError && error.code === 'cancelled') throw error;
    throw await afterFailure(handover, before, error);
  }
  await writeStage(handover, 'adopted');
  await waitForServersHealthy(context, node);
  const late = await servicesBack();
  if (late !== null) context.output(`${english(late)}\n`);
  return 'done';
}

/** Replaces the container with the old agent. */
export async function returnAgent(action: Action<'agent-return'>, context: StepContext): Promise<StepResult> {
  const handover = await handoverOf(action, context);
  const { node } = handover;
  const servicesBack = await recordServices(context, node);
  const state = (await ownContainer(handover))?.State;
  const runs = state?.Running === true && !state.Restarting;
  const before = runs ? await passGate(handover, (await stageOf(handover)) !== 'adopted') : UNKNOWN;
  stopIfCancelled(context);
  try {
    await handBack(handover, before);
  } catch (error) {
    const host = context.connection.host.name;
    const { code, text } = dockerError(host, msg`cannot go back to the old agent of ${node}`, error);
    const hint = msg`Correct the cause and try again${suggest('adoption-undo')}, or run the agent in a container again${suggest('adoption')}.`;
    throw new RaftyardError(code, text, { host, hint, cause: error });
  }
  await waitForServersHealthy(context, node);
  await servicesBack();
  return 'done';
}
