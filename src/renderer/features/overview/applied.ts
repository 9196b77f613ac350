import { NOT_SECURED } from '../../../shared/topology/index.js';
import { useApplied } from '../../stores/applied.js';
import { useDocument } from '../../stores/document.js';

/** Returns the security settings and the number of applications without pending changes, which the cluster does not have yet. */
export function useAppliedAccess() {
  const applied = useApplied(({ topology }) => topology);
  // A document that was opened with errors has no applied version.
  const topology = useDocument(({ valid }) => applied ?? valid?.topology);
  return { ...(topology?.secure ?? NOT_SECURED), applications: topology?.applications?.length ?? 0 };
}
