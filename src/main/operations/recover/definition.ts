/** `raftyard recover` gives the remaining servers of a datacenter without quorum a new list of voters. */

import { planRecover, type RecoverOptions, valuesToFinish } from '../../../shared/operations/recover/plan.js';
import { expectationAfter } from '../../../shared/settled/plan.js';
import { msg } from '../../../shared/text/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import { startContainer } from '../../engine/apply/steps/containers.js';
import { writeRecord } from '../../engine/apply/steps/files.js';
import type { PlanDefinition } from '../../engine/runner/plan-definition.js';
import { checkIndex, copyRaft, removePeers, restorePolicy, stopServer, writePeers } from './steps.js';

export const define = (
  topology: Topology,
  { options }: { readonly options: RecoverOptions },
): PlanDefinition => ({
  describe: () => ({
    operation: 'recovery',
    purpose: options.abandon
      ? msg`This abandons the recovery of ${topology.name}.`
      : msg`This recovers ${topology.name} from the loss of servers.`,
  }),
  // A recovery only queries the agents, so it needs no secrets without ACLs.
  secrets: (access) => access.forQueries(topology),
  plan: ({ facts, snapshotAccess, known }) =>
    planRecover(topology, facts, { ...options, snapshotAccess, known }),
  work: (_, { facts }) => ({
    arguments: options.abandon ? ['--abandon'] : options.gone.length > 0 ? ['--gone', ...options.gone] : [],
    values: valuesToFinish(topology, facts, options),
  }),
  // A host that a recovery could not reach is left to an apply, which its open record would refuse.
  isFinished: ({ result, failed }) => result !== 'cancelled' && failed.length === 0,
  // If no agent accepts this computer's token, the wait could read nothing.
  settled: (_, plan, facts) => {
    const reached = Object.values(facts).filter((found) => found.reachable);
    const isDenied = reached.some(({ raftStatus }) => raftStatus) && !reached.some(({ agent }) => agent);
    return isDenied ? undefined : expectationAfter(topology, plan, facts);
  },
  steps: {
    'container-stop': stopServer,
    'raft-copy': copyRaft,
    'raft-peers': writePeers,
    'raft-peers-remove': removePeers,
    'container-start': (action, context) =>
      startContainer(action, context, { checksPeerList: options.abandon === true }),
    'restart-policy': restorePolicy,
    'raft-index': checkIndex,
    'lost-marks-remove': writeRecord,
  },
});
