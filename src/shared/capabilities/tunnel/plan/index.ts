/** The tunnel in planning. */

import type { Lane } from '../../../plan/builder.js';
import type { ReachableFacts } from '../../../plan/facts.js';
import { outsideAddress } from '../../../topology/tunnel.js';
import type { PlanPart } from '../../contract/plan.js';
import { dueConfig, hasTunnel } from './configs.js';
import { boundIssues, hostIssues, unchosenIssues } from './issues.js';
import { narrowTunnel, openTunnel, replaceKeys } from './phases.js';
import { addTunnelRemoval } from './steps.js';

function removeFromHost(lane: Lane, facts: ReachableFacts, needs: readonly string[]): void {
  if (!hasTunnel({ node: lane.node, facts })) return;
  for (const issue of boundIssues(facts)) lane.builder.issue(issue);
  addTunnelRemoval(lane, needs);
}

export const tunnelPlan: PlanPart = {
  discover: null,
  hostChecks: null,
  hostIssues,
  foreignFiles: null,
  firewallRules: null,
  hostState: null,
  prepareHost: (host) => ({
    changes: dueConfig(host, host.all) !== undefined,
    addSteps: null,
    deferred: () => ({}),
  }),
  admitAddresses: openTunnel,
  beforeAgents: null,
  phase: (builder, draft, tokens) => {
    for (const issue of unchosenIssues(draft.topology)) builder.issue(issue);
    if (tokens !== null) narrowTunnel(builder, draft);
    replaceKeys(builder, draft);
  },
  purposes: null,
  overlappingTokens: null,
  beforeNodeLeaves: null,
  beforeDestroy: null,
  removeContainers: (lane, facts, { needs }) => {
    // The files' names prove that they are the cluster's, so its key goes even if the host state is missing or cannot be trusted.
    const { state, changeable } = facts.workdir;
    if (state?.clusterId !== lane.node.clusterId || changeable !== undefined)
      removeFromHost(lane, facts, needs);
  },
  removeFromHost: (lane, facts, { needs }) => removeFromHost(lane, facts, needs),
  // Practice hosts have no WireGuard.
  forTwin: ({ tunnel: _tunnel, ...topology }) => ({
    ...topology,
    hosts: topology.hosts.map((host) => {
      const { tunnel: _own, ...rest } = host;
      return { ...rest, advertise: outsideAddress(host) };
    }),
  }),
  twinBefore: null,
  onTwinHosts: null,
};
