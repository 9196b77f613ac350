import { useEffect, useState } from 'react';
import type { KnownCluster } from '../../shared/live/index.js';
import { notifyError } from '../commands/notify.js';
import { call, listen } from './ipc.js';

/** Returns the clusters known on this computer, and follows their state. */
export function useKnownClusters(): readonly KnownCluster[] {
  const [all, setAll] = useState<readonly KnownCluster[]>([]);
  useEffect(() => {
    call('cluster-list:list').then(setAll, notifyError);
    return listen('cluster-list:changed', setAll);
  }, []);
  return all;
}
