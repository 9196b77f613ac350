/** Maintenance mode of nodes and services. */

import { type MaintenanceEffect, maintenanceEffect } from '../../../shared/live/index.js';
import { type Reading, unavailable } from '../../../shared/reading.js';
import { type Message, msg } from '../../../shared/text/index.js';
import { locateNode } from '../../../shared/topology/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import type { ConsulApi } from '../../consul/client.js';
import type { HealthEntry } from '../../consul/lookup.js';
import { gapFrom } from '../../consul/reading.js';
import { readListed } from '../../engine/access/filtering.js';
import type { ClusterAccess } from '../../engine/access/index.js';
import { OperationRecord } from '../../engine/runner/recorded.js';
import { forEachAtOnce } from '../../lib/concurrent.js';
import type { ClusterOperations } from '../cluster.js';
import { type MaintenanceDone, type MaintenanceRequest, setMaintenance } from './mode.js';

/** Describes a change of maintenance mode. The reason is left out: it is free text, and the state file is readable by all users. */
function maintenanceTitle({ node, service, on }: MaintenanceRequest): Message {
  if (service === undefined)
    return on ? msg`Enable maintenance mode on ${node}` : msg`Disable maintenance mode on ${node}`;
  return on
    ? msg`Enable maintenance mode for ${service} on ${node}`
    : msg`Disable maintenance mode for ${service} on ${node}`;
}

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

/** Enables or disables maintenance mode for a node or service. @throws RaftyardError secrets-needed, cancelled … */
export async function changeMaintenance(
  cluster: ClusterOperations,
  topology: Topology,
  request: MaintenanceRequest,
  signal: AbortSignal,
): Promise<MaintenanceDone> {
  const secrets = await cluster.secrets.forQueries(topology);
  return await cluster.connections.use(topology, signal, async (context) => {
    const record = new OperationRecord(topology, context, 'maintenance', maintenanceTitle(request));
    const done = await setMaintenance(topology, request, context, secrets);
    if (done.changed) await record.endOn('done', [locateNode(topology, request.node).host.name]);
    return done;
  });
}
