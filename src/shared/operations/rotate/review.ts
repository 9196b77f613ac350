import type { OtherToken } from '../../plan/security/exposed-access.js';
import type { PlanIssue } from '../../plan/types.js';

/** What the user decides on before the passphrase is changed. */
export interface ReplacementReview {
  /** The tokens that Raftyard did not create, and that can be revoked. */
  readonly tokens: readonly OtherToken[];
  /** What blocks the plan. If anything does, the passphrase stays as it is. */
  readonly blockers: readonly PlanIssue[];
}
