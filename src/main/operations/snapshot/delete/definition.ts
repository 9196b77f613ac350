/** `raftyard snapshot delete` deletes a scheduled snapshot from its host. */

import { msg } from '../../../../shared/text/index.js';
import type { Topology } from '../../../../shared/topology/types.js';
import type { Operation } from '../../../engine/runner/operation.js';
import { deleteHostSnapshot } from '../on-hosts.js';

/** The cluster does not change, and no other run uses the archive, so the deletion takes no lock and is not part of the history. */
export const define = (topology: Topology, { name }: { readonly name: string }): Operation<void, void> => ({
  confirmation: [msg`This deletes a snapshot from its host.`],
  prepare: async () => undefined,
  run: (_prepared, { context }) => deleteHostSnapshot(topology, name, context),
});
