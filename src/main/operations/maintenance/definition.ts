/** `raftyard maintenance` enables or disables maintenance mode for a node or a service. */

import { type Message, msg } from '../../../shared/text/index.js';
import { locateNode } from '../../../shared/topology/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import type { Operation } from '../../engine/runner/operation.js';
import { type MaintenanceDone, type MaintenanceRequest, setMaintenance } from './mode.js';

/** Describes a change of maintenance mode. The reason is left out: it is free text, and the state file is readable by all users. */
function maintenanceTitle({ node, service, on }: MaintenanceRequest): Message {
  if (service === undefined)
    return on ? msg`Enable maintenance mode on ${node}` : msg`Disable maintenance mode on ${node}`;
  return on
    ? msg`Enable maintenance mode for ${service} on ${node}`
    : msg`Disable maintenance mode for ${service} on ${node}`;
}

/** It takes no lock, because a failing instance must be taken out of lookups at once, also during an apply. */
export const define = (
  topology: Topology,
  request: MaintenanceRequest,
): Operation<void, MaintenanceDone> => ({
  secrets: (access) => access.forQueries(topology),
  prepare: async () => undefined,
  history: () => ({
    operation: 'maintenance',
    title: maintenanceTitle(request),
    hosts: [locateNode(topology, request.node).host.name],
    startsLater: true,
  }),
  run: (_prepared, { context, secrets, history }) =>
    setMaintenance(topology, request, context, secrets, () => history.start()),
});
