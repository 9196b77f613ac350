import { isSecured } from '../../../shared/topology/index.js';
import { call } from '../../lib/ipc.js';
import { POLL_MS, useRead } from '../../lib/queries.js';
import { useVisit } from '../../stores/visit.js';
import { useAppliedAccess } from './applied.js';

/** `needless`: the cluster has no keys; `unknown`: not connected, or the vault is locked. */
export type Kit = 'needless' | 'unknown' | 'missing' | 'exported';

/** Returns whether this computer has a record of a recovery kit. It is polled, because the command line can export one, too. */
export function useKit(): Kit {
  const secured = isSecured(useAppliedAccess());
  const current = useVisit((visit) => visit.current);
  const { data } = useRead(['has-kit'], () => call('live:has-kit'), {
    enabled: secured && current,
    pollMs: POLL_MS,
  });
  if (!secured) return 'needless';
  return data == null ? 'unknown' : data ? 'exported' : 'missing';
}
