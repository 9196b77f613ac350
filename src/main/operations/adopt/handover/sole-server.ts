/**
 * Verifies that a datacenter's only server has kept its log in the container, and returns to the original data if not. One of several
 * servers never does: it would forget its votes, and the leader sends it what it lacks.
 */
import { posix } from 'node:path';
import { msg } from '../../../../shared/text/index.js';
import { agentOf } from '../../../engine/apply/context.js';
import { LostLog, lossEvidence } from '../../../engine/apply/raft-log.js';
import { type SoleLog, writeStage } from '../../../engine/state/adoption-record.js';
import { keepCopy, volumePath } from './data.js';
import { type Handover, progressOf, removeOwn } from './handover.js';
import { logIdentity } from './log-store.js';

export const logInVolume = async (handover: Handover): Promise<string> =>
  await logIdentity(handover, await volumePath(handover, handover.volume));

/** Needs no answer from the agent, which may have lost its ACL tokens with its log. @throws LostLog */
export async function assertSameLog(handover: Handover, sole: SoleLog | undefined): Promise<void> {
  if (sole?.file === undefined) return;
  if (sole.damaged !== undefined || (await logInVolume(handover)) !== sole.file)
    throw new LostLog(handover.connection.host.name, handover.node, msg`the copied log was replaced`);
}

/** For an agent that the gate has not judged, because the run was interrupted or failed for another reason. */
async function hasLostLog(handover: Handover, sole: SoleLog): Promise<boolean> {
  if ((await logInVolume(handover)) !== sole.file) return true;
  const api = agentOf(handover.context);
  if ((await api.leader().catch(() => '')) === '') return false;
  const now = (await api.self().catch(() => null))?.raft ?? null;
  return now !== null && lossEvidence(sole, now, true) !== null;
}

/**
 * Makes the old agent's data current again if the new agent has lost its log.
 * @param cause why the adoption failed
 * @returns the directory that keeps the damaged copy; undefined if the volume stays current
 */
export async function setDamagedAside(handover: Handover, cause?: unknown): Promise<string | undefined> {
  const { stage, sole } = await progressOf(handover);
  if (stage !== 'copied' || sole === undefined) return sole?.damaged;
  if (sole.damaged === undefined) {
    if (!(cause instanceof LostLog || (await hasLostLog(handover, sole)))) return undefined;
    // A server may have joined since an interrupted run.
    if (
      (
        await agentOf(handover.context)
          .peers()
          .catch(() => [])
      ).length > 1
    )
      return undefined;
  }
  const time = new Date().toISOString().replace(/[-:]|\.\d+/g, '');
  const damaged = sole.damaged ?? posix.join(handover.record.agent.dataDir, `raftyard-damaged-${time}`);
  await writeStage(handover, 'copied', { ...sole, damaged });
  await removeOwn(handover);
  await keepCopy(handover, handover.volume, damaged);
  await writeStage(handover, 'original', { ...sole, damaged });
  return damaged;
}
