/** Request handlers for the list of clusters. They load with the first screen, unlike those in ipc.ts. */
import type { SomeHandlers } from '../../../ipc/gateway.js';
import type { ClusterList } from '../cluster-list.js';

export function clusterListHandlers(list: ClusterList) {
  return {
    'cluster-list:list': () => list.refresh(),
    'cluster-list:watch': async ({ path, on }) => {
      await list.setWatched(path, on);
      return undefined;
    },
  } satisfies SomeHandlers;
}
