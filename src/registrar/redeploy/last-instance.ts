/** Says where to repair a service of which this host has the last healthy instances. Pure. */

import { isDnsName } from '../../shared/capabilities/registrar/labels/mapping.js';
import { hostOf } from '../../shared/capabilities/registrar/labels/settings.js';
import type { InspectedContainer } from '../../shared/capabilities/registrar/labels/types.js';
import { isClaimId } from '../../shared/values/claims.js';
import type { CatalogNode } from '../agent.js';
import { isSameName } from './instances.js';
import { composeLabel } from './successors.js';
import { namesIn, type Survey } from './survey.js';

const MOST_GUESSES = 5;

/** The datacenter's nodes without this host's; undefined if they could not be read. */
export type OtherNodes = readonly CatalogNode[] | undefined;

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

function whereToRepair(survey: Survey, sightings: Sightings, otherNodes: OtherNodes): string {
  const { name } = survey;
  const sighted = sightings.nodesOf(name);
  const withAddress = ({ Node, Address }: CatalogNode): string => `${hostOf(survey, Node)} (${Address})`;
  // A node that has left the cluster needs no repair.
  const down =
    otherNodes?.filter(({ Node }) => sighted.includes(Node)).map(withAddress) ??
    sighted.map((node) => hostOf(survey, node));
  if (down.length > 0)
    return `${name} is down on ${down.join(' and ')}. Run the same redeploy there first, or start its container.`;
  const guesses = otherNodes?.map(withAddress) ?? [];
  const canGuess = guesses.length > 0 && guesses.length <= MOST_GUESSES;
  const where = canGuess ? guesses.join(' or ') : 'another host';
  return `If the container of ${name} on ${where} is stopped or removed, run the same redeploy there first. Otherwise, start one there.`;
}

export const lastInstanceAdvice = (
  last: readonly Survey[],
  sightings: Sightings,
  otherNodes: OtherNodes,
): string[] => [
  `No other host has a healthy instance of ${namesIn(last)}.`,
  ...last.map((survey) => whereToRepair(survey, sightings, otherNodes)),
];

/** Returns the arguments of `docker compose up` that add as many containers as each service has. */
function doubling(last: readonly Survey[], running: readonly InspectedContainer[]): string {
  const scales = new Map<string, number>();
  for (const { name, instances } of last) {
    const own = running.filter(({ Id }) => instances.some(({ container }) => container.id === Id));
    const [service = name] = own.map((container) => composeLabel(container, 'service')).filter(isDnsName);
    scales.set(service, 2 * own.length);
  }
  return [...[...scales].map(([service, count]) => `--scale ${service}=${count}`), ...scales.keys()].join(
    ' ',
  );
}

export const singleHostAdvice = (
  last: readonly Survey[],
  running: readonly InspectedContainer[],
): string[] => [
  `The cluster has no other host that could serve ${namesIn(last)} meanwhile. You have two choices.`,
  '1. Start the new container beside the old one, and lose no request. It needs a range of ports, such as 8000-8001:8000, and must not be a database:',
  `   redeploy --start-first ${last.map(({ name }) => name).join()} docker compose up -d --no-deps --no-recreate ${doubling(last, running)}`,
  '2. Pass --last to accept an interruption.',
];
