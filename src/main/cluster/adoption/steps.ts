/** The steps that hand a node from its old agent to a container, and back. Each continues from the stage that the host records. */

import { CONFIG_LABEL } from '../../../shared/desired/labels.js';
import { RaftyardError } from '../../../shared/errors.js';
import { type Message, msg, suggest } from '../../../shared/text/index.js';
import { dockerError, orNull } from '../../host/docker/errors.js';
import { setRestartPolicy } from '../../host/docker/restart-policy.js';
import { type ApplicationCheck, withApplicationCheck } from '../apply/applications/index.js';
import { type Action, agentOf, type StepContext, stopIfCancelled } from '../apply/context.js';
import {
  prepareToStop,
  type StateBeforeStop,
  waitForAgentHealthy,
  waitForServersHealthy,
} from '../apply/gate.js';
import { LostLog } from '../apply/raft-log.js';
import type { StepResult } from '../apply/scheduler.js';
import { assertRunning, createAndStart } from '../apply/steps/containers.js';
import { errorText } from '../sessions/servers.js';
import { copyFromVolume, copyToVolume, ownerIn } from './data.js';
import { type Handover, handoverOf, ownContainer, progressOf, removeOwn } from './handover.js';
import { type SoleLog, writeStage } from './host-record.js';
import { blockBoltDb, unblockBoltDb } from './log-store.js';
import { assertOldRuns, startOld, stopOld } from './old-agent.js';
import { recordSettings } from './same-settings.js';
import { assertSameLog, logInVolume, setDamagedAside } from './sole-server.js';

const UNKNOWN: StateBeforeStop = { index: null };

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
  const { stage } = await progressOf(handover);
  const replaced = stage === 'copied' || stage === 'adopted';
  if (replaced) {
    await writeStage(handover, 'copied');
    await removeOwn(handover);
    context.progress(undefined, msg`copying its data`);
    await copyFromVolume(handover, volume);
    await writeStage(handover, 'original');
  }
  const isWal = await blockBoltDb(handover);
  try {
    await startOld(handover);
    await waitForAgentHealthy(context, node, { ...before, replaced }, () => assertOldRuns(handover));
  } catch (error) {
    if (!(error instanceof RaftyardError) || error.code === 'cancelled') throw error;
    const adding = (note: Message) =>
      new RaftyardError(error.code, msg`${error.text}; ${note}`, { cause: error });
    if (error instanceof LostLog && replaced) {
      // Otherwise the next run would find a healthy agent, and delete the volume.
      await stopOld(handover);
      await writeStage(handover, 'copied');
      throw adding(
        msg`it was stopped; the current data is in the volume ${volume}, and the damaged copy in ${handover.record.agent.dataDir}`,
      );
    }
    throw isWal
      ? adding(msg`if it cannot open raft.db, set raft_logstore.backend to wal in its configuration`)
      : error;
  }
  if (isWal) await unblockBoltDb(handover);
  await orNull(handover.docker.getVolume(volume).remove());
  await writeStage(handover, undefined);
}

const damageText = (directory: string): Message =>
  msg`The old agent has its original data. The damaged copy, with any writes that the new agent accepted, is kept in ${directory}`;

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
  let damaged: string | undefined;
  const goBack = async (): Promise<void> => {
    damaged = await setDamagedAside(handover, error);
    await handBack(handover, damaged === undefined ? before : UNKNOWN);
  };
  const outcome = await goBack().then(
    () => msg`the old agent is running again`,
    (second: unknown) => msg`the old agent has not recovered either: ${errorText(second)}`,
  );
  const failure = msg`${handover.node} was not adopted, and ${outcome}. The cause: ${text}`;
  return new RaftyardError(code, damaged === undefined ? failure : msg`${failure}. ${damageText(damaged)}`, {
    host,
    hint,
    cause: error,
  });
}

/** Replaces the old agent with a container; goes back if that does not become healthy. */
export const adoptAgent = (action: Action<'agent-adopt'>, context: StepContext): Promise<StepResult> =>
  withApplicationCheck(context, context.step.node ?? '', (applications) =>
    adopt(action, context, applications),
  );

