/** The open record of `raftyard app rotate`, and how the repeated command finishes it. */
import { overlappingTokensOf } from '../../../shared/desired/acl.js';
import { formerToken } from '../../../shared/desired/index.js';
import type { Rotation } from '../../../shared/plan/capability-data/applications.js';
import type { Intent, WorkDetails } from '../../../shared/plan/open-work/rules.js';
import { tokensSeen } from '../../../shared/plan/security/seen.js';
import type { PlanInputs } from '../../engine/runner/plan-definition.js';

export const rotationWork = ({ application, step }: Rotation): Intent & WorkDetails => ({
  operation: step === 'begin' ? 'token-rotation' : 'token-revocation',
  scope: application,
  arguments: step === 'begin' ? [application] : [application, '--finish'],
});

/** Returns whether an interrupted run has already created the new token, or revoked the previous one. An apply then does the rest. */
export function hasTakenEffect(rotation: Rotation, { open = [], facts, secrets }: PlanInputs): boolean {
  const { operation, scope } = rotationWork(rotation);
  const found = tokensSeen(facts);
  if (found === undefined || !open.some((one) => one.operation === operation && one.scope === scope))
    return false;
  const overlaps = overlappingTokensOf(rotation.application)
    .map(formerToken)
    .some((name) => name in found.tokens || (found.storeAhead && secrets?.has(name) === true));
  return overlaps === (rotation.step === 'begin');
}
