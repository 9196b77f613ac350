/** Reads what maintenance mode would remove from lookups. */

import { type MaintenanceEffect, maintenanceEffect } from '../../../shared/live/index.js';
import { type Reading, unavailable } from '../../../shared/reading.js';
import type { ConsulApi } from '../../consul/client.js';
import type { HealthEntry } from '../../consul/lookup.js';
import { gapFrom } from '../../consul/reading.js';
import { readListed } from '../../engine/access/filtering.js';
import type { ClusterAccess } from '../../engine/access/index.js';
import { forEachAtOnce } from '../../lib/concurrent.js';
import type { MaintenanceRequest } from './mode.js';

type Target = Pick<MaintenanceRequest, 'node' | 'service'>;

const READS_AT_ONCE = 8;

async function effectOn(api: ConsulApi, { node, service }: Target): Promise<MaintenanceEffect> {
  const here = await api.catalogInstances(node);
  const only =
    (here.find(({ id }) => id === service) ?? here.find(({ name }) => name === service))?.id ?? service;
  const names = new Set(here.flatMap(({ id, name }) => (only === undefined || id === only ? name : [])));
  const instances: HealthEntry[][] = [];
  await forEachAtOnce(names, READS_AT_ONCE, async (name) => {
    instances.push(await api.serviceHealth(name));
  });
  return maintenanceEffect(instances.flat(), node, only);
}

/** Reads what putting a node, or one of its services, into maintenance would remove from lookups. @throws RaftyardError cancelled */
export const readEffect = (access: ClusterAccess, target: Target): Promise<Reading<MaintenanceEffect>> =>
  access
    .query({ node: target.node }, (agent) =>
      readListed(access, agent, { of: 'services', datacenter: agent.datacenter }, (api) =>
        effectOn(api, target),
      ),
    )
    .catch((error: unknown) => unavailable(gapFrom(error)));