async function adopt(
  action: Action<'agent-adopt'>,
  context: StepContext,
  applications: ApplicationCheck,
): Promise<StepResult> {
  const { container, volume } = action;
  const handover = await handoverOf(action, context);
  const { docker, node, record } = handover;
  const { stage, sole: recorded } = await progressOf(handover);
  const isCopied = stage === 'copied' || stage === 'adopted';
  const own = await ownContainer(handover);
  const stays =
    isCopied &&
    own?.State.Running === true &&
    own.Config.Labels[CONFIG_LABEL] === container.labels[CONFIG_LABEL];
  const owner = await ownerIn(docker, container.image);
  const before = stays ? UNKNOWN : await passGate(handover, stage !== undefined);
  const assertSameSettings = await recordSettings(handover);
  await applications.refresh();
  stopIfCancelled(context);
  // The old agent of an interrupted run may be down, and the new one may have lost the log already.
  let sole: SoleLog | undefined = isCopied
    ? recorded
    : (before.sole ??
      (before === UNKNOWN && recorded !== undefined
        ? { lastIndex: recorded.lastIndex, term: recorded.term }
        : undefined));
  if (!isCopied) await writeStage(handover, 'original', sole);
  try {
    await assertSameLog(handover, sole);
    if (!stays) await removeOwn(handover);
    if (!isCopied) {
      context.progress(undefined, msg`stopping the old agent`);
      await stopOld(handover);
      context.progress(undefined, msg`copying its data`);
      if (stage !== undefined) await unblockBoltDb(handover);
      await copyToVolume(handover, volume, owner);
      sole &&= { ...sole, file: await logInVolume(handover) };
      await writeStage(handover, 'copied', sole);
    }
    context.progress(undefined, msg`starting the new agent`);
    const successor = docker.getContainer(container.name);
    // An interrupted return has turned its restart policy off.
    if (stays) await setRestartPolicy(successor, { Name: container.restart });
    else await createAndStart(context, container);
    const expected = { ...before, sole: sole ?? before.sole, replaced: true, version: record.agent.version };
    await waitForAgentHealthy(context, node, expected, async () => {
      await assertRunning(context, successor, container.name);
      await assertSameLog(handover, sole);
    });
    await assertSameLog(handover, sole);
    await assertSameSettings();
    await applications.verify();
  } catch (error) {
    // The new agent keeps running, and the next run verifies it.
    if (error instanceof RaftyardError && error.code === 'cancelled') throw error;
    throw await afterFailure(handover, before, error);
  }
  await writeStage(handover, 'adopted');
  await waitForServersHealthy(context, node);
  return 'done';
}

/** Replaces the container with the old agent. */
export const returnAgent = (action: Action<'agent-return'>, context: StepContext): Promise<StepResult> =>
  withApplicationCheck(context, context.step.node ?? '', (applications) =>
    giveBack(action, context, applications),
  );

async function giveBack(
  action: Action<'agent-return'>,
  context: StepContext,
  applications: ApplicationCheck,
): Promise<StepResult> {
  const handover = await handoverOf(action, context);
  const { node } = handover;
  const damaged = await setDamagedAside(handover);
  const state = (await ownContainer(handover))?.State;
  const runs = state?.Running === true && !state.Restarting;
  const before = runs ? await passGate(handover, (await progressOf(handover)).stage !== 'adopted') : UNKNOWN;
  const host = context.connection.host.name;
  if (damaged === undefined) stopIfCancelled(context);
  try {
    await handBack(handover, before);
  } catch (error) {
    const { code, text } = dockerError(host, msg`cannot go back to the old agent of ${node}`, error);
    const hint = msg`Correct the cause and try again${suggest('adoption-undo')}, or run the agent in a container again${suggest('adoption')}.`;
    throw new RaftyardError(code, text, { host, hint, cause: error });
  }
  if (damaged !== undefined)
    throw new RaftyardError(
      'conflict',
      msg`The new agent of ${node} had lost its Raft log. ${damageText(damaged)}`,
      {
        host,
        hint: msg`The old agent is running again. Finish going back${suggest('adoption-undo')}.`,
      },
    );
  await waitForServersHealthy(context, node);
  await applications.verify();
  return 'done';
}
