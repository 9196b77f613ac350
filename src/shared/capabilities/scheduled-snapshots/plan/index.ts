/** Scheduled snapshots in planning. */

import { nodeWorkOf } from '../../../plan/draft.js';
import type { PlanPart } from '../../contract/plan.js';
import { addSparing, foreignFolder } from './folder.js';
import {
  addRevocation,
  addTimerRemoval,
  addTimers,
  foreignTimerFiles,
  recordsTimer,
  timerIssue,
  timerNeed,
} from './timer.js';

export const scheduledSnapshotsPlan: PlanPart = {
  discover: null,
  hostChecks: null,
  hostIssues: ({ node, facts }) =>
    [timerIssue(node, facts), foreignFolder({ node, facts })].filter((issue) => issue !== null),
  foreignFiles: foreignTimerFiles,
  firewallRules: null,
  hostState: (host) => (recordsTimer(host) ? { snapshots: true } : {}),
  prepareHost: (host, { secrets }) => {
    const timer = timerNeed(host, secrets?.digest);
    const changes = timer.kind !== 'none';
    return { changes, addSteps: null, deferred: () => (changes ? { timer } : {}) };
  },
  admitAddresses: null,
  beforeAgents: addSparing,
  phase: (builder, draft, tokens) => addTimers(builder, nodeWorkOf(draft), tokens),
  purposes: null,
  overlappingTokens: null,
  beforeNodeLeaves: null,
  beforeDestroy: addRevocation,
  removeContainers: null,
  removeFromHost: (lane, facts, { keepData }) => addTimerRemoval(lane, facts, keepData ? 'left' : 'deleted'),
  forTwin: ({ dailySnapshots: _daily, snapshotToken: _token, ...topology }) => topology,
  twinBefore: null,
  onTwinHosts: null,
};
