/** What runs on each host of the open document's cluster. */
import { useMemo } from 'react';
import type { SeenContainers } from '../../shared/capabilities/registrar/live/crashes.js';
import {
  clusterWorkloads,
  type HostWorkloads,
} from '../../shared/capabilities/registrar/live/host-workloads.js';
import {
  catalogState,
  type Workload,
  workloadsOf,
} from '../../shared/capabilities/registrar/live/workloads.js';
import { oncePer } from '../../shared/memo.js';
import { allNodes, type Topology } from '../../shared/topology/index.js';
import { useDocument } from './document.js';
import { useContainersOf, useListings } from './host-containers.js';
import { useLive } from './live.js';

const NONE: readonly never[] = [];
const hostsOf = oncePer((topology: Topology) => allNodes(topology).map(({ host }) => host.name));

let last: readonly HostWorkloads[] = NONE;

/**
 * Returns every host that has a node, in the order of the document. No host is read while the window is hidden.
 * @param isAsked also reads the hosts of a cluster without registrars
 */
export function useClusterWorkloads(isAsked = false): readonly HostWorkloads[] {
  const topology = useDocument(({ valid }) => valid?.topology);
  const liveState = useLive((state) => state.liveState);
  const watching = useLive((state) => state.watching);
  const readsHosts = topology !== undefined && (isAsked || topology.registerContainers !== undefined);
  const listings = useContainersOf(readsHosts ? hostsOf(topology) : NONE);
  return useMemo(() => {
    const nodes = topology === undefined ? [] : allNodes(topology);
    // It matters only for a host whose listing has become `failed`.
    const { lastRead } = useListings.getState();
    last = clusterWorkloads({ nodes, liveState, watching, listings, lastRead }, last);
    return last;
  }, [topology, liveState, watching, listings]);
}

/** Returns what runs on one node, without the services that only the document has. */
export function useNodeWorkloads(
  datacenter: string,
  node: string,
  listing?: SeenContainers,
): readonly Workload[] {
  const liveState = useLive((state) => state.liveState);
  const isOutdated = useLive(
    (state) => catalogState(state.liveState, datacenter, state.watching) !== 'current',
  );
  return useMemo(
    () => workloadsOf({ liveState, datacenter, node, declared: NONE, listing, isOutdated }),
    [liveState, datacenter, node, listing, isOutdated],
  );
}
