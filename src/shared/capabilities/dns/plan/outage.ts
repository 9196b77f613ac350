/** What a plan says about containers that cannot use the DNS server on Docker's bridge. Pure. */
import type { DesiredNode } from '../../../desired/types.js';
import type { DnsNeed } from '../../../plan/capability-data/dns.js';
import type { ReachableFacts } from '../../../plan/facts.js';
import type { PlanIssue } from '../../../plan/types.js';
import { outageMessage, RESTART_ADVICE, recreateAdvice } from '../../../probes/dns-outage.js';
import { msg } from '../../../text/index.js';

/** Returns the cause of an outage, and what the plan leaves to the user. A lost address has a blocker instead. */
export function outageIssues(
  { host, dns: wanted }: DesiredNode,
  { dns }: ReachableFacts,
  need: DnsNeed | undefined,
): PlanIssue[] {
  if (wanted?.at !== 'bridge' || dns?.bridge === undefined || need === undefined) return [];
  const { outage } = dns.surroundings ?? {};
  const issues: PlanIssue[] = [];
  if (outage !== undefined) {
    const isOfOptions = outage.cause === 'former-address' || (outage.cause === 'bridge-moved' && need.optIn);
    issues.push({
      severity: 'warning',
      code: 'dns-outage',
      host,
      message: outageMessage(host, outage),
      ...(isOfOptions && { hint: recreateAdvice(dns.bridge.address) }),
    });
  }
  if (need.restartDue)
    issues.push({
      // Without an outage, the plan itself takes the resolver away from the address that containers ask.
      severity: outage === undefined && need.resolver !== undefined ? 'confirm' : 'warning',
      code: 'dns-restart-due',
      host,
      message: msg`Docker on ${host} still needs a restart, which an apply leaves out because the host is busy. Until then, its containers are not given the DNS server ${dns.bridge.address}`,
      hint: RESTART_ADVICE,
    });
  return issues;
}
