/** Request handlers for pulling the applied document. */
import { RaftyardError } from '../../../../shared/errors.js';
import { recoverDocument } from '../../../../shared/features/pull/index.js';
import type { Revision } from '../../../../shared/plan/lineage/types.js';
import { topologyOf } from '../../../engine/state/topology-of.js';
import type { SomeHandlers } from '../../../ipc/gateway.js';
import { hostOfInput } from '../../../ipc/hosts.js';
import type { Tasks } from '../../../ipc/tasks.js';
import type { ClusterOperations } from '../../../operations/cluster.js';
import { fetchApplied, markPulled, revisionsOn, summaryOf } from '../operations.js';

export function pullHandlers(cluster: ClusterOperations, tasks: Tasks) {
  let shown: readonly Revision[] = [];
  return {
    'pull:fetch': ({ task, text, host }) =>
      tasks.run(task, async (signal) => {
        const from = host === undefined ? undefined : hostOfInput(host);
        const { revision, base, notes } = await fetchApplied(cluster, topologyOf(text), signal, from);
        shown = [revision];
        return { revision: summaryOf(revision), theirs: revision.document, base, notes };
      }),
    'pull:recover': ({ task, host, workdir }) =>
      tasks.run(task, async (signal) => {
        const from = hostOfInput(host);
        const revisions = await revisionsOn(cluster, from, workdir, signal);
        const documents = revisions.map((revision) => ({
          ...recoverDocument(revision.document, revision.clusterId, from.ssh),
          revision: summaryOf(revision),
        }));
        shown = revisions;
        return documents;
      }),
    'pull:saved': async ({ revision: id }) => {
      const revision = shown.find((one) => summaryOf(one).id === id);
      if (revision === undefined) throw new RaftyardError('internal', 'this revision was not pulled');
      await markPulled(cluster, revision);
    },
  } satisfies SomeHandlers;
}
