/** `raftyard recover` gives the remaining servers of a datacenter without quorum a new list of voters. */

import { planRecover, type RecoverOptions } from '../../../shared/operations/recover/plan.js';
import { expectationAfter } from '../../../shared/settled/plan.js';
import { msg } from '../../../shared/text/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import type { PlanDefinition } from '../../engine/runner/plan-definition.js';
import { checkIndex, stopServer, writePeers } from './steps.js';

export const define = (
  topology: Topology,
  { options }: { readonly options: RecoverOptions },
): PlanDefinition => ({
  describe: () => ({
    operation: 'recovery',
    purpose: msg`This recovers ${topology.name} from the loss of servers.`,
  }),
  // A recovery only queries the agents, so it needs no secrets without ACLs.
  secrets: (access) => access.forQueries(topology),
  plan: ({ facts, snapshotAccess }) => planRecover(topology, facts, { ...options, snapshotAccess }),
  settled: expectationAfter,
  steps: { 'container-stop': stopServer, 'raft-peers': writePeers, 'raft-index': checkIndex },
});
