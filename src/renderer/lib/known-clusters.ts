import { useEffect, useState } from 'react';
import type { KnownCluster } from '../../shared/live/index.js';
import { notifyError } from '../commands/notify.js';
import { useIsShown } from '../stores/tabs.js';
import { call, listen } from './ipc.js';

/** Returns the clusters known on this computer, and follows their state. */
export function useKnownClusters(): readonly KnownCluster[] {
  const [all, setAll] = useState<readonly KnownCluster[]>([]);
  const shown = useIsShown();
  useEffect(() => {
    if (!shown) return;
    call('cluster-list:list').then(setAll, notifyError);
    return listen('cluster-list:changed', setAll);
  }, [shown]);
  return all;
}
