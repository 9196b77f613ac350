/** Combines the request handlers that work on the text of a document. */

import type { ClusterOperations } from '../cluster/index.js';
import { deployHandlers } from '../features/deploy/ipc.js';
import { historyHandlers } from '../features/history/ipc.js';
import { imageHandlers } from '../features/images/ipc.js';
import { importHandlers } from '../features/import/ipc.js';
import { rehearsalHandlers } from '../features/rehearsal/ipc.js';
import { upgradeHandlers } from '../features/upgrade/ipc.js';
import type { Dialogs } from './dialogs.js';
import { HeldPlans } from './held-plans.js';
import type { Tasks } from './tasks.js';

export function clusterHandlers(cluster: ClusterOperations, tasks: Tasks, dialogs: Dialogs) {
  const plans = new HeldPlans();
  return {
    ...deployHandlers(cluster, tasks, plans),
    ...rehearsalHandlers(cluster, tasks, plans),
    ...imageHandlers(cluster, tasks, plans, dialogs),
    ...upgradeHandlers(cluster, tasks),
    ...historyHandlers(cluster, tasks),
    ...importHandlers(cluster, tasks),
  };
}
