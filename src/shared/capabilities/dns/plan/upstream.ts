/** Chooses the DNS servers for the names outside Consul. Pure. */

import type { DesiredDns } from '../../../desired/types.js';
import type { ReachableFacts } from '../../../plan/facts.js';
import { isLoopback } from '../../../values/index.js';
import { others } from './engine-need.js';

/**
 * Returns the document's servers, else the engine's own, else the host's. Those of the first apply or export are kept, unless the resolver
 * follows the host.
 */
export function upstreamOf(
  wanted: Pick<DesiredDns, 'upstream' | 'resolver'> | undefined,
  { dns, workdir }: ReachableFacts,
): readonly string[] {
  if (wanted?.upstream.length) return wanted.upstream;
  const recorded = workdir.state?.dns;
  // Without a resolver, containers get these addresses, and cannot use one on loopback.
  const earlier = (recorded?.upstream.length ? recorded.upstream : (dns?.resolver?.upstream ?? [])).filter(
    (server) => !isLoopback(server) || (wanted?.resolver?.asksStub && !dns?.surroundings?.stubLoops),
  );
  if (dns === undefined) return earlier;
  const listed = [...(recorded?.engine?.displaced ?? []), ...others(dns, recorded).dns, ...dns.flags.dns];
  const engine = [...new Set(listed)].filter((entry) => entry !== dns.bridge?.address);
  // If an exported script has set the engine, only its resolver knows which servers the engine had.
  const isExported = listed.includes(dns.bridge?.address ?? '');
  const { nameServers = [], stubLoops } = dns.surroundings ?? {};
  const choices = wanted?.resolver?.asksStub
    ? [engine, isExported ? earlier : [], stubLoops ? [] : nameServers, dns.resolvers, earlier]
    : [earlier, engine, dns.resolvers];
  return choices.find((servers) => servers.length > 0) ?? [];
}
