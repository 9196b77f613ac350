/** DNS in planning. */

import type { Lane } from '../../../plan/builder.js';
import type { ReachableFacts } from '../../../plan/facts.js';
import type { Topology } from '../../../topology/types.js';
import { sameAddress } from '../../../values/index.js';
import type { PlanPart } from '../../contract/plan.js';
import { dnsChecks } from './checks.js';
import { containerIssues, optInNotes } from './container-notes.js';
import { dnsBlockers, dnsNotes } from './issues.js';
import { closesLast, dnsChanges, dnsNeed } from './need.js';
import { addEarlySteps, addLateSteps } from './order.js';
import { outageIssues } from './outage.js';
import { ownHostIssues } from './own-host.js';
import { resolverNotes } from './resolver-notes.js';
import { addResolverRemoval } from './resolver-steps.js';
import { restartIssue } from './restart.js';
import { addDnsRules, undoDns } from './steps.js';
import { upstreamOf } from './upstream.js';
import { watchdogIssues } from './watchdog.js';

function isBehindNat({ hosts }: Topology, { host, addresses }: ReachableFacts): boolean {
  const advertise = hosts.find(({ name }) => name === host)?.advertise ?? '';
  return addresses.length > 0 && !addresses.some(({ address }) => sameAddress(address, advertise));
}

export const dnsPlan: PlanPart = {
  discover: (topology, facts) => ({
    ...(facts.dns?.bridge === undefined ? {} : { bridge: facts.dns.bridge.interface }),
    ...(topology.dns === undefined
      ? {}
      : { upstream: upstreamOf({ upstream: topology.dns.upstream }, facts) }),
    ...(topology.dns?.resolver && isBehindNat(topology, facts) ? { behindNat: true } : {}),
  }),
  hostChecks: ({ desired, facts, add }) => dnsChecks(desired, facts, add),
  hostIssues: ({ node, facts, adopted }) => {
    const need = dnsNeed(node, facts);
    return [
      ...dnsBlockers(node, facts, adopted),
      ...outageIssues(node, facts, need),
      ...restartIssue(node, facts, need),
      ...dnsNotes(node, facts, need),
      ...containerIssues(node, facts, need),
      ...watchdogIssues(node, facts),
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
    if (need === undefined) return { changes: false, addSteps: null, deferred: () => ({}) };
    const close = closesLast(need) ? [] : need.rules.close;
    const beforeReplace = (lane: Lane, needs: readonly string[]) => addResolverRemoval(lane, true, needs);
    return {
      changes: dnsChanges(need),
      addSteps: (lane) => addDnsRules(lane, facts, { ...need.rules, close }),
      deferred: (state) => ({
        names: { need, state: state() },
        ...(need.resolverUndo === 'for-agent' && { beforeReplace }),
      }),
    };
  },
  admitAddresses: null,
  beforeAgents: addEarlySteps,
  phase: (builder, draft) => {
    for (const issue of [...resolverNotes(draft), ...optInNotes(draft)]) builder.issue(issue);
    for (const issue of ownHostIssues(draft)) builder.issue(issue);
    addLateSteps(builder, draft);
  },
  purposes: null,
  overlappingTokens: null,
  beforeNodeLeaves: null,
  beforeDestroy: null,
  removeContainers: (lane, facts, { command }) => {
    // An earlier destroy has deleted the host state, and kept the resolver.
    if (facts.workdir.state?.clusterId !== lane.node.clusterId) undoDns(lane, facts, undefined, command);
  },
  removeFromHost: (lane, facts, { command }) => undoDns(lane, facts, facts.workdir.state?.dns, command),
  forTwin: ({ dns: _dns, ...topology }) => topology,
  twinBefore: null,
  onTwinHosts: null,
};
