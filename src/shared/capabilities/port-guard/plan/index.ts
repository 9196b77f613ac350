/** The container API and the private ports in planning. */

import type { Topology } from '../../../topology/types.js';
import { CONSUL_ENTRY } from '../../../values/index.js';
import type { PlanPart } from '../../contract/plan.js';
import { containerApiIssues } from './api-issues.js';
import { labeledPortIssues } from './labeled-issues.js';
import { labeledHostIssues } from './labeled-notes.js';
import { labeledOn } from './labeled-rules.js';
import { admitAddresses, removeGuard } from './leaving.js';
import { containerApiRules, guardNeed } from './need.js';
import { finishPortGuard } from './phase.js';
import { privatePortIssues } from './private-issues.js';
import { installedOn } from './private-rules.js';
import { addGuard } from './steps.js';

const withConsulPrivate = (topology: Topology, isPrivate: boolean): Topology =>
  isPrivate ? { ...topology, privatePorts: [CONSUL_ENTRY] } : topology;

export const portGuardPlan: PlanPart = {
  discover: (_topology, { containerApi }) =>
    containerApi?.bridge === undefined ? {} : { bridge: containerApi.bridge.interface },
  hostChecks: null,
  hostIssues: (host, stays) => [
    ...containerApiIssues(host, stays),
    ...privatePortIssues(host),
    ...labeledHostIssues(host),
  ],
  foreignFiles: null,
  firewallRules: containerApiRules,
  hostState: null,
  prepareHost: (host, { flushesFirewall }) => {
    const guard = guardNeed(host, flushesFirewall);
    const { first, before } = guard ?? {};
    return {
      changes: before !== undefined,
      addSteps: (lane) => first && before && addGuard(lane, host.facts, first, { before }),
      deferred: () => (guard === undefined ? {} : { guard }),
    };
  },
  admitAddresses,
  beforeAgents: null,
  phase: (builder, draft, tokens) => {
    finishPortGuard(builder, draft, tokens !== null);
    for (const issue of labeledPortIssues(draft)) builder.issue(issue);
  },
  purposes: null,
  overlappingTokens: null,
  beforeNodeLeaves: null,
  beforeDestroy: null,
  removeContainers: (lane, facts) => {
    const { state, changeable } = facts.workdir;
    // An earlier destroy has deleted the host state, and kept private or labeled ports.
    const keepsPorts = installedOn(facts)?.consul.length === 0 || labeledOn(facts)?.kept !== undefined;
    if (state === undefined && changeable === undefined && keepsPorts) removeGuard(lane, facts);
  },
  removeFromHost: removeGuard,
  forTwin: ({ privatePorts, ...topology }) =>
    withConsulPrivate(topology, privatePorts?.includes(CONSUL_ENTRY) === true),
  twinBefore: ({ privatePorts: _, ...topology }, running) =>
    withConsulPrivate(
      topology,
      running.some(({ host }) => (installedOn(host)?.consul.length ?? 0) > 0),
    ),
  onTwinHosts: null,
};
