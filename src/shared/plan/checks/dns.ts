/** Preflight checks of a host's DNS. Pure. */

import type { DesiredNode } from '../../desired/types.js';
import { type Message, msg } from '../../text/index.js';
import type { Topology } from '../../topology/types.js';
import { desiredOn } from '../discovered.js';
import { dnsBlockers } from '../dns/issues.js';
import { endpointOf, upstreamOf } from '../dns/need.js';
import type { Facts, ReachableFacts } from '../facts.js';

type Add = (check: 'dns', severity: 'ok' | 'blocker', message: Message, hint?: Message) => void;

/** Returns the desired nodes by host, including what was found on the hosts; empty if the document does not enable DNS. */
export function namedNodes(topology: Topology, facts: Facts): ReadonlyMap<string, DesiredNode> {
  if (topology.dns === undefined) return new Map();
  return new Map(desiredOn(topology, facts).map((node) => [node.host, node]));
}

/** Adds the rows of a host: all blockers, or one row with the resolvers that will be used. */
export function dnsChecks(node: DesiredNode | undefined, facts: ReachableFacts, add: Add): void {
  if (node?.dns === undefined) return;
  const blockers = dnsBlockers(node, facts, facts.workdir.state?.adopted === true);
  for (const { message, hint } of blockers) add('dns', 'blocker', message, hint);
  const at = facts.dns === undefined ? undefined : endpointOf(node.dns, facts.dns);
  if (blockers.length > 0 || at === undefined) return;
  const upstream = upstreamOf(node.dns.upstream, facts);
  add(
    'dns',
    'ok',
    msg`Consul answers DNS queries on ${at.address}:${at.port}; ${upstream} resolves other names`,
  );
}
