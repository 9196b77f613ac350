/** Prevents a command that requests a new key or token from reporting success if the plan creates none. */
import { type Message, msg } from '../../text/index.js';
import type { PlanBuilder } from '../builder.js';
import type { StepKind } from '../types.js';
import type { PlanSecrets } from './secrets.js';
import type { RollOut } from './stages.js';

type RequestedChange = NonNullable<PlanSecrets['asked']>;

/** The step that fulfils a request. */
const STEP_OF_REQUEST: Readonly<Record<RequestedChange, StepKind>> = {
  rotate: 'secret-promote',
  'reset-acl': 'acl-bootstrap',
};

const ROLLING: Readonly<Record<RequestedChange, { readonly message: Message; readonly hint: Message }>> = {
  rotate: {
    message: msg`the gossip key cannot be rotated until the agents use all of the document’s security settings`,
    hint: msg`Apply the document first, then rotate the key.`,
  },
  'reset-acl': {
    message: msg`the management token cannot be replaced until the agents use all of the document’s security settings`,
    hint: msg`Apply the document first. If a lost token prevents that, set the security options being enabled back to false, reset the ACLs, then enable them again.`,
  },
};

/** Blocks a plan that lacks the requested step: a rollout comes first, and without a reachable leader nothing can be done. */
export function unfulfilledRequestIssue(
  builder: PlanBuilder,
  { change }: RollOut,
  asked: PlanSecrets['asked'],
): void {
  if (asked === undefined || builder.steps.some(({ action }) => action.kind === STEP_OF_REQUEST[asked]))
    return;
  if (change === 'roll-out')
    builder.issue({ severity: 'blocker', code: 'roll-out-first', ...ROLLING[asked] });
  else
    builder.issue({
      severity: 'blocker',
      code: 'server-needed',
      message: msg`this requires the leader of the primary datacenter, and none is reachable`,
      hint: msg`Restore the servers, then plan again.`,
    });
}
