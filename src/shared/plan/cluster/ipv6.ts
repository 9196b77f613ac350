/** What IPv6 advertise addresses break. */

import type { DesiredNode } from '../../desired/types.js';
import { groupBy } from '../../group-by.js';
import { msg, nameList } from '../../text/index.js';
import { ipFamily, reaches } from '../../values/index.js';
import type { PlanBuilder } from '../builder.js';
import type { Draft } from '../draft.js';
import type { Facts } from '../facts.js';
import { existingContainer } from '../host/compare.js';
import { formerAddress } from './addresses.js';

/** The first Consul that supports IPv6. */
const WITH_IPV6 = '1.22.0';

/** Returns whether a node gets its advertise address only with this plan. */
function isNewAddress(node: DesiredNode, facts: Facts): boolean {
  const found = facts[node.host];
  if (found?.reachable !== true) return false;
  const existing = existingContainer(node, found);
  return existing === undefined || formerAddress(node, existing) !== undefined;
}

const isIpv6 = ({ advertise }: DesiredNode): boolean => ipFamily(advertise) === 6;

/** Reports what new or changed IPv6 addresses break. A cluster that already runs with them stays as it is. */
export function ipv6Issues(builder: PlanBuilder, { topology, nodes, facts, rollOut }: Draft): void {
  const added = nodes.filter((node) => isIpv6(node) && isNewAddress(node, facts));
  for (const own of topology.secure.tls ? groupBy(nodes, ({ datacenter }) => datacenter).values() : []) {
    const clients = own.filter(({ role }) => role === 'client');
    const isChanged = rollOut.active.has('tls') || own.some((node) => isNewAddress(node, facts));
    if (clients.length === 0 || !isChanged || !own.every((node) => node.role === 'client' || isIpv6(node)))
      continue;
    const names = nameList(clients.map(({ node }) => node));
    const isUntested = clients.every(({ version }) => reaches(version, WITH_IPV6) === true);
    builder.issue({
      severity: isUntested ? 'confirm' : 'blocker',
      code: 'ipv6-clients',
      scope: clients.map(({ node }) => node),
      message: isUntested
        ? msg`It is untested whether clients get their certificates from servers with IPv6 addresses: ${names}`
        : msg`These clients would never start, because Consul before 1.22 cannot get a certificate from a server with an IPv6 address: ${names}`,
      hint: msg`Give the hosts IPv4 advertise addresses, for example those of a private network or of WireGuard.`,
    });
  }
  if (added.length > 0 && (topology.dns ?? topology.registerContainers) !== undefined)
    builder.issue({
      severity: 'warning',
      code: 'ipv6-containers',
      message: msg`The services of ${nameList(added.map(({ node }) => node))} get IPv6 addresses, which containers reach only from a Docker network that has IPv6`,
      hint: msg`Give the hosts IPv4 advertise addresses, or enable IPv6 in Docker and its networks.`,
    });
}
