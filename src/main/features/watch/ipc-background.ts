/** Request handlers for the list of clusters. They load with the first screen, unlike those in ipc.ts. */
import type { SomeHandlers } from '../../ipc/gateway.js';
import type { Yard } from './ipc-cluster-list.js';

/** Returns the handlers. */
export function clusterListHandlers(list: Yard) {
  return {
    'yard:list': () => list.refresh(),
    'yard:watch': async ({ path, on }) => {
      await list.setWatched(path, on);
      return undefined;
    },
  } satisfies SomeHandlers;
}
