/** What a plan says about firewalls between containers and the services on their own host. It never opens such a port. Pure. */
import { type Draft, nodeWorkOf } from '../../../plan/draft.js';
import type { NodeWork } from '../../../plan/host/work.js';
import type { PlanIssue } from '../../../plan/types.js';
import { blockedHint, blockedMessage } from '../../../probes/own-host.js';
import { msg, nameList, suggest } from '../../../text/index.js';

/** Returns whether a host gets its resolver behind a firewall that filters its containers. Their services are not registered yet. */
function beginsFiltered({ node, facts: { firewall, dns }, names }: NodeWork): boolean {
  if (names?.need.resolver?.cause !== 'missing' || !firewall.active || node.firewall.mode === 'disable')
    return false;
  // Docker puts its bridges into a trusted zone when it starts.
  return firewall.kind !== 'firewalld' || (dns?.bridgeTrusted === false && names.need.engine === undefined);
}

export function ownHostIssues(draft: Draft): readonly PlanIssue[] {
  const works = nodeWorkOf(draft);
  const warning = { severity: 'warning', code: 'containers-blocked' } as const;
  const issues = works.flatMap(({ facts: { host, blockedServices = [], forwardFilter } }) =>
    // No rule for incoming traffic helps while the host forwards nothing.
    (forwardFilter === undefined ? blockedServices : []).map(
      (one): PlanIssue => ({ ...warning, host, message: blockedMessage(host, one), hint: blockedHint(one) }),
    ),
  );
  const hosts = works.filter(beginsFiltered).map(({ node }) => node.host);
  if (hosts.length > 0)
    issues.push({
      ...warning,
      message: msg`The firewall on ${nameList(hosts)} can keep containers from a service on their own host, unless one of your rules allows its port. Raftyard opens no port for a service.`,
      hint: msg`Once your services run, the status names each blocked one and the rule that it needs${suggest('status')}.`,
    });
  return issues;
}
