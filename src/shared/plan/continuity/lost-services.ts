/** Finds the nodes that a plan takes away for good, and asks before a service loses its last instance with them. Pure. */
import { groupBy } from '../../group-by.js';
import { gapOf, type Reading, visibleIn } from '../../reading.js';
import { type Message, msg, nameList, plural } from '../../text/index.js';
import { allNodes } from '../../topology/index.js';
import type { Topology } from '../../topology/types.js';
import { lostNames, type NamedInstance, namesOf } from '../../values/lost-names.js';
import type { Facts } from '../facts.js';
import type { Plan, PlanIssue } from '../types.js';
import { ANY_SERVICE } from './codes.js';

/** Where each departing node runs, by its name: its host, or its address if that host is out of reach. */
export type Departing = ReadonlyMap<string, string>;

export interface LostService {
  /** May have a tag, as in `primary.db`. */
  readonly service: string;
  readonly nodes: readonly string[];
}

/**
 * Returns the nodes that are removed, moved or renamed, by datacenter. One that returns under its name on its host, as in another role, is
 * only interrupted.
 */
export function departuresOf(
  topology: Topology,
  facts: Facts,
  { kind, steps }: Pick<Plan, 'kind' | 'steps'>,
): ReadonlyMap<string, Departing> {
  const found = new Map<string, Map<string, string>>();
  if (kind === 'destroy') return found;
  const placed = new Map(allNodes(topology).map((place) => [place.host.name, place]));
  const add = (datacenter: string, node: string, place: string): void => {
    found.set(datacenter, (found.get(datacenter) ?? new Map()).set(node, place));
  };
  for (const { action, host } of steps) {
    const staying = placed.get(host);
    if (action.kind === 'leave') {
      const returns = staying?.node.name === action.member && staying.datacenter.name === action.datacenter;
      if (action.container === undefined) add(action.datacenter, action.member, action.address);
      else if (!returns) add(action.datacenter, action.member, host);
    }
    // The last server of a datacenter has no cluster to leave, and an only server that moves leaves under a temporary name.
    const agent = facts[host]?.reachable === true ? facts[host].agent : undefined;
    if (action.kind === 'container-remove' && staying === undefined && agent?.datacenter && agent.nodeName)
      add(agent.datacenter, agent.nodeName, host);
  }
  return found;
}

/** Returns the names of a service that only departing nodes have. Its failing instances count if none is healthy. */
export function namesLostWith(
  instances: readonly (NamedInstance & { readonly node: string; readonly isHealthy: boolean })[],
  departing: Departing,
): LostService[] {
  const healthy = instances.filter(({ isHealthy }) => isHealthy);
  const counted = healthy.length > 0 ? healthy : instances;
  const leaving = counted.filter(({ node }) => departing.has(node));
  const staying = counted.filter(({ node }) => !departing.has(node));
  return lostNames(leaving, staying).map((name) => ({
    service: name,
    nodes: [...new Set(leaving.flatMap((one) => (namesOf(one).includes(name) ? one.node : [])))].sort(),
  }));
}

/** The user accepts each service by its name, so none is only counted. */
function lossText(services: readonly string[], places: readonly string[]): Message {
  const names = nameList(services, Number.POSITIVE_INFINITY);
  const where = nameList(places);
  return plural(
    places.length,
    msg`${names} will stop answering: no healthy instance remains once the node on ${where} has left`,
    msg`${names} will stop answering: no healthy instance remains once the nodes on ${where} have left`,
  );
}

/** Returns one confirmation for the services of the same nodes, and one if the catalog could not be read in full. */
export function lostServiceIssues(
  datacenter: string,
  departing: Departing,
  reading: Reading<readonly LostService[]>,
): PlanIssue[] {
  if (departing.size === 0) return [];
  const groups = groupBy(visibleIn(reading) ?? [], ({ nodes }) => nodes.join());
  const issues = [...groups.values()].map((same): PlanIssue => {
    const [{ nodes }] = same;
    const services = same.map(({ service }) => service);
    return {
      severity: 'confirm',
      code: 'service-lost',
      scope: services,
      leaving: nodes,
      message: lossText(
        services,
        nodes.map((node) => departing.get(node) ?? node),
      ),
      hint: msg`Raftyard moves no container and none of its data. Start another instance on a host that stays, and then plan again.`,
    };
  });
  const gap = gapOf(reading);
  if (gap === undefined) return issues;
  const places = nameList([...new Set(departing.values())]);
  return [
    ...issues,
    {
      severity: 'confirm',
      code: 'service-lost',
      scope: [ANY_SERVICE],
      message: msg`It is unknown whether a service of ${datacenter} loses its last instance when this plan removes the agent on ${places} (${gap.reason})`,
      ...(gap.hint !== undefined && { hint: msg`${gap.hint}` }),
    },
  ];
}
