/** The history of a cluster. */

import type { History } from '../../../shared/run/history.js';
import type { Topology } from '../../../shared/topology/types.js';
import type { ClusterOperations } from '../../operations/cluster.js';
import { history } from './read.js';

/** Returns the runs that changed the cluster, as its hosts and this computer recorded them. @throws RaftyardError cancelled */
export const readHistory = (
  cluster: ClusterOperations,
  topology: Topology,
  signal: AbortSignal,
): Promise<History> => cluster.connections.use(topology, signal, (context) => history(topology, context));
