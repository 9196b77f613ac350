/** Names what uses a host's ports. Pure. */

import type { ListenerFacts, ReachableFacts } from '../../../plan/facts.js';
import { coversPort, isLoopback, overlapsPorts } from '../../../values/index.js';
import { DHCPV6_CLIENT_PORT } from '../desired/guard.js';

export const outward = ({ listeners }: ReachableFacts): ListenerFacts[] =>
  listeners.filter(({ address }) => !isLoopback(address));

/** Returns whether a socket is that of Raftyard's resolver, which listens only on Docker's default bridge. */
const isResolver = ({ dns, containerApi }: ReachableFacts, { process, address }: ListenerFacts): boolean =>
  process === 'coredns' &&
  (dns?.resolver?.containers.length ?? 0) > 0 &&
  address === (containerApi?.bridge?.address ?? address);

/** Returns the containers and programs that use some of these ports, each with its port. The agent, the resolver and DHCPv6 do not count. */
export function usersOf(facts: ReachableFacts, entries: readonly string[]): string[] {
  const published = facts.containerApi?.private?.published ?? [];
  const ofHostNetwork = published.flatMap(({ ports, onHostNetwork }) => (onHostNetwork ? ports : []));
  const containers = published.flatMap(({ container, ports }) =>
    ports.filter((port) => overlapsPorts(port, entries)).map((port) => `${container} (${port})`),
  );
  const programs = outward(facts)
    .filter(({ protocol, port }) => protocol !== 'udp' || port !== DHCPV6_CLIENT_PORT)
    .filter((listener) => !isResolver(facts, listener) && !coversPort(ofHostNetwork, listener.port))
    .filter(
      ({ port, process = '' }) =>
        coversPort(entries, port) && !['consul', 'docker-proxy', 'dockerd'].includes(process),
    )
    .map(({ port, process = '?' }) => `${process} (${port})`);
  return [...new Set([...containers, ...programs])].sort();
}

/** Returns whether an empty result of {@link usersOf} proves that nothing uses one of the user's ports. */
export function knowsUsers({ containerApi }: ReachableFacts): boolean {
  const { published, listenersUnread } = containerApi?.private ?? {};
  return published !== undefined && listenersUnread !== true;
}
