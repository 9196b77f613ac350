/** What a host's record says about the data that its datacenter once had. */

import type { Host, Topology } from '../../topology/types.js';
import { sameAddress } from '../../values/index.js';
import type { HostState, PastRun } from '../host-state.js';
import { addressesIn, serverAddresses } from '../lineage/find.js';
import type { Lineage } from '../lineage/types.js';

export interface HostRecord {
  readonly state?: HostState | undefined;
  /** Oldest first. */
  readonly runs?: readonly PastRun[] | undefined;
  readonly lineage?: Lineage | undefined;
}

/** The record is written before any agent starts, so only a finished run proves that there was data. */
const wasDeployed = (runs: readonly PastRun[]): boolean =>
  runs.findLast(({ kind, end }) => kind === 'destroy' || end?.result === 'done')?.kind === 'apply';

/** A host's record also names the operation of a run that was not a plain apply. */
type NamedRun = PastRun & { readonly operation?: string | undefined };

/** Returns when Raftyard last finished a restore, in ISO 8601. */
export const lastRestore = (runs: readonly NamedRun[]): string | undefined =>
  runs.findLast(({ operation, end }) => operation === 'restore' && end?.result === 'done')?.end?.at;

/** Returns the datacenter of a host's agent or former server, if its record shows that it was deployed, and not destroyed. */
export function recordedDatacenter(
  topology: Topology,
  host: Host,
  { state, runs = [], lineage }: HostRecord,
): string | undefined {
  if (state?.clusterId !== topology.id || state.adopted || !wasDeployed(runs)) return undefined;
  const own = topology.datacenters.find(({ nodes }) => nodes.some((node) => node.host === host.name));
  // Without a lineage, nothing tells a new datacenter from one that ran.
  if (lineage === undefined) return own === topology.datacenters[0] ? own?.name : undefined;
  const recorded = lineage.servers.find(({ datacenter, addresses }) =>
    own === undefined
      ? addresses.some((address) => sameAddress(address, host.advertise))
      : datacenter === own.name && addresses.length > 0,
  );
  return recorded?.datacenter;
}

/** Returns whether a lineage has a server on a host where the document has none. */
export function hasMovedServers(topology: Topology, lineage: Lineage | undefined): boolean {
  const written = addressesIn({ servers: serverAddresses(topology) });
  return addressesIn(lineage ?? { servers: [] }).some(
    (address) => !written.some((one) => sameAddress(one, address)),
  );
}
