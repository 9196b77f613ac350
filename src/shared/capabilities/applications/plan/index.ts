/** Applications in planning. */

import type { PlanPart } from '../../contract/plan.js';
import { addApplications } from './phase.js';
import { applicationPurposes } from './purposes.js';
import { addEnvRemoval } from './removal.js';
import { overlapTokens } from './rotation.js';
import { addDeregistrations, addRequestedRotation, addRevocations } from './tokens.js';
import { onPracticeHosts } from './twin.js';

export const applicationsPlan: PlanPart = {
  discover: null,
  hostChecks: null,
  hostIssues: null,
  foreignFiles: null,
  firewallRules: null,
  hostState: null,
  prepareHost: null,
  admitAddresses: null,
  beforeAgents: null,
  phase: addApplications,
  purposes: applicationPurposes,
  overlappingTokens: {
    stillValid: overlapTokens,
    beforeWrites: (builder, draft, server) => {
      if (server !== undefined) addDeregistrations(builder, draft, server);
      return addRequestedRotation(builder, draft, server);
    },
    afterWrites: addRevocations,
  },
  beforeNodeLeaves: null,
  beforeDestroy: null,
  removeContainers: null,
  removeFromHost: (lane, facts) => addEnvRemoval(lane, facts),
  forTwin: null,
  twinBefore: null,
  onTwinHosts: (topology) => ({ ...topology, ...onPracticeHosts(topology) }),
};
