/** The firewall rules that let a host's containers reach its DNS server. Pure. */
import type { DesiredNode } from '../../../desired/types.js';
import type { DnsFacts } from '../../../plan/capability-data/dns.js';
import type { ReachableFacts } from '../../../plan/facts.js';
import { firewallRules, hasRule, isOpenable } from '../../../shell/firewall.js';
import { fileOf, isPacketFilter } from '../../../shell/packet-filter.js';

/** Returns the rules that let the host's containers reach port 53. */
function wantedRules(node: DesiredNode, facts: ReachableFacts, dns: DnsFacts): readonly string[] {
  const { kind, active, chains } = facts.firewall;
  if (node.dns?.at !== 'bridge' || node.firewall.mode !== 'open' || !active || !isOpenable(kind)) return [];
  if (kind === 'firewalld' && dns.bridgeTrusted) return [];
  const ports = (['tcp', 'udp'] as const).map((protocol) => ({
    port: 53,
    protocol,
    from: 'cluster' as const,
  }));
  return firewallRules(kind, ports, dns.subnets, `raftyard-${node.clusterId.slice(0, 8)}`, chains);
}

/** Returns the firewall rules for the containers' networks: missing ones to open, and obsolete ones of ours to close. */
export function rulesOf(node: DesiredNode, facts: ReachableFacts, dns: DnsFacts, keepsRules: boolean) {
  const { kind, keptIn, permanent, runtime } = facts.firewall;
  const recorded = facts.workdir.state?.dns?.rules ?? [];
  if (keepsRules) return { open: [], close: [], ours: recorded };
  const wanted = wantedRules(node, facts, dns);
  const kept = (rule: string): boolean =>
    (isPacketFilter(kind) && fileOf(kind, rule, keptIn ?? {}) === undefined) ||
    hasRule(kind, permanent, rule);
  const open = wanted.filter((rule) => !kept(rule) || !hasRule(kind, runtime, rule));
  const close = recorded.filter((rule) => !wanted.includes(rule));
  const ours = wanted.filter((rule) => recorded.includes(rule) || open.includes(rule));
  return { open, close, ours };
}

/** Returns the rules that stayed for a resolver when the host state was deleted. They carry the cluster's mark, except in firewalld. */
export function markedRules(node: DesiredNode, facts: ReachableFacts): readonly string[] {
  const { kind, runtime } = facts.firewall;
  if (facts.dns === undefined || kind === 'firewalld') return [];
  return wantedRules(node, facts, facts.dns).filter((rule) => hasRule(kind, runtime, rule));
}
