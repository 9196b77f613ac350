/** A change of address that an old Consul cannot follow. */

import type { DesiredNode } from '../../desired/types.js';
import { groupBy } from '../../group-by.js';
import { msg } from '../../text/index.js';
import { addressOf, reaches, sameAddress } from '../../values/index.js';
import type { PlanBuilder } from '../builder.js';
import type { Draft } from '../draft.js';
import { existingContainer } from '../host/compare.js';
import { formerAddress, hasLostAddress } from './addresses.js';

/** The first Consul whose only server corrects its own address in Raft. */
const CORRECTS_ADDRESS = '1.9.0';

/** Keeps a working server at its address. One that no longer works there has nothing to lose, and gets a warning. */
export function onlyServerAddressIssues(builder: PlanBuilder, { nodes, facts }: Draft): void {
  // With a tunnel, a new server starts only after the others have moved.
  const startsLater = (node: DesiredNode): boolean => {
    const found = facts[node.host];
    return (
      node.tunnel !== undefined && found?.reachable === true && existingContainer(node, found) === undefined
    );
  };
  const servers = nodes.filter((node) => node.role === 'server' && !startsLater(node));
  for (const [node, ...others] of groupBy(servers, ({ datacenter }) => datacenter).values()) {
    const found = facts[node.host];
    if (others.length > 0 || found?.reachable !== true) continue;
    if (reaches(node.version, CORRECTS_ADDRESS) !== false) continue;
    const existing = existingContainer(node, found);
    const former = formerAddress(node, existing);
    const isInRaft = found.agent?.peers.some((peer) => sameAddress(addressOf(peer), node.advertise));
    if (former === undefined || isInRaft) continue;
    const works = found.agent !== undefined && !hasLostAddress(node, found, existing);
    builder.issue({
      severity: works ? 'blocker' : 'warning',
      code: 'version-fault',
      host: node.host,
      message: msg`Raft would keep ${former} as the address of ${node.node}, because Consul before 1.9 cannot change the address of a datacenter’s only server`,
      hint: msg`Keep the address until you have upgraded Consul to 1.9 or later.`,
    });
  }
}
