/** A change of address that an old Consul cannot follow. */

import { groupBy } from '../../group-by.js';
import { msg } from '../../text/index.js';
import { addressOf, reaches, sameAddress } from '../../values/index.js';
import type { PlanBuilder } from '../builder.js';
import type { Draft } from '../draft.js';
import { existingContainer } from '../host/compare.js';
import { formerAddress, hasLostAddress } from './addresses.js';
import { hasOrGetsTunnel } from './tunnel-moves.js';

/** The first Consul whose only server corrects its own address in Raft. */
const CORRECTS_ADDRESS = '1.9.0';

/** Keeps a working server at its address. One that no longer works there has nothing to lose, and gets a warning. */
export function onlyServerAddressIssues(builder: PlanBuilder, { nodes, facts }: Draft): void {
  const servers = nodes.filter(({ role }) => role === 'server');
  const byDatacenter = groupBy(servers, ({ datacenter }) => datacenter);
  for (const node of servers) {
    const found = facts[node.host];
    if (found?.reachable !== true) continue;
    // With a tunnel, new servers start only after this one has moved.
    const movesAlone = hasOrGetsTunnel(node, found) && found.agent?.peers.length === 1;
    if (byDatacenter.get(node.datacenter)?.length !== 1 && !movesAlone) continue;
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
