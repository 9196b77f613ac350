/** Finds out whether the rules of labeled ports refuse a caller. */

import { isClosedBy } from '../../probes/labeled-ports.js';
import { msg, suggest } from '../../text/index.js';
import { insideOf, ipFamily, isPrivateAddress, isPublicAddress } from '../../values/index.js';
import type { HostSetup } from './evidence.js';
import { type Place, type Problem, problemAt, type Space } from './network.js';

/** Returns the addresses from which a caller may reach a public address; none if a gateway gives it an unknown one. */
function sourcesOf({ host, space }: Space, to: Place): string[] {
  const ofContainers = host.containerSources?.find(({ network }) => insideOf([network])(to.address))?.address;
  // NAT replaces a private source with the host's public address.
  const keepsSource = space !== undefined && ofContainers !== undefined && isPublicAddress(ofContainers);
  const candidates = keepsSource ? [ofContainers] : host.addresses;
  return [...new Set(candidates)].filter(
    (one) => ipFamily(one) === ipFamily(to.address) && isPublicAddress(one),
  );
}

/**
 * Returns why a labeled port does not answer; undefined if it is not closed, or its rules admit the caller.
 * @param isMember the caller's host has a node, so opening the port to everybody is no repair
 */
export function closedByLabel(
  from: Space,
  home: HostSetup,
  to: Place,
  isMember: boolean,
): Problem | undefined {
  // A private address is reached from a private one, which is always admitted.
  if (from.host === home || isPrivateAddress(to.address)) return undefined;
  const sources = sourcesOf(from, to);
  const isRefused = home.labeledPorts?.some(
    (rules) => isClosedBy(rules, to.port, 'tcp') && !sources.some(insideOf(rules.admitted)),
  );
  if (isRefused !== true) return undefined;
  const port = String(to.port);
  return problemAt(
    home,
    'instance-blocked',
    msg`port ${port} is closed to the internet on ${home.name}, because its container is labeled: it admits only the cluster and private addresses`,
    {
      likely: sources.length === 0,
      next: isMember
        ? msg`Apply the document${suggest('apply')}. If that changes nothing, add the address from which ${from.host.name} sends to networks, or open the port between the hosts in your provider’s security group.`
        : msg`To admit ${from.host.name}, give it a node, or add the address from which it sends to networks. To admit everybody, add ${port} to publicPorts. Then apply the document${suggest('apply')}.`,
    },
  );
}
