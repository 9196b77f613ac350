/** Nodes that get another advertise or WAN address on the same host. */

import { parseAgentCommand } from '../../consul/index.js';
import type { DesiredNode } from '../../desired/types.js';
import { addressOf, canonicalAddress, isIpAddress, sameAddress } from '../../values/index.js';
import type { ContainerFacts, ReachableFacts } from '../facts.js';
import { isOurs } from '../host/compare.js';
import { runsServer } from '../server-data.js';
import type { AddressChange } from './address-types.js';

/** Returns the address that a node's container advertises, if the document has another one. */
export function formerAddress(node: DesiredNode, existing: ContainerFacts | undefined): string | undefined {
  if (existing === undefined || !isOurs(existing, node)) return undefined;
  // The first is Raftyard's; the document's agent options follow it.
  const address = parseAgentCommand(existing.command).find(({ name }) => name === 'advertise')?.value ?? '';
  return isIpAddress(address) && !sameAddress(address, node.advertise)
    ? canonicalAddress(address)
    : undefined;
}

/** Returns the address at which the cluster knows a node before the plan is applied. */
export const currentAddress = (node: DesiredNode, existing: ContainerFacts | undefined): string =>
  formerAddress(node, existing) ?? canonicalAddress(node.advertise);

const wanOption = (command: readonly string[]): string | undefined =>
  parseAgentCommand(command).findLast(({ name }) => name === 'advertise-wan')?.value;

/**
 * Returns the addresses that change when a node's container is recreated.
 * @param isFederated another datacenter is deployed, and knows the node's WAN address
 */
export function addressChanges(
  node: DesiredNode,
  existing: ContainerFacts | undefined,
  isFederated: boolean,
): AddressChange[] {
  if (existing === undefined || !isOurs(existing, node)) return [];
  const former = formerAddress(node, existing);
  const lan: AddressChange[] =
    former === undefined ? [] : [{ key: 'advertise', from: former, to: node.advertise }];
  const options = [wanOption(existing.command), wanOption(node.container.command)];
  const given = options.filter((option) => option !== undefined).length;
  // A server without the option uses its advertise address. A client has the option only with wanServices.
  if (!isFederated || given < (node.role === 'server' && runsServer(existing) ? 1 : 2)) return lan;
  const [from = former ?? node.advertise, to = node.advertise] = options;
  return isIpAddress(from) && isIpAddress(to) && !sameAddress(from, to)
    ? [...lan, { key: 'advertiseWan', from: canonicalAddress(from), to }]
    : lan;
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
  if (former === undefined || facts.addresses.length === 0 || hasAddress(facts, former)) return false;
  // Behind NAT, no interface has the address from which the agent moves into the tunnel.
  const end = node.tunnel?.ends.find(({ host }) => host === node.host);
  return end === undefined || !sameAddress(addressOf(end.endpoint), former);
}
