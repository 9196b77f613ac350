/** Obsolete firewall rules of ours: closed in the firewall for which they were created, and recorded until then. */
import {
  closing,
  firewallOfRule,
  type OpenableFirewall,
  ruleTarget,
  ruleTest,
} from '../../shell/firewall.js';
import { type Message, msg, rulesIn } from '../../text/index.js';
import type { Lane, PlanBuilder } from '../builder.js';
import type { FirewallFacts } from '../facts.js';
import { addRecord } from './steps.js';
import type { NodeWork } from './work.js';

/**
 * Adds the steps that close rules, one for each firewall that has some of them. Rules of a firewall that is gone need none.
 * @param title of a step, by the number of its rules and the firewall's name
 */
export function addClosing(
  lane: Lane,
  facts: FirewallFacts,
  rules: readonly string[],
  title: (count: number, firewall: OpenableFirewall) => Message,
  needs: readonly string[] = [],
): void {
  const former = facts.former ?? [];
  for (const kind of new Set(rules.map(firewallOfRule))) {
    const own = rules.filter((rule) => firewallOfRule(rule) === kind);
    const other = former.find((entry) => entry.kind === kind);
    const there = kind === facts.kind ? own : own.filter(ruleTest(kind, other?.rules ?? []));
    if (there.length === 0) continue;
    const at = ruleTarget(kind === facts.kind ? facts : (other ?? {}), there);
    lane.add(
      { kind: 'firewall-close', firewall: kind, ...at, rules: there },
      {
        title: title(there.length, kind),
        before: () => msg`${there.join('\n')}`,
        after: msg`restored to its original state`,
        needsRoot: true,
        commands: () => closing(kind, there, at),
        needs,
      },
    );
  }
}

/**
 * Adds the steps that close obsolete rules, after everything else: an agent whose address changes uses its former one until it is
 * recreated.
 * @param taken steps after which former nodes may be removed from the record
 */
export function addStaleClosing(
  builder: PlanBuilder,
  works: readonly NodeWork[],
  taken: readonly string[],
): void {
  const needs = builder.before('closing');
  for (const { node, facts, ending } of works) {
    if (ending === undefined) continue;
    const lane = builder.lane(node);
    addClosing(
      lane,
      facts.firewall,
      ending.rules,
      (count, firewall) => msg`Remove ${rulesIn(count)} from ${firewall}: no longer needed`,
      needs,
    );
    addRecord(lane, { node, facts }, ending.state, taken);
  }
}
