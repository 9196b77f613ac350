/** What runs on each host of a cluster. Pure. */
import type { LiveState } from '../../../live/index.js';
import { oncePer } from '../../../memo.js';
import type { SeenContainers } from './crashes.js';
import { rowKeyOf } from './table-columns.js';
import { catalogState, type Sources, type Workload, workloadsOf } from './workloads.js';

export type Listing = SeenContainers | 'failed';

export interface HostWorkloads {
  readonly host: string;
  readonly node: string;
  readonly datacenter: string;
  readonly address: string;
  /** undefined: it is not deployed or not read yet, or the cluster has no registrars. */
  readonly listing: Listing | undefined;
  readonly workloads: readonly Workload[];
}

/** A node of the document. */
interface PlacedNode {
  readonly datacenter: { readonly name: string };
  readonly node: { readonly name: string; readonly services?: Sources['declared'] | undefined };
  readonly host: { readonly name: string; readonly advertise: string };
}

interface Readings {
  readonly nodes: readonly PlacedNode[];
  readonly liveState: LiveState | null;
  readonly watching: boolean;
  readonly listings: ReadonlyMap<string, Listing>;
  /** What each host listed when it last could be read. */
  readonly lastRead: ReadonlyMap<string, SeenContainers>;
}

const NONE: readonly never[] = [];

/** A listing that has not changed keeps its identity, so its containers need no comparison. */
const fingerprintOf = oncePer((host: HostWorkloads): string =>
  JSON.stringify(host, (key, value) => (key === 'listing' || key === 'listed' ? undefined : value)),
);

/**
 * Returns the rows that only an earlier listing has, without a state. The catalog has no workers, and drops the services of a node that has
 * left, but their rows must not vanish with their host. What was stopped before is no loss.
 */
function lostRows(current: readonly Workload[], earlier: readonly Workload[]): Workload[] {
  const rows = new Set(current.map(rowKeyOf));
  const containers = new Set(current.flatMap(({ container }) => container ?? []));
  const isLost = (one: Workload): boolean =>
    one.listed !== undefined &&
    one.state !== 'stopped' &&
    !rows.has(rowKeyOf(one)) &&
    !containers.has(one.container ?? '');
  return earlier
    .filter(isLost)
    .map(({ name, isService, container }) => ({ name, isService, container, state: 'unknown' }));
}

/** Returns the workloads of every host. A host that has not changed since `last` keeps its identity, and so does the list. */
export function clusterWorkloads(
  { nodes, liveState, watching, listings, lastRead }: Readings,
  last: readonly HostWorkloads[],
): readonly HostWorkloads[] {
  const before = new Map(last.map((host) => [host.host, host]));
  const hosts = nodes.map(({ datacenter, node, host }) => {
    const place = { node: node.name, datacenter: datacenter.name };
    const listing = listings.get(host.name);
    const workloadsIn = (seen: SeenContainers | undefined) =>
      workloadsOf({
        ...place,
        liveState,
        declared: node.services ?? NONE,
        listing: seen,
        isOutdated: catalogState(liveState, datacenter.name, watching) !== 'current',
      });
    const current = workloadsIn(listing === 'failed' ? undefined : listing);
    const workloads =
      listing === 'failed'
        ? [...current, ...lostRows(current, workloadsIn(lastRead.get(host.name)))]
        : current;
    const now = { ...place, host: host.name, address: host.advertise, listing, workloads };
    const old = before.get(host.name);
    const isSame = old !== undefined && old.listing === listing && fingerprintOf(old) === fingerprintOf(now);
    return isSame ? old : now;
  });
  const hasChanged = hosts.length !== last.length || hosts.some((host, index) => host !== last[index]);
  return hasChanged ? hosts : last;
}
