/** DNS in planning. */

import { nodeWorkOf } from '../../../plan/draft.js';
import type { PlanPart } from '../../contract/plan.js';
import { dnsChecks } from './checks.js';
import { dnsBlockers, dnsNotes, restartIssue } from './issues.js';
import { dnsChanges, dnsNeed, upstreamOf } from './need.js';
import { addDnsRules, addDnsSteps, undoDns } from './steps.js';

export const dnsPlan: PlanPart = {
  discover: ({ dns }, facts) => ({
    ...(facts.dns?.bridge === undefined ? {} : { bridge: facts.dns.bridge.interface }),
    ...(dns === undefined ? {} : { upstream: upstreamOf(dns.upstream, facts) }),
  }),
  hostChecks: ({ desired, facts, add }) => dnsChecks(desired, facts, add),
  hostIssues: ({ node, facts, adopted }) => {
    const need = dnsNeed(node, facts);
    return [
      ...dnsBlockers(node, facts, adopted),
      ...restartIssue(node, facts, need),
      ...dnsNotes(node, facts, need),
    ];
  },
  foreignFiles: null,
  firewallRules: null,
  hostState: ({ node, facts }, moment) => {
    const { record = null, after = record } = dnsNeed(node, facts) ?? {};
    const dns = moment === 'before' ? record : after;
    return dns === null ? {} : { dns };
  },
  prepareHost: ({ node, facts }) => {
    const need = dnsNeed(node, facts);
    return {
      changes: dnsChanges(need),
      addSteps: need === undefined ? null : (lane) => addDnsRules(lane, facts, need.rules),
      deferred: (state) => (need === undefined ? {} : { names: { need, state: state() } }),
    };
  },
  phase: (builder, draft) => {
    const works = nodeWorkOf(draft);
    const held = new Set(works.flatMap((work) => (work.held === undefined ? [] : [work.node.datacenter])));
    addDnsSteps(
      builder,
      works.filter(({ node }) => !held.has(node.datacenter)),
    );
  },
  purposes: null,
  overlappingTokens: null,
  beforeNodeLeaves: null,
  beforeDestroy: null,
  removeContainers: null,
  removeFromHost: undoDns,
  forTwin: ({ dns: _dns, ...topology }) => topology,
  twinBefore: null,
  onTwinHosts: null,
};
