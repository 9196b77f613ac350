/** Plans the program `redeploy`, which is beside every registrar. */
import type { Lane } from '../../../plan/builder.js';
import type { ReachableFacts } from '../../../plan/facts.js';
import { addFileRemoval, addFileStep } from '../../../plan/host/file-step.js';
import { digestAt } from '../../../plan/host/files.js';
import { msg } from '../../../text/index.js';
import { redeployPath } from '../desired/paths.js';
import { redeployFile } from '../desired/redeploy.js';

/** A user's file of that name stays, and blocks nothing: the cluster works without the program. */
export function addRedeploy(lane: Lane, facts: ReachableFacts): void {
  if (facts.registrar?.needsRedeploy) addFileStep(lane, facts, redeployFile(lane.node));
  if (facts.registrar?.redeploy !== 'foreign') return;
  lane.builder.issue({
    severity: 'warning',
    code: 'redeploy-taken',
    host: facts.host,
    message: msg`${redeployPath(lane.node.workdir)} already exists and was not created by Raftyard`,
    hint: msg`Rename it, so that Raftyard can install its program for redeploying containers.`,
  });
}

export function addRedeployRemoval(lane: Lane, facts: ReachableFacts, needs: readonly string[]): void {
  const path = redeployPath(lane.node.workdir);
  const sha256 = digestAt(facts, path);
  if (facts.registrar?.redeploy !== 'ours' || sha256 === undefined) return;
  addFileRemoval(lane, { path, sha256 }, needs);
}
