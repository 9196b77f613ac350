/** Chooses the DNS servers for the names outside Consul. Pure. */

import type { DesiredDns, UpstreamSource } from '../../../desired/types.js';
import type { ReachableFacts } from '../../../plan/facts.js';
import { isLoopback } from '../../../values/index.js';
import { MAX_UPSTREAM } from '../desired/resolver.js';
import { others } from './engine-need.js';

type Wanted = Pick<DesiredDns, 'upstream' | 'resolver'> | undefined;
type Servers = readonly string[];

const firstOf = (...choices: Servers[]): Servers => choices.find((servers) => servers.length > 0) ?? [];

/** Returns the servers that are in use, unless a document named them. The watchdog changes only the Corefile, and not the host state. */
function earlierServers(wanted: Wanted, { dns, workdir }: ReachableFacts): Servers {
  const { followed = [], stubLoops } = dns?.surroundings ?? {};
  // Without a resolver, containers get these addresses, and cannot use one on loopback.
  return firstOf(followed, workdir.state?.dns?.upstream ?? [], dns?.resolver?.upstream ?? []).filter(
    (server) => !isLoopback(server) || (wanted?.resolver?.asksStub && !stubLoops),
  );
}

/**
 * Returns the document's servers, else the engine's own, else the host's. A resolver follows the host, while an agent keeps the servers of
 * the first apply.
 */
export function chooseUpstream(
  wanted: Wanted,
  facts: ReachableFacts,
): { readonly upstream: Servers; readonly source: UpstreamSource } {
  const fixed = (...choices: Servers[]) => ({ upstream: firstOf(...choices), source: 'fixed' as const });
  if (wanted?.upstream.length) return fixed(wanted.upstream);
  const { dns, workdir } = facts;
  const earlier = earlierServers(wanted, facts);
  if (dns === undefined) return fixed(earlier);
  const recorded = workdir.state?.dns;
  const listed = [...(recorded?.engine?.displaced ?? []), ...others(dns, recorded).dns, ...dns.flags.dns];
  const engine = [...new Set(listed)].filter((entry) => entry !== dns.bridge?.address);
  if (wanted?.resolver === undefined) return fixed(earlier, engine, dns.resolvers);
  const { asksStub } = wanted.resolver;
  if (engine.length > 0) return asksStub ? fixed(engine) : fixed(earlier, engine);
  const { nameServers = [], stubLoops, source } = dns.surroundings ?? {};
  const ofHost = firstOf(asksStub && !stubLoops ? nameServers : [], dns.resolvers).slice(0, MAX_UPSTREAM);
  // If an exported script has set the engine, only its resolver knows which servers the engine had.
  const isExported = listed.includes(dns.bridge?.address ?? '');
  const wasOfHost = source === undefined ? earlier.join() === dns.resolvers.join() : source !== 'fixed';
  if (isExported && !wasOfHost && earlier.length > 0) return fixed(earlier);
  return { upstream: firstOf(ofHost, earlier), source: asksStub ? 'stub' : 'host' };
}

export const upstreamOf = (wanted: Wanted, facts: ReachableFacts): Servers =>
  chooseUpstream(wanted, facts).upstream;
