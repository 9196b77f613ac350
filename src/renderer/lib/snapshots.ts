/** The snapshots of the open cluster. */

import { newestFirst, ownSnapshots } from '../../shared/snapshots/label.js';
import { useIdentity, useOffers } from '../stores/connection.js';
import { useDocument, validText } from '../stores/document.js';
import { useLive } from '../stores/live.js';
import { call } from './ipc.js';
import { useRead } from './queries.js';

/** Lists the snapshots on this computer and, while connected, on the hosts; newest first. */
export function useSnapshots() {
  const cluster = useDocument((state) => state.valid?.topology.id);
  const hasHosts = useOffers('hosts');
  const connected = useLive(({ watching, liveState }) => watching && liveState !== null) && hasHosts;
  const identity = useIdentity();
  const enabled = cluster !== undefined;
  const local = useRead(
    ['snapshots', cluster, identity?.accepted],
    () => call('snapshots:list', { cluster: cluster ?? '' }),
    {
      enabled,
    },
  );
  // Listing the hosts takes a while if one is down, so the snapshots on this computer do not wait for it.
  const all = useRead(
    ['snapshots-with-hosts', cluster],
    () => call('snapshots:list', { cluster: cluster ?? '', text: validText() }),
    { enabled: enabled && connected },
  );
  const onHosts = all.data?.snapshots.filter(({ host }) => host !== undefined) ?? [];
  const snapshots = newestFirst([...(local.data?.snapshots ?? []), ...onHosts], Date.now());
  return {
    snapshots,
    /** Those of the cluster that the window shows: none while the address leads to one that is not accepted. */
    own: identity?.match === 'other' ? [] : ownSnapshots(snapshots),
    /** Hosts that did not respond. */
    unread: all.data?.unread ?? [],
    /** Whether every list that can be read now has arrived. */
    complete: local.data !== undefined && (!connected || all.data !== undefined),
    /** Whether the hosts are asked, if there are any. */
    connected: connected || !hasHosts,
    /** Why some snapshots on this computer cannot be listed. */
    gap: local.data?.gap,
    error: local.error ?? all.error,
    again: async (): Promise<void> => {
      if (connected) void all.again();
      await local.again();
    },
  };
}
