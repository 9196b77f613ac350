/** `raftyard restart` restarts agents as their hosts have them. */

import { planRestart } from '../../../shared/operations/restart/plan.js';
import { restartLocks } from '../../../shared/operations/restart/scope.js';
import type { RestartRequest } from '../../../shared/plan/operation-data/restart.js';
import { msg } from '../../../shared/text/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import { requireManagementToken } from '../../engine/access/management.js';
import type { PlanDefinition } from '../../engine/runner/plan-definition.js';
import { restartFacts } from './preflight.js';
import { removeMarks } from './progress.js';
import { restartAgent } from './step.js';

interface Restart {
  readonly request: RestartRequest;
  /** The plan of one agent runs without being shown, so a production cluster's name is asked for before the hosts are locked. */
  readonly unseen?: true;
}

export const define = (topology: Topology, { request, unseen }: Restart): PlanDefinition => ({
  describe: () => ({ operation: 'restart', purpose: msg`This restarts agents of ${topology.name}.` }),
  confirmation: unseen && [msg`Restart agent ${request.node ?? ''}`],
  secrets: async (access) => {
    // One agent can be restarted while the vault is locked; the gate and the check report what they cannot read.
    if (request.node !== undefined) return await access.forQueries(topology).catch(() => null);
    const stored = await access.forQueries(topology);
    return topology.secure.acl ? requireManagementToken(topology, stored) : stored;
  },
  locks: restartLocks(topology, request),
  inspect: (preflight, { context, secrets }) => restartFacts(topology, request, context, secrets, preflight),
  plan: ({ facts }) => planRestart(topology, facts, request),
  work: () => ({ scope: request.node, arguments: [request.node ?? '--all'] }),
  steps: { 'agent-restart': restartAgent, 'restart-marks-remove': removeMarks },
});
