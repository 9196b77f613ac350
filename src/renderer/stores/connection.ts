/** How much of the open cluster Raftyard can reach and change. */

import { useShallow } from 'zustand/react/shallow';
import { canRun, type Need, type Offers, type Operation, offersOf } from '../../shared/availability.js';
import type { AddressFeature, ClusterIdentity, Unavailable } from '../../shared/live/types.js';
import { oncePer } from '../../shared/memo.js';
import { type DocumentState, useDocument } from './document.js';
import { useLive } from './live.js';

const described = ({ draft, value }: DocumentState['shown']) => ({
  ...draft,
  connection: value['connection'],
});
const offersIn = oncePer((shown: DocumentState['shown']) => offersOf(described(shown)));

/** Returns what the open cluster offers, or one of its nodes. */
export function offers(node?: string): Offers {
  const { shown } = useDocument.getState();
  const all = offersIn(shown);
  return node === undefined || all.agent === all.agents ? all : offersOf(described(shown), node);
}

export const can = (operation: Operation): boolean => canRun(operation, offers());

export const useCan = (operation: Operation): boolean =>
  useDocument(({ shown }) => canRun(operation, offersIn(shown)));

export const useAllOffers = (): Offers => useDocument(useShallow(({ shown }) => offersIn(shown)));

export const useOffers = (need: Need): boolean => useDocument(({ shown }) => offersIn(shown)[need]);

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
  return !useOffers('hosts') && !answered;
}
