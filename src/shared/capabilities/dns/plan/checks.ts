/** Preflight checks of a host's DNS. Pure. */

import type { DesiredNode } from '../../../desired/types.js';
import type { ReachableFacts } from '../../../plan/facts.js';
import { type Message, msg } from '../../../text/index.js';
import { dnsBlockers } from './issues.js';
import { endpointOf } from './need.js';
import { upstreamOf } from './upstream.js';

type Add = (check: 'dns', severity: 'ok' | 'blocker', message: Message, hint?: Message) => void;

/** Adds the rows of a host: all blockers, or one row with the resolvers that will be used. */
export function dnsChecks(node: DesiredNode | undefined, facts: ReachableFacts, add: Add): void {
  if (node?.dns === undefined) return;
  const blockers = dnsBlockers(node, facts, facts.workdir.state?.adopted === true);
  for (const { message, hint } of blockers) add('dns', 'blocker', message, hint);
  const at = facts.dns === undefined ? undefined : endpointOf(node.dns, facts.dns);
  if (blockers.length > 0 || at === undefined) return;
  const upstream = upstreamOf(node.dns, facts);
  add(
    'dns',
    'ok',
    node.dns.resolver !== undefined
      ? msg`The resolver can listen on ${at.address}:${at.port}; ${upstream} resolves other names`
      : msg`Consul’s DNS can listen on ${at.address}:${at.port}; ${upstream} resolves other names`,
  );
}
