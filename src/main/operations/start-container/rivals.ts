/** Looks for other instances of a crashed container's services. An old primary that starts beside its successor may do harm. */

import type { HostContainers } from '../../../shared/capabilities/registrar/live/containers.js';
import type { Rival } from '../../../shared/operations/start-container/types.js';
import { gapOf, type Reading, unavailable, visibleIn } from '../../../shared/reading.js';
import { asNode, msg } from '../../../shared/text/index.js';
import { allNodes } from '../../../shared/topology/index.js';
import { readHosts } from '../../capabilities/registrar/containers.js';
import type { HealthEntry } from '../../consul/lookup.js';
import { gapFrom } from '../../consul/reading.js';
import { readListed } from '../../engine/access/filtering.js';
import type { ClusterAccess } from '../../engine/access/index.js';
import type { Crashed } from './crashed.js';

interface Subject extends Crashed {
  readonly id: string;
  readonly node: string;
}

interface Catalog<Entry = Pick<HealthEntry, 'node' | 'id' | 'service'>> {
  readonly datacenter: string;
  readonly instances: Reading<readonly Entry[]>;
}

const ALIVE = new Set(['running', 'restarting', 'paused']);

/** @param hosts with only the containers of these services */
export function rivalsIn(
  subject: Subject,
  hosts: readonly HostContainers[],
  catalogs: readonly Catalog[],
): Rival[] {
  const running = hosts.flatMap(({ host, node, containers }) =>
    containers
      .filter(({ id, state }) => id !== subject.id && ALIVE.has(state))
      .map((one) => ({ host, node, ...one })),
  );
  const isKnown = (node: string, id: string): boolean =>
    (node === subject.node && subject.instances.includes(id)) ||
    running.some((one) => one.node === node && one.services.some((service) => service.id === id));
  const registered = catalogs.flatMap(({ instances }) => visibleIn(instances) ?? []);
  return [
    ...running.map(
      ({ id, name, host }): Rival => ({
        key: `container ${id}`,
        kind: 'instance',
        message: msg`The container ${name} runs on ${host}.`,
      }),
    ),
    ...registered
      .filter(({ node, id }) => !isKnown(node, id))
      .map(
        ({ node, id, service }): Rival => ({
          key: `instance ${node} ${id}`,
          kind: 'instance',
          message: msg`An instance of ${service} is registered on ${asNode(node)}.`,
        }),
      ),
    ...hosts
      .filter(({ registrar }) => registrar === 'unknown')
      .map(
        ({ host, problem = '' }): Rival => ({
          key: `host ${host}`,
          kind: 'unread',
          message: msg`The containers on ${host} could not be read: ${problem}`,
        }),
      ),
    ...catalogs.flatMap(unreadCatalog),
  ];
}

export function unreadCatalog({ datacenter, instances }: Catalog): Rival[] {
  const gap = gapOf(instances);
  // Only a deny rule, which this Consul cannot report, could hide an instance.
  if (gap === undefined || (instances.state === 'partial' && gap.cause === 'unsupported')) return [];
  const message = msg`The catalog of ${datacenter} could not be read: ${gap.reason}`;
  return [{ key: `catalog ${datacenter}`, kind: 'unread', message }];
}

export async function readCatalog(
  access: ClusterAccess,
  datacenter: string,
  names: readonly string[],
): Promise<Catalog<HealthEntry>> {
  const read = access.query({ datacenter }, (agent) =>
    readListed(access, agent, { of: 'services', datacenter }, async (api) =>
      (await Promise.all(names.map((name) => api.serviceHealth(name)))).flat(),
    ),
  );
  return { datacenter, instances: await read.catch((error: unknown) => unavailable(gapFrom(error))) };
}

/**
 * Reads every host, because a container also runs while its agent or its registrar does not, and every catalog, which has the instances
 * that are no containers.
 * @throws RaftyardError cancelled
 */
export async function findRivals(access: ClusterAccess, subject: Subject): Promise<Rival[]> {
  const { topology, context } = access;
  if (subject.services.length === 0) return [];
  // The catalog ignores case.
  const wanted = new Set(subject.services.map((name) => name.toLowerCase()));
  const [hosts, catalogs] = await Promise.all([
    readHosts(topology, allNodes(topology), context, {
      isQuick: true,
      // A container that is paused, or whose labels are refused, has no services.
      isWanted: ({ services, names, reasons }) =>
        services.length > 0
          ? services.some(({ Name }) => wanted.has(Name.toLowerCase()))
          : reasons.some(({ code }) => code !== 'not-labelled') && names.some((name) => wanted.has(name)),
    }),
    Promise.all(topology.datacenters.map(({ name }) => readCatalog(access, name, subject.services))),
  ]);
  return rivalsIn(subject, hosts, catalogs);
}
