/** Maintenance mode of nodes and services. */

import { maintenanceEffect } from '../../../shared/live/index.js';
import { type Message, msg } from '../../../shared/text/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import type { ClusterOperations } from '../../cluster/index.js';
import { OperationRecord } from '../../cluster/operations/recorded.js';
import { locateNode } from '../nodes/container.js';
import { readDatacenter } from '../status/read-datacenter.js';
import { type MaintenanceDone, type MaintenanceRequest, setMaintenance } from './mode.js';

/** Describes a change of maintenance mode. The reason is left out: it is free text, and the state file is readable by all users. */
function maintenanceTitle({ node, service, on }: MaintenanceRequest): Message {
  if (service === undefined)
    return on ? msg`Enable maintenance mode on ${node}` : msg`Disable maintenance mode on ${node}`;
  return on
    ? msg`Enable maintenance mode for ${service} on ${node}`
    : msg`Disable maintenance mode for ${service} on ${node}`;
}

/** Returns the ID of an instance given by its ID or service name. */
const idOf = (
  services: readonly {
    readonly name: string;
    readonly instances: readonly { readonly node: string; readonly id: string }[];
  }[],
  node: string,
  wanted: string,
): string => {
  const here = services.flatMap(({ name, instances }) =>
    instances.filter((entry) => entry.node === node).map(({ id }) => ({ id, name })),
  );
  return (here.find(({ id }) => id === wanted) ?? here.find(({ name }) => name === wanted))?.id ?? wanted;
};

/** Returns the services that would have no instance left while a node, or one of its services, is in maintenance. */
export async function emptiedServices(
  cluster: ClusterOperations,
  topology: Topology,
  datacenter: string,
  { node, service }: Pick<MaintenanceRequest, 'node' | 'service'>,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const now = await cluster.ask(topology, (context) => readDatacenter(topology, datacenter, node, context), {
    signal,
  });
  const nodes = [...new Set(now.nodeChecks.map((entry) => entry.node))].map((name) => ({
    name,
    nodeChecks: now.nodeChecks.filter((entry) => entry.node === name).map(({ check }) => check),
  }));
  return maintenanceEffect(
    { services: now.services, datacenters: [{ name: datacenter, nodes }] },
    datacenter,
    node,
    service === undefined ? undefined : idOf(now.services, node, service),
  ).emptied;
}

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
