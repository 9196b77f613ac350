/** Says where to repair a service of which this host has the last healthy instances. Pure. */
import { isClaimId } from '../../shared/values/claims.js';
import type { CatalogNode } from '../agent.js';
import { isSameName } from './instances.js';
import { namesIn, type Survey } from './survey.js';

const MOST_GUESSES = 5;

/** Remembers where redeploys have seen instances, because the catalog forgets one whose container is stopped or removed. */
export class Sightings {
  readonly #nodes = new Map<string, Set<string>>();

  note({ name, node, visible }: Survey): void {
    const nodes = new Set(this.nodesOf(name));
    for (const { Node, Service } of visible) {
      const isInstanceElsewhere = !isClaimId(Service.ID) && !isSameName(Node.Node, node);
      if (isInstanceElsewhere) nodes.add(Node.Node);
    }
    this.#nodes.set(name.toLowerCase(), nodes);
  }

  nodesOf(name: string): string[] {
    return [...(this.#nodes.get(name.toLowerCase()) ?? [])];
  }
}

const listOf = (nodes: readonly CatalogNode[], separator: string): string =>
  nodes.map(({ Node, Address }) => `${Node} (${Address})`).join(separator);

function whereToRepair(name: string, sightings: Sightings, otherNodes: readonly CatalogNode[]): string {
  const down = otherNodes.filter(({ Node }) => sightings.nodesOf(name).includes(Node));
  if (down.length > 0)
    return `${name} is down on ${listOf(down, ' and ')}. Run the same redeploy there first, or start its container.`;
  const canGuess = otherNodes.length > 0 && otherNodes.length <= MOST_GUESSES;
  const where = canGuess ? listOf(otherNodes, ' or ') : 'another host';
  return `If the container of ${name} on ${where} is stopped or removed, run the same redeploy there first. Otherwise, start one there.`;
}

/** @param otherNodes those of the datacenter, without this host's */
export const lastInstanceAdvice = (
  last: readonly Survey[],
  sightings: Sightings,
  otherNodes: readonly CatalogNode[],
): string[] => [
  `No other host has a healthy instance of ${namesIn(last)}.`,
  ...last.map(({ name }) => whereToRepair(name, sightings, otherNodes)),
];
