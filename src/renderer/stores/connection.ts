/** How much of the open cluster Raftyard can reach and change. */
import type { AddressFeature, ClusterIdentity, Unavailable } from '../../shared/live/types.js';
import { type DocumentState, useDocument } from './document.js';
import { useLive } from './live.js';

/** Returns whether the document has the cluster's address instead of hosts. */
export const isByAddress = ({ shown }: DocumentState = useDocument.getState()): boolean =>
  shown.value['connection'] !== undefined;

export const useByAddress = (): boolean => useDocument(isByAddress);

/** Returns whether the document has imported agents that no plan can change until they are adopted. */
export const hasUnmanaged = ({ shown }: DocumentState = useDocument.getState()): boolean =>
  shown.draft.hosts.some(({ unmanaged }) => unmanaged !== undefined);

/** Returns whether Raftyard can watch and back up the cluster, but not change its agents. */
export const isOnlyWatched = (state: DocumentState = useDocument.getState()): boolean =>
  isByAddress(state) || hasUnmanaged(state);

/** Returns how the agent of a node runs if it is not adopted yet. */
export function unmanagedAgentOf(node: string, { valid }: DocumentState = useDocument.getState()) {
  const { datacenters = [], hosts = [] } = valid?.topology ?? {};
  const host = datacenters.flatMap(({ nodes }) => nodes).find(({ name }) => name === node)?.host;
  return hosts.find(({ name }) => name === host)?.unmanaged;
}

/** Returns what keeps the connection from a feature; undefined if nothing does. */
export const useUnavailable = (feature: AddressFeature): Unavailable | undefined =>
  useLive(({ liveState }) => liveState?.connection?.unavailable[feature]);

/** Returns whether the address leads to the document's cluster; undefined until an address has answered. */
export const useIdentity = (): ClusterIdentity | undefined =>
  useLive(({ liveState }) => liveState?.connection?.identity);

/** Returns whether the address leads to another cluster, which can only be read. */
export const useOtherCluster = (): boolean => useIdentity()?.match === 'other';

/** Returns whether the cluster is connected by an address that has not answered yet. */
export function useAwaitsAddress(): boolean {
  const answered = useLive(({ liveState }) => (liveState?.datacenters.length ?? 0) > 0);
  return useByAddress() && !answered;
}
