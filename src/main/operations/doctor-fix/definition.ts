/** The repairs of `doctor` that remove something. */

import { offersOf } from '../../../shared/availability.js';
import type { Message } from '../../../shared/text/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import type { ClusterAccess } from '../../engine/access/index.js';
import { openManagement } from '../../engine/access/management.js';
import type { Operation } from '../../engine/runner/operation.js';
import { checkTargets, type Removal, removeTargets } from './removals.js';

interface RemovalRequest {
  readonly removal: Removal;
  readonly title: Message;
  readonly datacenter: string;
  /** The hosts of the datacenter's servers that the diagnosis has reached. There are none for a cluster that is known only by its address. */
  readonly reached: readonly string[];
  /** Without a document, the topology only describes what was found. The cluster then has no history, and its logins belong to no document. */
  readonly hasDocument: boolean;
  /** Opens the cluster in the way that the diagnosis did. */
  open(work: (access: ClusterAccess) => Promise<void>, signal: AbortSignal): Promise<void>;
}

/** Fails with conflict if a target works again. */
export const define = (
  topology: Topology,
  { removal, title, datacenter, reached, hasDocument, open }: RemovalRequest,
): Operation<void, void> => ({
  confirmation: [title],
  route: hasDocument ? undefined : { from: { hosts: topology.hosts }, connector: (direct) => direct },
  // Every apply locks the servers' hosts, and an agent that it is replacing looks like one that is gone.
  locks: { why: `doctor --fix ${topology.name}`, ifReachable: reached, withoutRoot: true },
  prepare: async () => undefined,
  // The hosts of agents that Raftyard does not manage store no history.
  history: () =>
    hasDocument
      ? { operation: 'deregister', title, hosts: offersOf(topology).agents ? reached : [], startsLater: true }
      : undefined,
  run: (_prepared, { context, history }) =>
    open(async (opened) => {
      const access = openManagement(opened.topology, opened.context, await opened.secrets());
      const targets = await checkTargets(access, datacenter, removal);
      await history.start();
      await removeTargets(targets);
    }, context.signal),
});
