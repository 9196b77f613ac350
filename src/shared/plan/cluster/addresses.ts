/** Nodes that get another advertise address on the same host. */

import { parseAgentCommand } from '../../consul/index.js';
import type { DesiredNode } from '../../desired/types.js';
import { canonicalAddress, isIpAddress, sameAddress } from '../../values/index.js';
import type { ContainerFacts, ReachableFacts } from '../facts.js';
import { isOurs } from '../host/compare.js';

/** Returns the address that a node's container advertises, if the document has another one. */
export function formerAddress(node: DesiredNode, existing: ContainerFacts | undefined): string | undefined {
  if (existing === undefined || !isOurs(existing, node)) return undefined;
  // The first is Raftyard's; the document's agent options follow it.
  const address = parseAgentCommand(existing.command).find(({ name }) => name === 'advertise')?.value ?? '';
  return isIpAddress(address) && !sameAddress(address, node.advertise)
    ? canonicalAddress(address)
    : undefined;
}

export const hasAddress = ({ addresses }: ReachableFacts, address: string): boolean =>
  addresses.some((one) => sameAddress(one.address, address));

/** Returns whether a host no longer has the address that its agent advertises. No quorum depends on such an agent. */
export function hasLostAddress(
  node: DesiredNode,
  facts: ReachableFacts,
  existing: ContainerFacts | undefined,
): boolean {
  const former = formerAddress(node, existing);
  return former !== undefined && facts.addresses.length > 0 && !hasAddress(facts, former);
}
