/** The rules of `doctor` in their order, each with the readings that it uses. */
import { CATALOG_RULES } from '../catalog/index.js';
import { HISTORY_RULES } from '../history/index.js';
import { leftovers } from '../leftovers.js';
import { LIMIT_RULES } from '../load/limits.js';
import { LOAD_RISK_RULES } from '../load/risks.js';
import { SLOWNESS_RULES } from '../load/slowness.js';
import { PATH_RULES } from '../paths/index.js';
import type { ReadingName } from '../readings.js';
import { ACL_RULES } from './acl.js';
import type { CauseRule } from './case.js';
import { CHECK_RULES } from './checks.js';
import { flappingChecks } from './flapping.js';
import { HOST_RULES } from './hosts.js';
import { IDENTITY_RULES } from './identity.js';
import { DOWN_RULES, FAILING_RULES, LOSS_RULES, SYNC_RULES, TUNNEL_RULES } from './live.js';
import { LEFT_RULES, MEMBER_RULES, RENAME_RULES } from './members.js';
import { MISSING_RULES } from './missing.js';
import { JOIN_RULES, PORT_RULES, WAN_RULES } from './network.js';
import { RAFT_RULES, SPLIT_RULES } from './raft.js';
import { RETURNED_RULES, unlessDisrupted } from './returned.js';
import { RISK_RULES } from './risks.js';
import { RPC_ISSUE_RULES } from './rpc-issue.js';
import { SIGN_RULES } from './signs.js';
import { START_RULES } from './start.js';
import { TLS_RULES } from './tls.js';
import { GIVEN_TOKEN_RULES, UNANSWERED_RULES } from './unanswered.js';

export interface DeclaredRules {
  readonly rules: readonly CauseRule[];
  /** What they use besides the evidence of `status` and the agents' own answers. Whatever is missing of it is listed under "Not checked". */
  readonly reads: readonly ReadingName[];
}

const reading = (rules: readonly CauseRule[], ...reads: ReadingName[]): DeclaredRules => ({ rules, reads });

/** Rules that compare state come before those that read logs. */
export const RULES: readonly DeclaredRules[] = [
  reading(LOSS_RULES),
  reading(TUNNEL_RULES),
  reading(LEFT_RULES, 'log', 'history'),
  reading(START_RULES, 'settings', 'log', 'data'),
  reading(LIMIT_RULES, 'settings', 'log', 'load'),
  reading(HOST_RULES),
  reading(RETURNED_RULES, 'settings', 'data'),
  reading(UNANSWERED_RULES, 'settings'),
  reading(IDENTITY_RULES, 'settings', 'log', 'data'),
  reading(PORT_RULES, 'settings', 'log', 'ports'),
  reading(TLS_RULES, 'settings', 'log', 'certificates'),
  reading(SPLIT_RULES, 'settings'),
  reading(RENAME_RULES),
  reading(SIGN_RULES, 'settings', 'log', 'ports'),
  reading(JOIN_RULES, 'settings', 'log'),
  reading(RAFT_RULES.map(unlessDisrupted), 'settings', 'log', 'data'),
  reading(WAN_RULES, 'settings', 'log', 'ports'),
  reading(MEMBER_RULES.map(unlessDisrupted), 'settings', 'log'),
  reading(DOWN_RULES, 'catalog'),
  reading(GIVEN_TOKEN_RULES),
  reading(ACL_RULES, 'settings', 'log', 'catalog'),
  reading(SYNC_RULES),
  reading(SLOWNESS_RULES, 'settings', 'log', 'load'),
  reading(CHECK_RULES, 'catalog', 'paths'),
  reading(FAILING_RULES),
  reading(CATALOG_RULES, 'settings', 'log', 'catalog', 'paths', 'history'),
  reading(PATH_RULES, 'settings', 'paths'),
  reading(MISSING_RULES, 'settings', 'log', 'history'),
  reading(RISK_RULES, 'settings', 'data', 'certificates', 'ports', 'locks'),
  reading(RPC_ISSUE_RULES, 'log'),
  reading(LOAD_RISK_RULES, 'settings', 'log', 'load'),
  reading([flappingChecks], 'log'),
  reading([leftovers], 'log'),
  reading(HISTORY_RULES, 'log', 'history'),
];
