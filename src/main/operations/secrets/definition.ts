/** Replaces the secrets of a cluster on this computer, with those of a recovery kit or of its hosts. */

import { msg } from '../../../shared/text/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import type { Operation } from '../../engine/runner/operation.js';

/** No host changes, so the replacement takes no lock and is not part of the history. */
export const define = (
  _topology: Topology,
  { replace }: { replace(): Promise<void> },
): Operation<void, void> => ({
  confirmation: [msg`This replaces the cluster’s secrets on this computer.`],
  prepare: async () => undefined,
  run: replace,
});
