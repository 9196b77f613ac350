/** What runs on each host of the open document's cluster. */
import { useMemo } from 'react';
import type { SeenContainers } from '../../shared/capabilities/registrar/live/crashes.js';
import {
  catalogState,
  type Workload,
  workloadsOf,
} from '../../shared/capabilities/registrar/live/workloads.js';
import type { LiveState } from '../../shared/live/index.js';
import { oncePer } from '../../shared/memo.js';
import { allNodes, type Topology } from '../../shared/topology/index.js';
import { useDocument } from './document.js';
import { type Listing, useContainersOf } from './host-containers.js';
import { useLive } from './live.js';

export interface HostWorkloads {
  readonly host: string;
  readonly node: string;
  readonly datacenter: string;
  readonly address: string;
  /** undefined: it is not deployed or not read yet, or the cluster has no registrars. */
  readonly listing: Listing | undefined;
  readonly workloads: readonly Workload[];
}

interface Readings {
  readonly topology: Topology | undefined;
  readonly liveState: LiveState | null;
  readonly watching: boolean;
  readonly listings: ReadonlyMap<string, Listing>;
}

const NONE: readonly never[] = [];
const hostsOf = oncePer((topology: Topology) => allNodes(topology).map(({ host }) => host.name));

/** A listing that has not changed keeps its identity, so its containers need no comparison. */
const fingerprintOf = oncePer((host: HostWorkloads): string =>
  JSON.stringify(host, (key, value) => (key === 'listing' || key === 'listed' ? undefined : value)),
);

let last: readonly HostWorkloads[] = NONE;

/** Returns the workloads of every host. A host that has not changed keeps its identity, and so does the list. */
function clusterWorkloads({ topology, liveState, watching, listings }: Readings): readonly HostWorkloads[] {
  const before = new Map(last.map((host) => [host.host, host]));
  const hosts = (topology === undefined ? NONE : allNodes(topology)).map(({ datacenter, node, host }) => {
    const place = { node: node.name, datacenter: datacenter.name };
    const listing = listings.get(host.name);
    const workloads = workloadsOf({
      ...place,
      liveState,
      declared: node.services ?? NONE,
      listing: listing === 'failed' ? undefined : listing,
      isOutdated: catalogState(liveState, datacenter.name, watching) !== 'current',
    });
    const now = { ...place, host: host.name, address: host.advertise, listing, workloads };
    const old = before.get(host.name);
    const isSame = old !== undefined && old.listing === listing && fingerprintOf(old) === fingerprintOf(now);
    return isSame ? old : now;
  });
  const hasChanged = hosts.length !== last.length || hosts.some((host, index) => host !== last[index]);
  if (hasChanged) last = hosts;
  return last;
}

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
  return useMemo(
    () => clusterWorkloads({ topology, liveState, watching, listings }),
    [topology, liveState, watching, listings],
  );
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
