/** What an interrupted move leaves on a node's old host, when the document puts the node back there. */
import type { DesiredNode } from '../../desired/types.js';
import { oncePer } from '../../memo.js';
import { addressOf, sameAddress } from '../../values/index.js';
import type { AgentFacts, ContainerFacts, Facts } from '../facts.js';
import { existingContainer, isOurs } from '../host/compare.js';
import { runsServer } from '../server-data.js';

/** Returns the name that the only server of a datacenter has while it moves to another host. */
export const temporaryName = (name: string): string => `${name.slice(0, 56)}-moving`;

/** Returns the agents that report the members of their datacenter: the leaders. */
const leadersOf = oncePer((facts: Facts): readonly AgentFacts[] =>
  Object.values(facts).flatMap((found) =>
    found.reachable && found.agent?.members !== undefined ? [found.agent] : [],
  ),
);

/**
 * Returns a node's container if its agent has left for a move: it is stopped for good, and its name or its vote has gone to another host.
 * The node then returns as in any move, with a new container on its old volume.
 * @param nodes the document's nodes, at least those of its datacenter
 */
export function retiredContainer(
  node: DesiredNode,
  nodes: readonly DesiredNode[],
  facts: Facts,
): ContainerFacts | undefined {
  const found = facts[node.host];
  const container = found?.reachable === true ? existingContainer(node, found) : undefined;
  if (container === undefined || container.running || container.restart !== 'no' || !isOurs(container, node))
    return undefined;
  const leaders = leadersOf(facts).filter(({ datacenter }) => datacenter === node.datacenter);
  const nameTaken = leaders.some(({ members = [] }) =>
    members.some(
      ({ name, address, alive, failed }) =>
        name === node.node && (alive || failed) && !sameAddress(address, node.advertise),
    ),
  );
  const voters = leaders.flatMap(({ peers }) => peers.map(addressOf));
  const voteTaken =
    runsServer(container) &&
    !voters.some((voter) => sameAddress(voter, node.advertise)) &&
    voters.some((voter) => !nodes.some(({ advertise }) => sameAddress(advertise, voter)));
  return nameTaken || voteTaken ? container : undefined;
}

/** Returns the container of a server that is still a voter under its temporary name. */
export function temporarilyNamed(node: DesiredNode, facts: Facts): ContainerFacts | undefined {
  const found = facts[node.host];
  if (found?.reachable !== true || found.agent?.nodeName !== temporaryName(node.node)) return undefined;
  const container = existingContainer(node, found);
  return container?.running === true && isOurs(container, node) ? container : undefined;
}
