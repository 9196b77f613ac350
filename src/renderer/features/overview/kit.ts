import type { KitState } from '../../../shared/live/index.js';
import { isSecured } from '../../../shared/topology/index.js';
import { useSecretsState } from '../../lib/secrets-state.js';
import { useVisit } from '../../stores/visit.js';
import { useAppliedAccess } from './applied.js';

export interface Kit extends Partial<Omit<KitState, 'state'>> {
  /**
   * `needless`: the cluster has no keys; `unknown`: not connected, or the vault is locked; `shared`: a secrets file takes the place of a
   * kit; `unmerged`: that file needs a merge.
   */
  readonly state: KitState['state'] | 'needless' | 'unknown' | 'shared' | 'unmerged';
}

/** Returns whether the cluster's keys would survive the loss of this computer. */
export function useKit(): Kit {
  const secured = isSecured(useAppliedAccess());
  const current = useVisit((visit) => visit.current);
  const { kit = null, file = null } = useSecretsState(secured && current) ?? {};
  if (!secured) return { state: 'needless' };
  if (file?.needsMerge === true) return { state: 'unmerged' };
  if (file !== null && (kit === null || kit.state === 'missing')) return { state: 'shared' };
  return kit ?? { state: 'unknown' };
}
